//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/advise"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/report/content/advicereport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

const adviseAbout = `Recommend how to deploy a replicated log: which regions to use for the replicas
and the leader, whether to run three or five replicas, and which timeouts to
set. The report also estimates failover time and maximum load. It recommends a
protocol too, unless you name one with --protocol.

SCENARIO is a scenario or a result of consbench run that describes the regions,
the disk and the load. Flags override its settings.`

const adviseExamples = `  consbench advise --topology regions.csv --sync-latency 2ms
  consbench advise cluster.yaml
  consbench advise --topology wan5 --protocol raft         # for Consul
  consbench advise --like etcd --topology regions.csv --sync-latency fio.json
  consbench advise --topology 'rome oslo 45ms; rome bonn 20ms; oslo bonn 30ms'
  consbench advise --topology wan9 --client-regions eu-west-1 --loss 0.1%
  consbench advise --topology wan9 --mix ycsb-b --read-mode lease
  consbench advise --topology wan5 --conflicts 2%          # rare conflicts
  consbench advise --delay 0.25ms --sync-latency fio.json  # one data centre`

const adviseEnding = `
The command ranks the possible placements of replicas by the round-trip times of
the topology. It then simulates the best placements to confirm the ranking. The
rest of the report comes from simulation alone.

Exit status: 0 success, 1 failed, 2 usage error, 3 a run was INCORRECT,
130 interrupted.
`

// lightRate is the default load.
const lightRate = "100/s"

func (p program) adviseCommand() command {
	out := &output{saves: "the advice and its measurements", isModel: true}
	return command{
		use: "advise [SCENARIO ...] [flags]", short: "recommend replica placement, cluster size and timeouts",
		about: adviseAbout, examples: adviseExamples, ending: adviseEnding,
		groups: []string{"Cluster", "Network", config.GroupServer, "Workload", config.GroupReads, "Timers", "Output"},
		settings: slices.Concat(adviseSettings(), out.settings(), grouped("Output", config.Settings{
			verboseSetting(new(bool), "add the regions, the verdicts, all placements, timeouts and failures, and the commands that check them"),
		})),
		output:        out,
		allByDefault:  true,
		takesScenario: true,
		checkArgs:     p.checkScenarios,
		settingsUse:   config.InAdvise,
		prepare: func(c *invocation) (action, error) {
			o := advise.Options{Nodes: []int{3, 5}, Config: c.advisedConfig("")}
			if err := c.Check(out.check(c.Input)); err != nil {
				return nil, err
			}
			base, err := o.Config()
			switch {
			case err != nil:
				return nil, err
			case c.IsSet("nodes") && base.Nodes < 3:
				return nil, c.Locate(wrongFlag("nodes", "must be at least 3, because a smaller cluster cannot survive a failure"))
			case c.IsSet("nodes"):
				o.Nodes = []int{base.Nodes}
			}
			if err := advise.CheckDisk(&base); err != nil {
				return nil, c.Locate(flagged("sync-latency", err))
			}
			for _, name := range base.Protocols { // The candidates are ranked under the same settings, so each must accept them.
				if _, err := o.Config("protocol", name); err != nil {
					return nil, err
				}
			}
			if err := c.chooseProtocols(&o, &base); err != nil {
				return nil, err
			}
			o.Config = c.advisedConfig(o.Main.Name)
			c.noEffect = config.NoEffect(c.protocols, c.With("protocol", o.Main.Name))
			return func(ctx context.Context, ex *execution) (*outcome, error) { return c.advise(ctx, ex, o) }, nil
		},
	}
}

// chooseProtocols gives o the protocols that --protocol names. By default, they are the default protocol,
// Multi-Paxos if it has the read mode, and those whose clients use the nearest replica.
func (in *invocation) chooseProtocols(o *advise.Options, base *bench.Config) error {
	var wanted []smr.Protocol
	for _, name := range base.Protocols {
		if p := config.Find(in.protocols, name); p != nil {
			wanted = append(wanted, *p)
		}
	}
	addsOthers := !in.IsSet("protocol") && base.Like == "" // A real server has no choice of protocols.
	var usable []string
	for _, p := range in.protocols {
		if _, leftOut := advise.Choose([]smr.Protocol{p}); leftOut != nil {
			continue
		}
		usable = append(usable, p.Name)
		if addsOthers && !slices.Contains(base.Protocols, p.Name) && (p.Routing() == smr.ToNearest || p.Name == "multipaxos" && p.ServesReads(base.ReadMode)) {
			wanted = append(wanted, p)
		}
	}
	var leftOut []string
	if o.Protocols, leftOut = advise.Choose(wanted); o.Main.Name == "" {
		return in.Locate(wrongFlag("protocol", "%s", strings.Join(append(leftOut, "choose one of "+strings.Join(usable, ", ")), "; ")))
	}
	for _, reason := range leftOut {
		o.Notes = append(o.Notes, "Not compared: "+reason+".")
	}
	return nil
}

// adviseSettings returns the settings of consbench run with this command's defaults.
func adviseSettings() config.Settings {
	return config.RunSettings.With(func(s *config.Setting) {
		s.Hidden = s.Hidden || s.Group == config.GroupService
		switch s.Name {
		case "protocol":
			s.Help, s.DefaultHelp = "comma-separated protocols that you can run; the advice considers no others", "all that apply"
		case "nodes":
			s.DefaultHelp = "5 replicas if they respond about as fast as 3 replicas, otherwise 3"
		case "replica-regions":
			s.Help, s.DefaultHelp = "comma-separated regions in which replicas may be placed", "all"
		case "client-regions":
			s.DefaultHelp = "those of --replica-regions"
		case "rate":
			s.DefaultHelp = lightRate
		case "cost":
			s.Help = "cost model for estimating the maximum load"
			s.DefaultHelp = "\"epyc\", which is built in"
		case "seed":
			s.Group = "Workload"
		}
	})
}

// advisedConfig returns the function for [advise.Options.Config]. Unless protocol is empty, it replaces the
// list of --protocol.
func (in *invocation) advisedConfig(protocol string) func(own ...string) (bench.Config, error) {
	return func(own ...string) (bench.Config, error) {
		var defaults []string
		add := func(name, value string) {
			if !in.IsSet(name) {
				defaults = append(defaults, name, value)
			}
		}
		if protocol != "" {
			defaults = []string{"protocol", protocol}
		}
		add("rate", lightRate)
		if given, _ := in.Resolve(); given.Topology != "" { // The clients must not move with each placement.
			add("client-regions", cmp.Or(strings.Join(given.ReplicaRegions, ","), "all"))
		}
		return in.With(defaults...).With(own...).Config(in.protocols)
	}
}

func (in *invocation) advise(ctx context.Context, ex *execution, o advise.Options) (*outcome, error) {
	adoptFloors("")
	bench.Floors("") // measure the hardware before parallel runs start
	o.Progress = ex.progress.tell
	o.Run = ex.runner(in.protocols)
	o.Elections = func(ctx context.Context, settings []elections.Config) (*result.Elections, error) {
		for i := range settings {
			if err := in.checkTrials(&settings[i]); err != nil {
				return nil, err
			}
		}
		file, err := runTrials(ctx, settings, elections.Options{Protocols: in.protocols})
		if err == nil {
			file.Rerun = electionsAgain(file)
		}
		return file, err
	}
	file, err := advise.Run(ctx, o)
	switch {
	case errors.Is(err, bench.ErrInterrupted):
		return nil, &failure{ex.status(), errors.New("interrupted before the advice was complete")}
	case err != nil:
		return nil, ex.stoppedBy(err)
	}
	file.Rerun = in.commandLine("advise", in.CommandFlags(), in.RunFlags())
	return &outcome{file: file, document: advicereport.Advice(file)}, nil
}
