package multi

import (
	"errors"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

func TestMeta(t *testing.T) {
	c := newCluster(t, 3, 1)
	m := c.core(1)
	c.change(voters(1, 2, 4))
	if old := m.appendMeta(nil, 1); len(old) != 8 {
		t.Errorf("the metadata before the first change has %d bytes, want 8", len(old))
	}
	for range 5 {
		c.change(voters(1, 3))
		c.change(voters(1, 2, 4))
	}
	meta := m.appendMeta(nil, m.applied)
	if len(meta) != 16+2*epochSize {
		t.Errorf("the metadata has grown to %d bytes", len(meta))
	}
	otherAlpha, unchanging := m.cfg, m.cfg
	otherAlpha.Alpha++
	unchanging.Reconfigures, unchanging.Spares = false, 0
	for name, in := range map[string]struct {
		cfg  smr.Config
		meta []byte
	}{
		"another α":           {otherAlpha, meta},
		"a fixed membership":  {unchanging, meta},
		"truncated":           {m.cfg, meta[:len(meta)-1]},
		"a single epoch":      {m.cfg, meta[:16+epochSize]},
		"a repeated epoch":    {m.cfg, slices.Concat(meta, meta[16+epochSize:])},
		"an empty membership": {m.cfg, slices.Concat(meta[:len(meta)-smr.MembershipSize], make([]byte, smr.MembershipSize))},
	} {
		fresh, _ := New(in.cfg)
		if err := fresh.Restore(m.applied, in.meta); !errors.Is(err, smr.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// membershipEntry encodes a membership entry of ballot 1.n1 in slot 1.
func membershipEntry(data []byte) []byte {
	w := window.New[struct{}](4<<10, 0)
	w.Keep(0, &window.Encoded{Ballot: uint64(roles.NewBallot(1, 1)), Index: 1, Membership: true, Data: data})
	run, _ := w.Run(1, 1, 0)
	return run
}

func TestInvalidMembershipEntries(t *testing.T) {
	joint := voters(1, 2)
	joint.Outgoing = joint.Voters
	for name, in := range map[string]struct {
		data    []byte
		changes bool
	}{
		"a fixed membership": {voters(1, 2).Append(nil), false},
		"joint":              {joint.Append(nil), true},
		"an unknown replica": {voters(1, 4).Append(nil), true},
		"a command":          {[]byte("x"), true},
	} {
		cfg := smallConfig(3)
		cfg.ID, cfg.Reconfigures = 2, in.changes
		m, _ := New(cfg)
		b, run := roles.NewBallot(1, 1), membershipEntry(in.data)
		accept := append(appendMessage(nil, &message{typ: msgAccept, ballot: b, last: 1}, nil), run...)
		if err := m.Step(0, 1, accept); !errors.Is(err, smr.ErrMalformed) || m.promised != 0 {
			t.Errorf("%s in a message: %v", name, err)
		}
		var rd smr.Ready
		m.promised = b
		m.record(&rd, recordEntries, 1, run)
		if err := m.Replay(append(rd.Records[0].Head, run...)); !errors.Is(err, smr.ErrMalformed) {
			t.Errorf("%s in a record: %v", name, err)
		}
	}
}

// A command with the bytes of a membership is a different value.
func TestMembershipFlagIsPartOfValue(t *testing.T) {
	m, data := newReplica(t, 1), voters(1, 2).Append(nil)
	m.accept(&window.Encoded{Ballot: uint64(roles.NewBallot(1, 1)), Index: 1, Data: data})
	m.accept(&window.Encoded{Ballot: uint64(roles.NewBallot(2, 1)), Index: 1, Sum: window.Sum(data), Membership: true, Data: data})
	m.reaccept(1, roles.NewBallot(3, 1))
	run, _ := m.win.Run(1, 1, 0)
	if e, _, err := window.Decode(run); err != nil || !e.Membership {
		t.Errorf("the entry has the flag %v (%v)", e.Membership, err)
	}
}
