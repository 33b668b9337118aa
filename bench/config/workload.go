package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// workloadSettings are the settings that decide which commands are sent, from where and when.
var workloadSettings = append([]string{
	"allow-lost-writes", "zipf-skew",
	"mix", "read-ratio", "conflicts", "key-distribution", "phase", "client-regions", "propose", "rate", "clients", "arrival",
	"inflight", "payload", "size", "check", "keys", "duration", "cold-start", "rate-file", "think-time",
}, TraceSelectors()...)

// share gives a setting a value that the user did not choose. It does nothing if the setting has one.
func (in *Input) share(name, value string) {
	if !in.IsSet(name) {
		in.Assign(Assignment{Name: name, Value: value, Origin: sharedOrigin(name)})
	}
}

// sharedOrigin returns the origin of a value from [Input.share].
func sharedOrigin(name string) Origin {
	return Origin{Source: FromFile, Text: "--" + name + ", which all sides share"}
}

// supply replaces the default of a setting that has no value. Flags that are added to copies of in override it.
func (in *Input) supply(name, value string) {
	origin := Origin{Source: FromFile, Text: "the default --" + name}
	in.assigned = append(in.assigned, Assignment{Name: name, Value: value, Origin: origin})
}

// anySets reports whether one of the inputs sets one of the named settings.
func anySets(inputs []*Input, names ...string) bool {
	return slices.ContainsFunc(inputs, func(in *Input) bool { return slices.ContainsFunc(names, in.IsSet) })
}

// resolved returns the configurations of the inputs. [Input.Config] reports their errors later.
func resolved(inputs []*Input) []Config {
	configs := make([]Config, len(inputs))
	for i, in := range inputs {
		configs[i], _ = in.Resolve()
	}
	return configs
}

// ShareWorkload keeps the defaults of the variants of an experiment from giving them different
// workloads. The variants get the client regions and the duration of the first one, and all of them
// send reads if a read mode makes one of them do so. If one runs a program, all get the defaults of
// --exec. They also share the default load, model of loss and first leader. What the user has set stays as it is.
//
// stored is the configuration of a saved result that takes part in the experiment, or nil. A variant
// that sets nothing about its workload gets the workload of that result, and all get its [Input.Pin].
func ShareWorkload(variants []*Input, stored *Config) {
	if len(variants) == 0 {
		return
	}
	if stored != nil {
		for _, in := range variants {
			in.adoptWorkload(stored)
			in.Pin(stored)
		}
	}
	choosesMix := func(in *Input) bool { return in.IsSet("mix") || in.IsSet("read-ratio") }
	if slices.ContainsFunc(variants, func(in *Input) bool { return in.IsSet("read-mode") && !choosesMix(in) }) {
		ratio := percent(1)
		if anySets(variants, "exec") {
			ratio = execReadRatio
		}
		for _, in := range variants {
			if !choosesMix(in) {
				in.share("read-ratio", ratio.String())
			}
		}
	}
	shareExecDefaults(variants, stored)
	ShareLoad(variants, stored)
	sharePackets(variants)
	shareThinkTime(variants, stored)
	shareDuration(variants)
	shareClientRegions(variants, stored)
	shareLeader(variants)
}

// shareDuration gives all variants the default duration of the first one.
func shareDuration(variants []*Input) {
	configs := resolved(variants)
	if slices.ContainsFunc(configs, func(c Config) bool { return c.Duration != configs[0].Duration }) && !anySets(variants, "duration", "phase", "rate-file") {
		for _, in := range variants {
			in.share("duration", workload.FormatDuration(configs[0].Duration))
		}
	}
}

// shareClientRegions gives all variants the client regions of stored, or else of the first variant.
func shareClientRegions(variants []*Input, stored *Config) {
	configs := resolved(variants)
	first := &configs[0]
	if stored != nil {
		first = stored
	}
	if len(first.ClientRegions) > 0 && stored == nil { // the user chose them for the first variant only, or for all
		return
	}
	regions := first.clientRegionList()
	if !slices.ContainsFunc(configs, func(c Config) bool { return !slices.Equal(c.clientRegionList(), regions) }) {
		return
	}
	for i, in := range variants {
		if m := configs[i].World(); m != nil && regions != nil && !slices.ContainsFunc(first.ClientPlaces(), func(at int) bool { return m.Index(first.World().Regions[at]) < 0 }) {
			in.share("client-regions", strings.Join(regions, ","))
		}
	}
}

// adoptWorkload gives in the workload of c, except its client regions, unless in sets a part of its own.
func (in *Input) adoptWorkload(c *Config) {
	if slices.ContainsFunc(workloadSettings, in.IsSet) {
		return
	}
	for _, f := range RerunFlags(*c) {
		if name := f.Setting.Name; slices.Contains(workloadSettings, name) && name != "client-regions" {
			in.assignFrom(c, f, Origin{Source: FromFile, Text: "--" + name + " of the saved result"})
		}
	}
}

// clientRegionList returns the regions that have clients, as elements of --client-regions. It returns nil
// without a valid topology.
func (c *Config) clientRegionList() (list []string) {
	if c.Nodes > smr.MaxNodes || len(c.ValidateRegions()) > 0 {
		return nil
	}
	m, weights := c.World(), c.ClientWeights()
	for i, at := range c.ClientPlaces() {
		list = append(list, m.Regions[at])
		if weights != nil {
			list[i] += fmt.Sprint("=", weights[i])
		}
	}
	return list
}

// WorkloadDifferences returns the names of the settings that make a and b send different commands.
// Without faults, a longer run only continues the same workload, so the duration does not count.
func WorkloadDifferences(a, b *Config) (names []string) {
	otherTrace := a.RateTrace.String() != b.RateTrace.String() && a.replayed().String() != b.replayed().String()
	for _, name := range workloadSettings {
		s := RunSettings.Find(name)
		differs := s.Value(a).String() != s.Value(b).String()
		if s.Selects != nil {
			differs = differs && otherTrace
		}
		switch name {
		case "mix":
			differs = differs && a.Operations() != b.Operations()
		case "rate-file":
			differs = otherTrace
		case "duration":
			differs = differs && len(a.Faults)+len(b.Faults) > 0
		case "client-regions": // clients without a topology are in no region
			x, y := slices.Sorted(slices.Values(a.clientRegionList())), slices.Sorted(slices.Values(b.clientRegionList()))
			differs = x != nil && y != nil && !slices.Equal(x, y)
		}
		if differs {
			names = append(names, name)
		}
	}
	if (a.Read == "") != (b.Read == "") {
		names = append(names, "read")
	}
	return names
}

// Random reports whether the seed can affect the figures of a simulated run.
func (c *Config) Random() bool {
	randomNetwork := c.Jitter > 0 || c.Loss > 0
	randomLoad := c.Keys > 0 || c.Sizes != "" || (c.Rate > 0 && c.Arrival != "constant") || c.MeanPause() > 0
	randomDisk := c.SyncDistribution != nil
	randomLeader := c.Cold || (c.Topology != "" && c.Leader == "")
	return randomNetwork || randomLoad || randomDisk || randomLeader || len(c.Faults) > 0 || c.Proposers == "all"
}
