package systemtest

import (
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// groupsConfig returns the configuration of a short run with 30 groups. flags holds names and values in turn.
func groupsConfig(t *testing.T, flags ...string) bench.Config {
	t.Helper()
	in := config.NewInput(config.RunSettings).With("groups", "30", "duration", "2s", "warmup", "0s").With(flags...)
	in.PinAll() // as in configFromFlags
	cfg, err := in.Config(builtin.Protocols())
	if err != nil {
		t.Fatal(err)
	}
	return cfg
}

func groupsResult(t *testing.T, flags ...string) *result.Run {
	t.Helper()
	f, err := bench.Run(t.Context(), groupsConfig(t, flags...), builtin.Protocols(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return &f.Runs[0]
}

func TestGroupResultOfCrash(t *testing.T) {
	for _, protocol := range []string{"raft", "multipaxos"} {
		r := groupsResult(t, "protocol", protocol, "active-groups", "9", "rate", "2k/s", "fault", "crash node 1 at 200ms for 1s", "fault", "crash node 1 at 1700ms")
		first, second, g := r.Faults[0], r.Faults[1], r.Groups
		if s := first.GroupRecovery; s.Count != 10 || s.Never != 0 || s.Min < 100e6 || s.Max > 650e6 {
			t.Errorf("%s: recovery %+v, want 10 groups within two election timeouts", protocol, s)
		}
		if longest := *r.Latency.Response.Max; first.Unavailable != r.Unavailable || r.Unavailable > longest || r.Unavailable < longest-5e6 || r.UnavailableAtLeast {
			t.Errorf("%s: unavailable for %d ns, want about the longest response, %d ns", protocol, r.Unavailable, longest)
		}
		if second.GroupRecovery.Count != 0 || second.Unavailable < 1e6 || second.Unavailable > 5e6 {
			t.Errorf("%s: the crash of a node without leaders gave %+v", protocol, second)
		}
		if g.Leaders[0] != (result.GroupsLed{Start: 10}) || g.Leaders[1].End+g.Leaders[2].End != 30 || g.NeedlessElections != 0 || g.Slowest.Group%3 != 1 || g.Frames >= g.Messages {
			t.Errorf("%s: %+v", protocol, g)
		}
		if f, known := values.Of(r, "election.first_commit"); known {
			t.Errorf("%s: election.first_commit is %v, want it unknown", protocol, f)
		}
	}
}

func TestGroupResultOfUnfinishedOutage(t *testing.T) {
	r := groupsResult(t, "rate", "2k/s", "mix", "ycsb-a", "fault", "crash node 1 at 1900ms")
	for _, metric := range []string{"unavailable", "read.unavailable", "write.unavailable"} {
		if f, _ := values.Of(r, metric); !f.AtLeast || f.Value < 80e6 || f.Value > 110e6 {
			t.Errorf("%s is %+v, want at least about 100ms", metric, f)
		}
	}
	r = groupsResult(t, "rate", "100/s", "fault", "crash node 1 at 1s", "fault", "crash node 2 at 1s")
	never := r.Faults[0].GroupRecovery.Never + r.Faults[1].GroupRecovery.Never
	if f, _ := values.Of(r, "groups.recovery.last"); never != 30 || !f.AtLeast || f.Value != 1e9 {
		t.Errorf("without a quorum, %d groups did not recover, and the last took %+v; want 30 and at least 1s", never, f)
	}
}

func TestGroupResultOfNeedlessElections(t *testing.T) {
	r := groupsResult(t, "rate", "10/s", "loss", "15%", "heartbeat", "100ms", "pre-vote", "false", "groups", "4", "duration", "10s")
	if n, _ := values.OfRun(r, "needless_elections"); n == 0 {
		t.Error("no election was counted")
	}
}
