//go:build !js

package cmd

import (
	"errors"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// This file turns the command line of consbench elections into the settings of its trials. Each one takes its cluster
// from the configuration of a run.

// figureFlags are the flags that can be combined with --figure16, apart from those of the output.
var figureFlags = []string{"figure16", "trials", "seed", "protocol"}

// setByFigure reports whether --figure16 decides a setting.
func (k *electing) setByFigure(s *config.Setting) bool {
	return k.figure16 && s.Group != "Output" && !slices.Contains(figureFlags, s.Name)
}

// ignores implements [command.ignores].
func (k *electing) ignores(c *invocation, a config.Assignment) bool {
	isLeaderOfFile := a.Name == "leader" && a.Origin.Source == config.FromFile
	return k.setByFigure(c.Settings.Find(a.Name)) || (isLeaderOfFile && k.config.Start == result.StartFresh)
}

// expand returns one setting for each combination of protocol, size, timeout range and network. The error
// lists all problems with them.
func (k *electing) expand(c *invocation) (settings []elections.Config, published []result.Published, err error) {
	var errs flagErrors
	for _, s := range lists.Pointers(c.Settings) {
		errs.addIf(c.HasFlag(s.Name) && k.setByFigure(s),
			s.Name, "cannot be combined with --figure16, which sets it; remove one of the two flags")
	}
	if k.figure16 {
		settings, published, err = k.figureSettings(c)
	} else if err = k.chooseServers(c); err == nil {
		settings = k.combinations(c)
		errs = slices.Concat(errs, k.checkRate(c, settings), k.checkDescribed(c), k.choosePackets(c, settings))
	}
	if err != nil {
		return nil, nil, err
	}
	given, _ := c.Resolve()
	errs = append(errs, config.Flatten(given.CheckLike())...)
	for i := range settings {
		errs = append(errs, config.Flatten(c.checkTrials(&settings[i]))...)
	}
	for _, err := range errs {
		if f, ok := errors.AsType[*config.FieldError](err); ok && suppliedByLike(f.Flag) && !c.IsSet(f.Flag) {
			f.Flag = "like" // It has supplied that default.
		}
	}
	// The settings share most flags, so they often have the same mistake. Report it once.
	var distinct []error
	for _, same := range lists.GroupBy(errs, error.Error) {
		distinct = append(distinct, same.Values[0])
	}
	return settings, published, errors.Join(distinct...)
}

// choosePackets replaces the default of --packets if some trials are live, because those can only lose whole messages.
// Over TCP, the user has to agree to that.
func (k *electing) choosePackets(c *invocation, settings []elections.Config) (errs flagErrors) {
	if c.IsSet("packets") || !slices.ContainsFunc(settings, func(s elections.Config) bool { return s.Live() }) {
		return nil
	}
	for _, s := range lists.Pointers(settings) {
		s.Cluster.Packets = ""
		errs.addIf(s.Cluster.Loss > 0 && s.Cluster.Network == bench.NetworkTCP && k.servers == nil, "packets",
			"is required with random loss over TCP, but live trials cannot lose IP packets; "+
				"add --packets none to lose whole messages, or use --network sim")
	}
	return errs
}

// suppliedByLike reports whether a setting of the trials can be on only because of --like, unless it is set.
func suppliedByLike(flag string) bool {
	return flag == "blocking-sync" || flag == "single-vote-request" || flag == "advance-first-timeout"
}

// figureSettings returns the settings of --figure16 and their published distributions.
func (k *electing) figureSettings(c *invocation) (settings []elections.Config, published []result.Published, _ error) {
	given, _ := c.Resolve()
	one := k.config
	one.Cluster.Seed = given.Seed
	if !c.IsSet("trials") {
		one.Trials = figureTrials
	}
	for _, one.Protocol = range c.withExec(k.names) {
		some, references, err := elections.Figure16(one)
		if err != nil {
			return nil, nil, err
		}
		settings, published = append(settings, some...), append(published, references...)
	}
	return settings, published, nil
}

// combinations returns the settings of each protocol in each cluster.
func (k *electing) combinations(c *invocation) (settings []elections.Config) {
	names, clusters := c.withExec(k.names), k.clusters(c)
	isFlexible := func(name string) bool {
		p := config.Find(c.protocols, name)
		return p != nil && p.Flexible
	}
	for _, name := range names {
		for _, one := range clusters {
			one.Protocol = name
			if one.Cluster.Q1+one.Cluster.Q2 > 0 && !isFlexible(name) && slices.ContainsFunc(names, isFlexible) {
				one.Cluster.Q1, one.Cluster.Q2 = 0, 0
				c.noEffect = append(c.noEffect, "the quorum sizes have no effect on "+name+", which uses majorities")
			}
			settings = append(settings, k.onNetworks(c, one)...)
		}
	}
	return settings
}

// clusters returns a setting for each size and timeout range, without a protocol and a network.
func (k *electing) clusters(c *invocation) []elections.Config {
	common := c.AsRun()
	if k.servers != nil {
		common.AssignFlag("start", k.config.Start)
	} else if isDescribed(k.exec) {
		common = common.With("exec", k.exec)
	} else if len(k.networks) > 0 && !slices.Contains(k.networks, bench.NetworkSim) {
		common.AssignFlag("network", k.networks[0]) // Beside a simulation, live trials get its default delay.
	}
	if c.IsSet("delay") {
		common.AssignFlag("delay", workload.FormatDuration(k.delay.max))
	}
	inputs := []*config.Input{common}
	vary := func(name string, values []string) {
		if c.IsSet(name) {
			inputs = lists.FlatMap(inputs, func(in *config.Input) []*config.Input {
				return lists.Map(values, func(value string) *config.Input { return in.With(name, value) })
			})
		}
	}
	vary("nodes", lists.Map(k.sizes, strconv.Itoa))
	vary("election-timeout", k.timeouts.texts())
	return lists.Map(inputs, func(in *config.Input) elections.Config { return k.trialsOf(c, in) })
}

// trialsOf returns the setting for the cluster that in describes.
func (k *electing) trialsOf(c *invocation, in *config.Input) elections.Config {
	run, _ := in.Resolve() // c has the same errors.
	if k.servers != nil && !c.IsSet("election-timeout") {
		run.ElectionMin, run.ElectionMax = elections.ServerTimeouts(k.servers, run.ElectionMin, run.ElectionMax)
	}
	one := k.config
	one.Cluster = run
	one.SetSyncs(&run, !c.IsSet("candidate-persist"), !c.IsSet("voter-persist"))
	if c.IsSet("delay") {
		one.DelaySpread = k.delay.max - k.delay.min
	}
	if one.Crash == result.CrashLeader {
		one.Crash = "" // Results store the default in this form.
	}
	if one.Start == result.StartFresh && !c.IsSet("leader") {
		one.Cluster.Leader = ""
	}
	if k.servers != nil {
		one.Start = result.StartCrash
	}
	return one
}

// onNetworks returns a setting for each network on which the protocol of one runs.
func (k *electing) onNetworks(c *invocation, one elections.Config) []elections.Config {
	if k.servers != nil && one.Protocol == k.servers.Name {
		return []elections.Config{k.onServers(c, one)}
	}
	if p := config.Find(c.protocols, one.Protocol); p != nil && p.Service != nil {
		one.Cluster.Network = bench.NetworkSim // Its check then asks for --start.
		return []elections.Config{one}
	}
	return lists.Map(k.networks, func(network string) elections.Config {
		if k.liveExec && one.Protocol == smr.ExecName {
			network = bench.NetworkInproc
		}
		return k.onNetwork(c, one, network)
	})
}

// onNetwork returns the setting for a network. Live networks default to fewer trials, because their
// trials take real time.
func (k *electing) onNetwork(c *invocation, one elections.Config, network string) elections.Config {
	one.Cluster.Network = network
	if network == bench.NetworkSim {
		return one
	}
	if one.Protocol != smr.ExecName {
		if !c.IsSet("trials") {
			one.Trials = liveTrials
		}
		return one
	}
	if isDescribed(k.exec) { // A description cannot pass these on.
		one.Cluster.PreVote, one.Cluster.CheckQuorum = false, false
	}
	if !c.IsSet("delay") && len(k.networks) == 1 && !c.IsSet("protocol") {
		one.Cluster.Delay = 0 // Nodes with their own transport could not have the default delay.
		if !c.IsSet("jitter") {
			one.Cluster.Jitter = 0
		}
	}
	return asSeries(c, one)
}

// checkTrials validates a setting.
func (p program) checkTrials(c *elections.Config) error {
	protocol, err := p.protocol(c.Protocol)
	if err != nil {
		return err
	}
	return elections.Check(c, protocol)
}
