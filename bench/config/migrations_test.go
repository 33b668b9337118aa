package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/lists"
)

const crash = "fault=crash_leader_at_1s "

// valueIn returns the value that a setting has in the configuration of in.
func valueIn(in *Input, name string) string {
	c, _ := in.Resolve()
	return RunSettings.Find(name).Value(&c).String()
}

func TestDefaultsOfARun(t *testing.T) {
	const closed, tokyo = "", "topology=wan5 client-regions=ap-northeast-1 "
	for _, c := range []struct{ settings, name, want string }{
		{crash, "rate", "1k/s"},
		{"fault=disk_stall_follower_at_1s", "rate", "1k/s"},
		{"fault=loss_100%_leader_at_1s", "rate", "1k/s"},
		{"fault=clock_jump_1s_follower_at_1s", "rate", "1k/s"},
		{"fault=transfer_to_follower_at_1s", "rate", "1k/s"},
		{crash + "topology=wan5", "rate", "500/s"},
		{crash + "topology=wan5 exec=./node", "rate", "200/s"},
		{crash + "start=etcd:3", "rate", "200/s"},
		{crash + "system=etcd endpoints=localhost:1", "rate", closed},
		{crash + "server=etcd endpoints=localhost:1", "rate", closed},
		{crash + "clients=64", "rate", closed},
		{crash + "inflight=2", "rate", closed},
		{crash + "think-time=1ms", "rate", closed},
		{"fault=delay_2s_all_at_1s", "rate", "1k/s"},
		{"fault=loss_99%_all_at_1s", "rate", "1k/s"},
		{"topology=wan5", "rate", "500/s"},
		{"topology=wan5 nodes=1", "rate", closed},
		{tokyo, "rate", closed},
		{"loss=1%", "rate", closed},

		{"loss=1%", "packets", "cubic"},
		{"fault=loss_5%_follower_at_1s", "packets", "cubic"},
		{"fault=loss_100%_follower_at_1s", "packets", "none"},
		{"loss=1% packets=none", "packets", "none"},
		{"loss=1% network=inproc", "packets", "none"},

		{"storage=disk", "sync-latency", "1ms"},
		{"disk-bandwidth=1MB/s", "sync-latency", "1ms"},
		{"storage=disk sync-latency=0s", "sync-latency", "0s"},
		{"like=etcd", "sync-latency", "1ms"},
		{"storage=disk fsync=off", "sync-latency", "0s"},
		{"storage=disk network=tcp", "sync-latency", "0s"},
		{"storage=disk exec=./node", "sync-latency", "0s"},

		{"batch=1", "think-time", IndependentClients},
		{"storage=disk fsync=always", "think-time", IndependentClients},
		{"sync-latency=2ms", "think-time", IndependentClients},
		{"like=etcd", "think-time", IndependentClients},
		{"sync-latency=2ms clients=max cost=epyc", "think-time", "0s"},
		{"storage=disk network=tcp", "think-time", "0s"},
		{"batch=1 think-time=0s", "think-time", "0s"},
		{"batch=1 clients=1", "think-time", "0s"},
		{"batch=1 network=tcp", "think-time", "0s"},

		{tokyo, "leader", "4"},
		{tokyo + "nodes=3", "leader", "1"},
		{tokyo + "leader=1", "leader", "1"},
		{"topology=wan5 client-regions=eu-west-1=3,ap-northeast-1=1", "leader", "4"},
		{"topology=wan5 client-regions=all", "leader", "1"},
	} {
		in := inputOf(c.settings)
		if got := valueIn(in, c.name); got != c.want {
			t.Errorf("%s: --%s is %s, want %s", c.settings, c.name, got, c.want)
		}
		cfg, _ := in.Resolve()
		again := NewInput(RunSettings)
		for _, f := range RerunFlags(cfg) {
			again.AssignFlag(f.Setting.Name, f.Value)
		}
		if repeated, _ := again.Resolve(); Differences(cfg, repeated) != nil {
			t.Errorf("%s: %v differs in %v", c.settings, RerunFlags(cfg), Differences(cfg, repeated))
		}
	}
}

func TestAStoredExperimentKeepsItsRegionalRate(t *testing.T) {
	for settings, needsPin := range map[string]bool{
		"topology=wan5":                          false,
		"topology=wan5 client-regions=us-east-1": true,
		"topology=wan5 exec=./node":              true,
	} {
		stored, _ := inputOf(settings + " rate=500/s").Resolve()
		pins := lists.Map(Pins(InCompare, Stored{Config: &stored}), Flag.String)
		if slices.Contains(pins, "--rate 500/s") != needsPin {
			t.Errorf("%s: the command gets %v", settings, pins)
		}
	}
}

func TestFollowedNamesTheDefaultsThatOtherSettingsChose(t *testing.T) {
	for settings, want := range map[string]string{
		"":                      "",
		"network=tcp":           "",
		crash:                   "rate=1k/s",
		crash + "rate=5/s":      "",
		"loss=1% packets=none":  "",
		"storage=disk":          "sync-latency=1ms think-time=0s-10us",
		"topology=wan5 nodes=3": "leader=1 rate=500/s election-timeout=400ms-800ms heartbeat=100ms client-regions=us-east-1,us-west-1,us-west-2",
	} {
		in := inputOf(settings)
		c, _ := in.Resolve()
		got := lists.Map(in.Followed(&c), func(d Difference) string { return d.Name + "=" + d.New })
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", settings, got, want)
		}
	}
}

func TestLossMayNeedAChoice(t *testing.T) {
	const oneWay = "loss=1% fault=cut_n1_->_n2_at_1s "
	for settings, isRefused := range map[string]bool{
		"loss=1% network=tcp":                             true,
		"fault=loss_5%_all_at_1s network=tcp":             true,
		"loss=1% network=tcp processes=true":              true,
		oneWay:                                            true,
		"loss=1% fault=loss_100%_n1_->_n2_at_1s":          true,
		"loss=1% network=tcp packets=none":                false,
		"loss=1% network=tcp processes=true packets=none": false,
		oneWay + "packets=none":                           false,
		oneWay + "packets=cubic":                          false,
		oneWay + "network=inproc":                         false,
		"loss=1% fault=cut_n1_<->_n2_at_1s":               false,
	} {
		c, err := inputOf(settings).Config(memberProtocols)
		namesChoice := err != nil && strings.Contains(err.Error(), "--packets none")
		if namesChoice != isRefused || (err != nil) != isRefused {
			t.Errorf("%s: got %v, want a refusal: %v", settings, err, isRefused)
		}
		if c.Network != NetworkInproc && strings.Contains(settings, "packets") && !slices.Contains(NamedIn(Arguments(c)), "packets") {
			t.Errorf("%s: %v lacks the choice", settings, Arguments(c))
		}
	}

	sides := []*Input{inputOf("loss=1%"), inputOf("fault=cut_n1_->_n2_at_1s")}
	ShareWorkload(sides, nil)
	if _, err := sides[1].Config(memberProtocols); err == nil {
		t.Error("the loss of one side made the cut of the other two-way")
	}
}

func TestVariantsShareDefaults(t *testing.T) {
	const wan = "topology=wan5 "
	for _, c := range []struct{ a, b, name, wantA, wantB string }{
		{"", crash, "rate", "1k/s", "1k/s"},
		{crash, crash + "exec=./node", "rate", "200/s", "200/s"},
		{crash + "clients=8", crash, "clients", "8", "64"},
		{"", "loss=1%", "packets", "cubic", "cubic"},
		{"loss=1% packets=none", "loss=1%", "packets", "none", "cubic"},
		{"loss=1% network=inproc", "loss=1%", "packets", "none", "none"},
		{"", "batch=1", "think-time", IndependentClients, IndependentClients},
		{"", "storage=disk", "sync-latency", "0s", "1ms"},
		{wan + "client-regions=eu-west-1,ap-northeast-1", wan + "client-regions=eu-west-1", "leader", "5", "5"},
		{wan + "client-regions=eu-west-1 nodes=5", wan + "client-regions=eu-west-1 nodes=3", "leader", "1", "1"},
	} {
		a, b := inputOf(c.a), inputOf(c.b)
		ShareWorkload([]*Input{a, b}, nil)
		if gotA, gotB := valueIn(a, c.name), valueIn(b, c.name); gotA != c.wantA || gotB != c.wantB {
			t.Errorf("%q against %q: --%s is %s and %s, want %s and %s", c.a, c.b, c.name, gotA, gotB, c.wantA, c.wantB)
		}
	}
}

// TestMigrations checks each way in which a configuration with a former default is repeated.
func TestMigrations(t *testing.T) {
	for settings, pins := range map[string]string{
		crash:                                    "clients=64",
		"loss=1%":                                "packets=none",
		"loss=1% network=tcp":                    "packets=none",
		"storage=disk fsync=always":              "sync-latency=0s",
		"topology=wan5 client-regions=eu-west-1": "leader=1",
		"batch=1":                                "think-time=0s",
		"sync-latency=2ms":                       "think-time=0s",
		"like=etcd":                              "sync-latency=0s",
		"sync-latency=1ms-5ms":                   "think-time=0s",
		"storage=disk fsync=always sync-latency=1ms":                   "think-time=0s",
		crash + "batch=1 loss=1%":                                      "clients=64 packets=none think-time=0s",
		crash + "rate=1k/s batch=1":                                    "",
		"topology=wan5":                                                "clients=64",
		"topology=wan5 rate=1k/s fault=isolate_region_us-east-1_at_1s": "forward=never",
		"fault=delay_5ms_all_at_1s":                                    "clients=64",
	} {
		stored, _ := inputOf(settings + " " + pins).Resolve()
		texts := func(flags []Flag) string {
			return strings.Join(lists.Map(flags, func(f Flag) string { return f.Setting.Name + "=" + f.Value }), " ")
		}
		in := inputOf(settings)
		named := lists.Filter(RunSettings.Names(), in.IsSet)
		if got := texts(Pins(0, Stored{&stored, named})); got != pins {
			t.Errorf("%s: the command gets %q, want %q", settings, got, pins)
		}

		current, _ := in.Resolve()
		arguments := NamedIn(ExplicitArguments(current, nil))
		for _, pin := range Pins(0, Stored{&stored, named}) {
			name := pin.Setting.Name
			if name == "clients" {
				name = "rate"
			}
			isPassed := slices.Contains(arguments, name) || name == "think-time" && current.Rate > 0
			if !isPassed {
				t.Errorf("%s: another build would get only %v", settings, arguments)
			}
		}
		if got := Pins(0, Stored{&current, named}); got != nil && current.Network == NetworkSim {
			t.Errorf("%s: a current result gets %v", settings, got)
		}

		got := texts(in.Pin(&stored))
		if pinned, _ := in.Resolve(); got != pins || Differences(stored, pinned) != nil {
			t.Errorf("%s: the input gets %q, want %q, and differs in %v", settings, got, pins, Differences(stored, pinned))
		}
	}
}
