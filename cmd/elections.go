//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/report/content/electionreport"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// liveTrials is the default number of trials per setting on a live network.
const liveTrials = 200

// figureTrials is the default number of trials per timeout range with --figure16.
const figureTrials = 10_000

// electing holds the flags of the elections command.
type electing struct {
	config   elections.Config // common to all settings, except for the fields below
	names    []string
	exec     string
	sizes    sizesValue
	networks []string
	timeouts rangesValue
	place    config.Config // the regions of the replicas, and their sync latency
	servers  *smr.Protocol // those of --start; may be nil
	liveExec bool          // the nodes of --exec have turned out to lack simulated time
	figure16 bool
	raw      bool
}

func (p program) electionsCommand() command {
	k, out := &electing{config: elections.Defaults()}, &output{hasPlots: true, hasCharts: true}
	k.config.Protocol = defaultProtocol(p.protocols)
	return command{
		use: "elections [flags]", short: "measure the distribution of failover times",
		about: electionsAbout, examples: electionsExamples, ending: electionsEnding,
		groups:           []string{"Trials", "Cluster", "Timers", "Times", "Output"},
		settings:         append(k.settings(), out.settings()...),
		output:           out,
		ignoresVariables: func(name string) bool { return k.figure16 && !slices.Contains(figureFlags, name) },
		prepare: func(c *invocation) (action, error) {
			if c.meansAll(k.names) {
				elects := func(p smr.Protocol) bool { return p.Routing() == smr.ToLeader }
				k.names = config.ProtocolNames(lists.Filter(c.ownProtocols(false), elects))
			}
			staleErr := c.allowStaleReads()
			settings, published, err := k.expand(c)
			return func(ctx context.Context, ex *execution) (*outcome, error) {
					return k.run(ctx, ex, c, settings, published)
				},
				c.Check(err, staleErr, out.check(c.Input))
		},
	}
}

func (k *electing) settings() config.Settings {
	e := &k.config
	k.names, k.networks = []string{e.Protocol}, []string{bench.NetworkSim}
	k.sizes = sizesValue{e.Nodes}
	k.timeouts = rangesValue{{e.ElectionMin, e.ElectionMax}}
	logs := []string{result.LogsEqual, result.LogsDistinct}
	delay := &workload.Range{Min: &e.DelayMin, Max: &e.DelayMax}
	ofRun := func(name, help string) config.Setting {
		s := *config.RunSettings.Find(name)
		s.Group, s.Key, s.Help = "Times", "", help
		s.Var, s.Field, s.Derive = s.Field(&k.place), nil, nil
		return s
	}
	link := func(name, defaultHelp string, value any) config.Setting {
		s := config.RunSettings.Find(name)
		return config.Setting{Name: name, Group: "Times", Help: s.Help, Example: s.Example, DefaultHelp: defaultHelp, Var: value}
	}
	candidate := &workload.Range{Min: &e.CandidatePersistMin, Max: &e.CandidatePersistMax}
	return config.Settings{
		{
			Name: "figure16", Group: "Trials", FlagOnly: true,
			Help: "reproduce Figure 16 of the Raft paper and compare with the published data",
			Var:  &k.figure16,
		},
		{
			Name: "trials", Group: "Trials",
			Help:    "number of trials for each combination of protocol, size, network and timeout range",
			Example: "10000", DefaultHelp: "1000 in simulation, 200 in live runs, 50 with servers or a live --exec; with --figure16, 10000",
			Var: &e.Trials,
		},
		{
			Name: "give-up", Group: "Trials",
			Help:    "abandon a trial after this time and count it as unfinished",
			Example: "60s", DefaultHelp: "1m",
			Var: &e.GiveUp,
		},
		{
			Name: "seed", Group: "Trials",
			Help:    "random seed; in simulation, the same seed gives the same result",
			Example: "7", DefaultHelp: "42",
			Var: &e.Seed,
		},
		{
			Name: "protocol", Short: "p", Group: "Cluster",
			Help:    "protocols to compare, separated by commas",
			Example: "raft,multipaxos", DefaultHelp: e.Protocol,
			Var: &k.names,
		},
		execSetting(&k.exec, "Cluster"),
		staleSetting("Cluster"),
		{
			Name: "network", Group: "Cluster",
			Help: "networks to compare, separated by commas; 'inproc' and 'tcp' run in real time",
			Kind: "sim|inproc|tcp", Example: "sim,tcp", DefaultHelp: "sim", Choices: []string{bench.NetworkSim, bench.NetworkInproc, bench.NetworkTCP},
			Var: &k.networks,
		},
		{
			Name: "nodes", Short: "n", Group: "Cluster",
			Help:    "number of replicas; separate several numbers with commas to compare them",
			Example: "3,5,7", DefaultHelp: "5",
			Var: &k.sizes,
		},
		{
			Name: "down", Group: "Cluster",
			Help:    "number of replicas that are down for the whole trial",
			Example: "1", DefaultHelp: "0",
			Var: &e.Down,
		},
		{
			Name: "start", Group: "Cluster",
			Help: "how a trial begins: the leader crashes between two heartbeats (crash), or all replicas start without a leader (fresh). In consbench-peers, a value such as etcd:3 starts real servers and crashes their leader",
			Kind: "crash|fresh|servers", Example: "fresh", DefaultHelp: "crash",
			Common: []string{result.StartCrash, result.StartFresh},
			Var:    &e.Start,
		},
		{
			Name: "logs", Group: "Cluster",
			Help: "whether the replicas' logs have the same length (equal) or different lengths that are assigned at random (distinct)",
			Kind: "equal|distinct", Example: "distinct", DefaultHelp: "equal", Choices: logs,
			Var: &e.Logs,
		},
		{
			Name: "election-timeout", Group: "Timers",
			Help:    "range of the random election timeout; separate several ranges with commas to compare them",
			Example: "150ms-300ms,50ms-100ms", DefaultHelp: "150ms-300ms",
			Var: &k.timeouts,
		},
		{
			Name: "heartbeat", Group: "Timers",
			Help:    "time between a leader's heartbeats",
			Example: "75ms", DefaultHelp: "half the shortest timeout",
			Var: &e.Heartbeat,
		},
		{
			Name: "pre-vote", Group: "Timers",
			Help:    "run a pre-vote before starting an election",
			Example: "true",
			Var:     &e.PreVote,
		},
		{
			Name: "check-quorum", Group: "Timers",
			Help:    "make a leader step down when it no longer hears from a quorum. A replica that hears from a leader then also ignores candidates",
			Example: "true",
			Var:     &e.CheckQuorum,
		},
		{
			Name: "delay", Group: "Times",
			Help: "one-way message delay, or a range from which each delay is drawn",
			Kind: "duration", Example: "30ms-40ms", DefaultHelp: "1ms; none with servers or only a live --exec",
			Replaces: []string{"topology", "replica-regions"},
			Var:      delay,
		},
		link("jitter", "0s", &e.Jitter),
		link("loss", "0", (*workload.Probability)(&e.Loss)),
		link("bandwidth", "unlimited", (*workload.Bandwidth)(&e.Bandwidth)),
		ofRun("topology", "place the replicas in regions, and derive the delays and timers from the round-trip times between the regions. The value is wan5 or wan9 (five or nine AWS regions), or a topology file"),
		ofRun("replica-regions", "regions of the replicas, separated by commas"),
		ofRun("leader", "the leader that crashes, as a replica number or a region"),
		ofRun("sync-latency", "time that a replica needs to sync its log: a duration, a range, "+
			"or a file with etcd's metrics or fio's output"),
		{
			Name: "candidate-persist", Group: "Times",
			Help: "time that a candidate needs to sync its log before it requests votes; may be a range",
			Kind: "duration", Example: "0.5ms-6.5ms", DefaultHelp: "--sync-latency",
			Var: candidate,
		},
		{
			Name: "voter-persist", Group: "Times",
			Help:    "time that a voter needs to sync its log before it grants a vote or promise",
			Example: "8ms", DefaultHelp: "--sync-latency",
			Var: &e.VoterPersist,
		},
		{
			Name: "samples", Group: "Output", FlagOnly: true, Aside: true,
			Help: "include the times of every trial in the result",
			Var:  &k.raw,
		},
	}
}

const electionsAbout = `Run many independent leader elections, in simulation or in real time. Each trial
starts a small cluster and crashes its leader. The report shows how long it
takes until the failure is detected, a new leader is elected, all replicas have
heard from it, and the first command is committed.`

const electionsExamples = `  consbench elections
  consbench elections --figure16
  consbench elections -p raft,multipaxos -n 3,5,7 --svg elections.svg
  consbench elections -p raft,multipaxos --logs distinct --trials 10000
  consbench elections --election-timeout 150ms-300ms,50ms-100ms --delay 5ms
  consbench elections --start fresh --delay 30ms-40ms -o elections.json
  consbench elections --network sim,inproc,tcp
  consbench elections --exec ./my-node --trials 2000
  consbench-peers elections --start etcd:3 --trials 50`

const electionsEnding = `
A trial may elect several leaders in a row. It is timed until all running
replicas have heard from the same new leader. A trial counts as a split vote if
electing that leader took more than one attempt (one term or ballot).

A trial that reaches the --give-up limit is unfinished. Its elapsed time is still
included in the statistics, so any statistic that depends on it is a lower bound.

Exit status: 0 success, 99 the results differ from Figure 16, 1 failure,
2 usage error, 130 interrupted (the completed trials are kept).
`

// figureFlags are the flags that can be combined with --figure16.
var figureFlags = []string{"figure16", "trials", "seed", "protocol", "samples", "output", "html", "svg", "store", "format", "color", "plot", "quiet", "cpuprofile", "memprofile"}

// expand returns one setting for each combination of protocol, size, timeout range and network. The error
// lists all problems with them.
func (k *electing) expand(c *invocation) (settings []elections.Config, published []result.Published, err error) {
	var errs []error
	for _, nodes := range k.sizes {
		sized := *k // The defaults of other flags depend on the size.
		sized.config.Nodes = nodes
		some, references, err := sized.expandSize(c)
		settings, published = append(settings, some...), append(published, references...)
		errs = append(errs, config.Flatten(err)...)
	}
	byProtocol := lists.GroupBy(settings, func(s elections.Config) string { return s.Protocol })
	settings = nil
	for _, same := range byProtocol {
		settings = append(settings, same.Values...)
	}
	return settings, published, errors.Join(errs...)
}

// expandSize is like expand for the size in k.config.
func (k *electing) expandSize(c *invocation) (settings []elections.Config, published []result.Published, err error) {
	var errs flagErrors
	if k.figure16 {
		for _, s := range c.Settings {
			errs.addIf(c.HasFlag(s.Name) && !slices.Contains(figureFlags, s.Name), s.Name, "cannot be combined with --figure16, which sets it; remove one of the two flags")
		}
		if !c.IsSet("trials") {
			k.config.Trials = figureTrials
		}
	} else {
		if err := k.chooseServers(c); err != nil {
			return nil, nil, err
		}
		k.settle(c.IsSet)
		k.config.SetSyncs(&k.place, !c.IsSet("candidate-persist"), !c.IsSet("voter-persist"))
	}
	for _, name := range c.withExec(k.names) {
		one := k.config
		one.Protocol = name
		if k.servers != nil {
			one.Start = result.StartCrash
		}
		if k.figure16 {
			s, p, err := elections.Figure16(one)
			if err != nil {
				return nil, nil, err
			}
			settings = append(settings, s...)
			published = append(published, p...)
			continue
		}
		for _, r := range k.timeouts {
			one.ElectionMin, one.ElectionMax = r[0], r[1]
			timersFromTopology := one.Topology != "" && !c.IsSet("election-timeout")
			if !c.IsSet("heartbeat") && !timersFromTopology {
				one.Heartbeat = one.ElectionMin / 2
				if k.servers != nil {
					one.Heartbeat = one.ElectionMin / serverHeartbeats
				}
			}
			if k.servers != nil && name == k.servers.Name {
				settings = append(settings, k.onServers(c, one))
				continue
			}
			if p := config.Find(c.protocols, name); p != nil && p.Service != nil { // Its check asks for --start.
				settings = append(settings, one)
				continue
			}
			for _, network := range k.networks {
				if k.liveExec && name == smr.ExecName {
					network = bench.NetworkInproc
				}
				settings = append(settings, k.onNetwork(c, one, network))
			}
		}
	}
	for i := range settings {
		errs = append(errs, config.Flatten(c.checkTrials(&settings[i]))...)
	}
	// The settings share most flags, so they often have the same mistake. Report it once.
	var distinct []error
	for _, same := range lists.GroupBy(errs, error.Error) {
		distinct = append(distinct, same.Values[0])
	}
	return settings, published, errors.Join(distinct...)
}

// settle applies the topology and the servers. The number of replicas, the leader and the timers
// default to those of such a run.
func (k *electing) settle(isSet config.IsSet) {
	e, place := &k.config, &k.place
	e.Topology, e.Matrix = place.Topology, place.Matrix
	e.ReplicaRegions = strings.Join(place.ReplicaRegions, ",")
	e.Leader = place.Leader
	if place.Regions() == 0 && k.servers == nil {
		return
	}
	place.Nodes = e.Nodes
	place.Jitter = e.Jitter
	for _, name := range []string{"nodes", "leader", "heartbeat", "election-timeout"} {
		if !isSet(name) {
			config.RunSettings.Find(name).Derive(place, isSet)
		}
	}
	e.Nodes = place.Nodes
	if e.Start != result.StartFresh {
		e.Leader = place.Leader
	}
	if !isSet("delay") {
		e.DelayMin, e.DelayMax = 0, 0
	}
	if !isSet("heartbeat") {
		e.Heartbeat = place.Heartbeat
	}
	if !isSet("election-timeout") {
		if k.servers != nil {
			place.ElectionMin, place.ElectionMax = elections.ServerTimeouts(k.servers, place.ElectionMin, place.ElectionMax)
		}
		k.timeouts = rangesValue{{place.ElectionMin, place.ElectionMax}}
	}
}

// onNetwork returns the setting for a network. Live networks default to fewer trials, because their
// trials take real time.
func (k *electing) onNetwork(c *invocation, one elections.Config, network string) elections.Config {
	one.Network = network
	if network == bench.NetworkSim {
		one.Network = elections.NetworkSim
		return one
	}
	isExec := one.Protocol == smr.ExecName
	if isExec && !c.IsSet("delay") && len(k.networks) == 1 && !c.IsSet("protocol") {
		one.DelayMin, one.DelayMax = 0, 0 // Nodes with their own transport could not have the default delay.
	}
	switch {
	case c.IsSet("trials"):
	case isExec:
		one.Trials = seriesTrials
	default:
		one.Trials = liveTrials
	}
	return one
}

// checkTrials validates a setting.
func (p program) checkTrials(c *elections.Config) error {
	protocol, err := p.protocol(c.Protocol)
	if err != nil {
		return err
	}
	return elections.Check(c, protocol)
}

// run runs the trials.
func (k *electing) run(ctx context.Context, ex *execution, c *invocation, settings []elections.Config, published []result.Published) (*outcome, error) {
	file, err := elections.All(ctx, settings, elections.Options{
		Protocols: c.protocols, Published: published, Raw: k.raw,
		ChosenTimers: c.IsSet("election-timeout") || c.IsSet("heartbeat"),
		Progress:     func(setting, done int) { ex.progress.setting(&settings[setting], done) },
	})
	if file == nil && k.needsRealTime(ctx, c) {
		return k.runInRealTime(ctx, ex, c)
	}
	if file == nil {
		return nil, failed(err)
	}
	file.Rerun = config.Command("elections", c.CommandFlags())
	o := &outcome{file: file, document: electionreport.Elections(file, file.Rerun)}
	if file.Interrupted {
		o.status, o.messages = ex.status(), []error{errors.New("interrupted: the result contains only the completed trials")}
	} else if slices.ContainsFunc(file.Settings, func(s result.ElectionSetting) bool { return s.Published != nil && !s.Published.OK }) {
		o.status = exitGate
	}
	file.Exit = o.status
	return o, nil
}

// setting reports how many trials of a setting are done.
func (p *progress) setting(c *result.ElectionConfig, done int) {
	name := c.Protocol
	if mayHaveOwnTimers := c.Protocol == smr.ExecName && c.Live(); !mayHaveOwnTimers {
		name += " " + workload.FormatRange(c.ElectionMin, c.ElectionMax)
	}
	p.tell(fmt.Sprintf("%s  %s of %s trials", name, workload.Count(uint64(done)), workload.Count(uint64(c.Trials))))
}

// rangesValue is a flag value: a comma-separated list of duration ranges.
type rangesValue [][2]time.Duration

func (v *rangesValue) Set(s string) error {
	var list [][2]time.Duration
	for _, one := range strings.Split(s, ",") {
		lo, hi, err := workload.ParseRange(strings.TrimSpace(one))
		if err != nil {
			return err
		}
		if slices.Contains(list, [2]time.Duration{lo, hi}) {
			return fmt.Errorf("%s is given twice", workload.FormatRange(lo, hi))
		}
		list = append(list, [2]time.Duration{lo, hi})
	}
	*v = list
	return nil
}

func (v *rangesValue) String() string {
	return strings.Join(lists.Map(*v, func(r [2]time.Duration) string { return workload.FormatRange(r[0], r[1]) }), ",")
}
func (*rangesValue) Type() string { return "ranges" }

// sizesValue is a flag value: a comma-separated list of cluster sizes.
type sizesValue []int

func (v *sizesValue) Set(s string) error {
	var list []int
	for _, one := range strings.Split(s, ",") {
		var nodes int
		if err := (&config.Setting{Var: &nodes}).Value(nil).Set(strings.TrimSpace(one)); err != nil {
			return err
		}
		if slices.Contains(list, nodes) {
			return fmt.Errorf("%d is given twice", nodes)
		}
		list = append(list, nodes)
	}
	*v = list
	return nil
}

func (v *sizesValue) String() string { return strings.Join(lists.Map(*v, strconv.Itoa), ",") }
func (*sizesValue) Type() string     { return "numbers" }
