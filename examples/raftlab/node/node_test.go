package node

import (
	"bytes"
	"math/rand/v2"
	"os"
	"os/exec"
	"reflect"
	"testing"
	"time"
)

// After a write that was interrupted at any byte, the storage has the previous record or the new one.
func TestInterruptedSaves(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	noise := func() []byte { return bytes.Repeat([]byte{byte(rng.Uint32())}, rng.IntN(40)) }
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	var want record
	for round := range 300 {
		s, got, err := openStorage(dir, false)
		must(err)
		if !bytes.Equal(got.state, want.state) || !bytes.Equal(got.snapshot, want.snapshot) {
			t.Fatalf("round %d: recovered %v, want %v", round, got, want)
		}
		for range rng.IntN(3) {
			want = record{state: noise(), snapshot: noise()}
			must(s.save(want.state, want.snapshot))
		}
		next := record{s.sequence + 1, noise(), noise()}
		file, data := s.files[next.sequence%2], next.bytes()
		_, err = file.WriteAt(data[:rng.IntN(len(data)+1)], 0)
		must(err)
		stored, err := os.ReadFile(file.Name())
		must(err)
		if bytes.HasPrefix(stored, data) {
			want = next
		}
		must(s.files[0].Close())
		must(s.files[1].Close())
	}
}

func TestDescribe(t *testing.T) {
	type entry struct{ Term int }
	type args struct {
		PrevLogTerm int
		Previous    entry
		LeaderTerm  uint64
		Entries     []entry
	}
	for _, c := range []struct {
		method string
		args   any
		want   observation
	}{
		{"Raft.AppendEntries", &args{1, entry{2}, 3, nil}, observation{kind: heartbeat, term: 3}},
		{"Raft.Append", args{1, entry{2}, 3, []entry{{2}}}, observation{kind: replication, term: 3}},
		{"Raft.RequestVote", &struct{ Header *entry }{&entry{4}}, observation{kind: election, term: 4}},
		{"Raft.RequestPreVote", &entry{4}, observation{kind: election, preVote: true, term: 4}},
		{"Raft.InstallSnapshot", &struct{ Data []byte }{[]byte{1}}, observation{kind: catchUp, term: unknownTerm}},
	} {
		if got := describe(c.method, reflect.ValueOf(c.args)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.method, got, c.want)
		}
	}
}

func TestStatus(t *testing.T) {
	var s status
	for _, step := range []struct {
		name         string
		term         int
		seen         observation
		role, leader string
	}{
		{"start", 0, observation{}, "follower", ""},
		{"campaign", 1, observation{kind: election, term: 1}, "candidate", ""},
		{"request of a rival", 1, observation{from: "n2", kind: election, term: 1}, "candidate", ""},
		{"heartbeat of the winner", 1, observation{from: "n2", kind: heartbeat, term: 1}, "follower", "n2"},
		{"late request for a vote", 1, observation{kind: election, term: 1}, "follower", "n2"},
		{"pre-vote", 1, observation{kind: election, term: 2}, "pre-candidate", ""},
		{"second campaign", 2, observation{kind: election, term: unknownTerm}, "candidate", ""},
		{"heartbeat of an old leader", 2, observation{from: "n2", kind: heartbeat, term: 1}, "candidate", ""},
		{"victory", 2, observation{}, "leader", "n1"},
		{"late heartbeat after stepping down", 2, observation{kind: heartbeat, term: 2}, "follower", ""},
	} {
		s = s.after("n1", step.term, step.role == "leader", step.seen)
		if want := (status{"status", step.role, step.term, step.leader}); s != want {
			t.Fatalf("%s: got %+v, want %+v", step.name, s, want)
		}
	}
}

// fakeRaft accepts every command at index 1, like a leader whose entries are overwritten.
type fakeRaft struct {
	Raft
	started  []any
	snapshot []byte
	installs bool
}

func (r *fakeRaft) Start(command any) (int, int, bool) {
	r.started = append(r.started, command)
	return 1, 1, true
}
func (r *fakeRaft) Snapshot(_ int, snapshot []byte)           { r.snapshot = snapshot }
func (r *fakeRaft) CondInstallSnapshot(int, int, []byte) bool { return r.installs }
func (r *fakeRaft) Double(n int, reply *int)                  { *reply = 2 * n }

func TestService(t *testing.T) {
	var raft fakeRaft
	var answers []any
	send := func(_, _ string, body any) { answers = append(answers, body) }
	deposed, leader := newService(&raft, send, 0), newService(&raft, send, 2)
	deposed.submit("c2", request{Type: "write", MsgID: 1, Value: []byte("1")})
	leader.submit("c2", request{Type: "write", MsgID: 2, Value: []byte("2")})
	leader.submit("c2", request{Type: "read", MsgID: 3})
	write := ApplyMsg{CommandValid: true, CommandIndex: 1, Command: raft.started[1]}
	noOp := ApplyMsg{CommandValid: true, CommandIndex: 2}
	read := ApplyMsg{CommandValid: true, CommandIndex: 3, Command: raft.started[2]}
	deposed.apply(write)
	for _, m := range []ApplyMsg{write, write, noOp, read} {
		leader.apply(m)
	}
	want := []any{answer{Type: "write_ok", InReplyTo: 2}, answer{Type: "read_ok", InReplyTo: 3, Value: []byte("2")}}
	if !reflect.DeepEqual(answers, want) {
		t.Errorf("the answers are %+v, want %+v", answers, want)
	}
	for _, c := range []struct {
		name     string
		service  *service
		installs bool
		applied  int
	}{{"refused", deposed, false, 1}, {"newer", deposed, true, 2}, {"older", leader, true, 3}} {
		raft.installs = c.installs
		c.service.apply(ApplyMsg{SnapshotValid: true, SnapshotIndex: 2, Snapshot: raft.snapshot})
		if c.service.Applied != c.applied || string(c.service.Values[0]) != "2" {
			t.Errorf("%s snapshot: the state is %+v, want index %d", c.name, c.service.state, c.applied)
		}
	}
}

func TestCallWithLostAndDuplicatedMessages(t *testing.T) {
	for copies, timeout := range []time.Duration{time.Millisecond, time.Hour, time.Hour} {
		n := newNetwork(nil, func(observation) {}, timeout)
		n.peers["end"] = "n2"
		n.send = func(_, _ string, body any) {
			for range copies {
				if m := body.(rpc); m.Method != "" {
					n.handle(&fakeRaft{}, "n1", m)
				} else {
					n.deliverReply(m)
				}
			}
		}
		var reply int
		if ok := n.call("end", "Raft.Double", 21, &reply); ok != (copies > 0) || ok != (reply == 42) {
			t.Errorf("with %d copies of each message, Call returned %t and the reply %d", copies, ok, reply)
		}
	}
}

// Each case runs in a copy of the test program, because it ends the process.
func TestMissingEntriesEndTheNode(t *testing.T) {
	cases := map[string]ApplyMsg{
		"index 2 after index 0":    {CommandValid: true, CommandIndex: 2},
		"data of an earlier index": {SnapshotValid: true, SnapshotIndex: 2, Snapshot: encode("", state{Applied: 1})},
	}
	if m, isCopy := cases[os.Getenv("RAFTLAB_CASE")]; isCopy {
		newService(&fakeRaft{installs: true}, nil, 0).apply(m)
		return
	}
	for want := range cases {
		t.Setenv("RAFTLAB_CASE", want)
		output, err := exec.Command(os.Args[0], "-test.run", t.Name()).CombinedOutput()
		if err == nil || !bytes.Contains(output, []byte(want)) {
			t.Errorf("want a failure with %q, got %v and %q", want, err, output)
		}
	}
}
