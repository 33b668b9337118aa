// These tests watch what a schedule asks of a system that notes it down.
package inject

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

const ms = smr.Time(time.Millisecond)

// notebook is a system of three replicas that notes what is asked of it. The first leads.
type notebook struct {
	cluster.System
	clients *cluster.Clients
	down    [3]bool
	refuses error    // what Inject returns
	reading smr.Time // how long a replica that restarts reads its log
	notes   []string

	hold    smr.Time // see [cluster.SyncHolder]
	copying smr.Time // how long it takes to begin a disk fault
	notices []string // the calls of ExpectStall and HoldSyncs
}

func (n *notebook) SyncHold() smr.Time { return n.hold }

func (n *notebook) ExpectStall(id smr.NodeID) { n.notice("expect", id) }

func (n *notebook) HoldSyncs(id smr.NodeID) { n.notice("hold", id) }

func (n *notebook) notice(what string, id smr.NodeID) {
	n.notices = append(n.notices, fmt.Sprintf("%v %s %v", time.Duration(n.clients.Now()), what, id))
}

func (n *notebook) Workload() *cluster.Clients { return n.clients }

func (n *notebook) Replicas() []cluster.ReplicaStatus {
	all := make([]cluster.ReplicaStatus, len(n.down))
	for i := range all {
		all[i] = cluster.ReplicaStatus{ID: smr.NodeID(i + 1), Up: !n.down[i], Live: !n.down[i]}
	}
	all[0].View.Role = smr.Leader
	return all
}

func (n *notebook) note(what string, f cluster.Fault) {
	detail := ""
	switch f.Kind {
	case cluster.ReplicaCrash:
		detail = "crash"
	case cluster.ReplicaPause:
		detail = "pause"
	case cluster.DiskFailure:
		detail = fmt.Sprintf("disk %d", f.Disk.Kind)
		if f.Disk.Extra > 0 {
			detail += fmt.Sprintf(" +%v", time.Duration(f.Disk.Extra))
		}
	case cluster.SlowProcessor:
		detail = fmt.Sprintf("slow x%g", f.Slowdown)
	}
	n.notes = append(n.notes, fmt.Sprintf("%v %s n%d %s", time.Duration(n.clients.Now()), what, f.Node, detail))
}

func (n *notebook) Inject(f cluster.Fault) error {
	n.note("begin", f)
	if f.Kind == cluster.ReplicaCrash {
		n.down[f.Node-1] = true
	}
	if f.Kind == cluster.DiskFailure && n.copying > 0 {
		_, _ = n.clients.Await(context.Background(), n.clients.Now()+n.copying, nil)
	}
	return n.refuses
}

func (n *notebook) Heal(f cluster.Fault) error {
	n.note("end", f)
	if f.Kind == cluster.ReplicaCrash {
		n.down[f.Node-1] = false
		_, err := n.clients.Await(context.Background(), n.clients.Now()+n.reading, nil)
		return err
	}
	return nil
}

// play carries out a schedule of a second on n.
func play(t *testing.T, n *notebook, faults ...string) (*Injector, error) {
	t.Helper()
	c := config.Defaults()
	c.Nodes, c.Duration, c.Faults, c.Cost = 3, time.Second, faults, "example"
	schedule, err := c.Schedule()
	if err != nil {
		t.Fatal(err)
	}
	n.clients = cluster.Idle()
	j := New(n, Options{Config: &c, Schedule: schedule})
	for at := j.Next(); max(at, n.clients.Now()) < 1000*ms; at = j.Next() {
		if _, err := n.clients.Await(context.Background(), at, nil); err != nil {
			t.Fatal(err)
		}
		j.Step()
	}
	j.EndAll()
	return j, nil
}

// TestOverlap: faults of one kind on one replica add up, and the system is asked for what is
// left of them.
func TestOverlap(t *testing.T) {
	slow := int(wal.Slow)
	for _, test := range []struct {
		faults, want []string
	}{
		{
			[]string{"crash node 2 at 100ms for 300ms", "crash node 2 at 200ms for 400ms"},
			[]string{"100ms begin n2 crash", "600ms end n2 crash"},
		},
		{ // what was paused is paused again when it restarts
			[]string{"pause node 2 at 100ms for 500ms", "crash node 2 at 200ms for 100ms"},
			[]string{"100ms begin n2 pause", "200ms begin n2 crash", "300ms end n2 crash", "300ms begin n2 pause", "600ms end n2 pause"},
		},
		{
			[]string{"disk slow 2ms node 3 at 100ms for 300ms", "disk slow 1ms node 3 at 200ms for 400ms"},
			[]string{
				fmt.Sprintf("100ms begin n3 disk %d +2ms", slow), fmt.Sprintf("200ms begin n3 disk %d +3ms", slow),
				fmt.Sprintf("400ms begin n3 disk %d +1ms", slow), fmt.Sprintf("600ms end n3 disk %d", slow),
			},
		},
		{
			[]string{"cpu slow 2x node 2 at 100ms for 300ms", "cpu slow 4x node 2 at 200ms for 100ms"},
			[]string{"100ms begin n2 slow x2", "200ms begin n2 slow x8", "300ms begin n2 slow x2", "400ms begin n2 slow x1"},
		},
		{ // what lasts longer than the interval ends with it
			[]string{"crash leader at 900ms"},
			[]string{"900ms begin n1 crash", "900ms end n1 crash"},
		},
	} {
		n := new(notebook)
		if _, err := play(t, n, test.faults...); err != nil {
			t.Errorf("%q: %v", test.faults, err)
		} else if !slices.Equal(n.notes, test.want) {
			t.Errorf("%q:\n%s\nwant\n%s", test.faults, strings.Join(n.notes, "\n"), strings.Join(test.want, "\n"))
		}
	}
}

// TestRefused checks that a fault that the system cannot carry out is recorded as skipped, with the reason.
func TestRefused(t *testing.T) {
	j, err := play(t, &notebook{refuses: errors.New("no such device")}, "disk stall node 2 at 100ms for 100ms")
	if err != nil {
		t.Fatal(err)
	}
	if f := j.Applied(); len(f) != 1 || f[0].Record.Skipped != "no such device" {
		t.Errorf("%v", f)
	}
}

// TestOverdue: a fault whose turn came too late, for a replica was still reading its log, is noted
// as skipped.
func TestOverdue(t *testing.T) {
	n := &notebook{reading: 600 * ms}
	j, err := play(t, n, "crash node 2 at 100ms for 400ms", "pause node 3 at 700ms for 100ms")
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"100ms begin n2 crash", "500ms end n2 crash"}; !slices.Equal(n.notes, want) {
		t.Errorf("%q, want %q", n.notes, want)
	}
	f := j.Applied()
	if len(f) != 2 || f[0].Record.Skipped != "" || f[1].Record.Skipped != "the measured period ended before it could be injected" || f[1].Record.Intended != int64(700*ms) {
		t.Errorf("%v", f)
	}
}

// TestLeaderAmongEqualReplicas checks that the target "leader" is the node that --leader names, or the
// next one that runs, and that "follower" is another.
func TestLeaderAmongEqualReplicas(t *testing.T) {
	for leader, want := range map[string][]uint32{"": {1, 2, 1}, "3": {3, 1, 3}} {
		c := config.Defaults()
		c.Leader, c.Faults = leader, []string{"crash leader at 1s for 2s", "pause leader at 2s for 1ms", "pause leader at 4s for 1ms", "pause follower at 4500ms"}
		schedule, err := c.Schedule()
		if err != nil {
			t.Fatal(err)
		}
		j := New(&notebook{clients: cluster.Idle()}, Options{Config: &c, Schedule: schedule, Leaderless: true, Nearest: true})
		for len(j.all) < len(c.Faults) {
			if _, err := j.clients.Await(context.Background(), j.Next(), nil); err != nil {
				t.Fatal(err)
			}
			j.Step()
		}
		var got []uint32
		for _, f := range j.all {
			got = append(got, f.Record.Nodes...)
		}
		if len(got) != 4 || !slices.Equal(got[:3], want) || got[3] == want[0] {
			t.Errorf("--leader %q: the faults hit the nodes %v, want %v and then another", leader, got, want)
		}
	}
}

func TestStallsAreAnnouncedAndBeginTogether(t *testing.T) {
	n := &notebook{hold: 100 * ms, copying: 10 * ms}
	if _, err := play(t, n, "disk stall node 2 at 150ms for 50ms; power-loss all at 500ms for 200ms"); err != nil {
		t.Fatal(err)
	}
	want := []string{
		"50ms expect n2", "150ms hold n2",
		"300ms expect n1", "300ms expect n2", "300ms expect n3", "400ms hold n1", "400ms hold n2", "400ms hold n3",
	}
	if !slices.Equal(n.notices, want) {
		t.Errorf("got %q, want %q", n.notices, want)
	}
}

func TestSyncsAreHeldBeforeAPowerLoss(t *testing.T) {
	const loss = "power-loss node 2 at 500ms for 200ms"
	for _, c := range []struct {
		name          string
		hold, copying smr.Time
		faults        string
		want          string
		held          smr.Time
	}{
		{"without a hold", 0, 0, loss, "500ms begin crash, 700ms end crash", 0},
		{"on time", 100 * ms, 10 * ms, loss, "400ms begin stall, 500ms begin crash, 500ms end stall, 700ms end crash", 90 * ms},
		{"slow copy", 100 * ms, 120 * ms, loss, "400ms begin stall, 570ms begin crash, 570ms end stall, 700ms end crash", 50 * ms},
		{
			"after a stall", 100 * ms, 0, "disk stall node 2 at 200ms for 300ms; " + loss,
			"200ms begin stall, 400ms begin stall, 500ms begin crash, 500ms end stall, 700ms end crash", 300 * ms,
		},
		{"too late", 100 * ms, 120 * ms, "power-loss node 2 at 990ms", "890ms begin stall, 1.01s end stall", 0},
	} {
		n := &notebook{hold: c.hold, copying: c.copying}
		j, err := play(t, n, c.faults)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.NewReplacer(" n2", "", fmt.Sprintf("disk %d", wal.Stall), "stall").Replace(strings.Join(n.notes, ", "))
		held := smr.Time(j.Applied()[len(j.Applied())-1].Record.SyncsHeld)
		if got != c.want || held != c.held {
			t.Errorf("%s: got %q after a hold of %v, want %q after %v", c.name, got, held, c.want, c.held)
		}
	}
}
