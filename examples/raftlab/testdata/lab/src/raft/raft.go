// Package raft puts etcd's Raft library behind the interface of the lab of 2023 and 2024, to test the adapter. It is not
// a solution of the lab. The tests derive the layouts of the other years from it.
package raft

import (
	"fmt"
	"math"
	"sync"
	"time"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"6.5840/labrpc"
)

// Many solutions print to stdout, which must not disturb the node protocol.
func init() { fmt.Println("starting") }

// Raft is one server. The library numbers servers from 1.
type Raft struct {
	mu        sync.Mutex
	node      *etcd.RawNode
	log       *etcd.MemoryStorage
	members   pb.ConfState
	peers     []*labrpc.ClientEnd
	persister *Persister
	committed chan ApplyMsg // larger than any test needs, so that the lock is not held while applyCh blocks
}

// Reply holds the library's responses to a message.
type Reply struct{ Messages []pb.Message }

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	r := &Raft{log: etcd.NewMemoryStorage(), peers: peers, persister: persister, committed: make(chan ApplyMsg, 1<<14)}
	for i := range peers {
		r.members.Voters = append(r.members.Voters, uint64(i+1))
	}
	r.load()
	r.node = must(etcd.NewRawNode(&etcd.Config{
		ID: uint64(me + 1), ElectionTick: 30, HeartbeatTick: 5, Storage: fixedMembers{r.log, r.members},
		MaxSizePerMsg: 1 << 20, MaxInflightMsgs: 256, DisableProposalForwarding: true,
	}))
	go func() {
		for m := range r.committed {
			applyCh <- m
		}
	}()
	go func() {
		for range time.Tick(10 * time.Millisecond) {
			r.step(r.node.Tick)
		}
	}()
	return r
}

func (r *Raft) GetState() (int, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	status := r.node.BasicStatus()
	return int(status.Term), status.RaftState == etcd.StateLeader
}

func (r *Raft) Start(command interface{}) (index, term int, isLeader bool) {
	r.step(func() {
		index, term = int(must(r.log.LastIndex()))+1, int(r.node.BasicStatus().Term)
		isLeader = r.node.Propose([]byte(command.(string))) == nil
	})
	return index, term, isLeader
}

func (r *Raft) Snapshot(index int, snapshot []byte) {
	r.step(func() {
		if _, err := r.log.CreateSnapshot(uint64(index), &r.members, snapshot); err == nil {
			check(r.log.Compact(uint64(index)))
			r.save()
		}
	})
}

func (r *Raft) RequestVote(m *pb.Message, reply *Reply)     { reply.Messages = r.receive(*m) }
func (r *Raft) AppendEntries(m *pb.Message, reply *Reply)   { reply.Messages = r.receive(*m) }
func (r *Raft) InstallSnapshot(m *pb.Message, reply *Reply) { reply.Messages = r.receive(*m) }

var methods = map[pb.MessageType]string{
	pb.MsgVote: "Raft.RequestVote", pb.MsgSnap: "Raft.InstallSnapshot",
	pb.MsgApp: "Raft.AppendEntries", pb.MsgHeartbeat: "Raft.AppendEntries",
}

func (r *Raft) receive(m pb.Message) []pb.Message {
	return r.step(func() { check(r.node.Step(m)) })
}

func (r *Raft) call(m pb.Message) {
	var reply Reply
	if !r.peers[m.To-1].Call(methods[m.Type], &m, &reply) && m.Type == pb.MsgSnap {
		r.step(func() { r.node.ReportSnapshot(m.To, etcd.SnapshotFailure) })
	}
	for _, response := range reply.Messages {
		r.receive(response)
	}
}

// step runs an action on the library, handles its output, and returns the responses among its messages.
func (r *Raft) step(action func()) (responses []pb.Message) {
	r.mu.Lock()
	defer r.mu.Unlock()
	action()
	for r.node.HasReady() {
		ready := r.node.Ready()
		r.store(ready.HardState, ready.Snapshot, ready.Entries)
		if ready.MustSync || !etcd.IsEmptySnap(ready.Snapshot) {
			r.save()
		}
		if s := ready.Snapshot; !etcd.IsEmptySnap(s) {
			index, term := int(s.Metadata.Index), int(s.Metadata.Term)
			r.committed <- ApplyMsg{SnapshotValid: true, Snapshot: s.Data, SnapshotIndex: index, SnapshotTerm: term}
		}
		for _, entry := range ready.CommittedEntries {
			r.committed <- ApplyMsg{CommandValid: true, Command: string(entry.Data), CommandIndex: int(entry.Index)}
		}
		for _, m := range ready.Messages {
			if methods[m.Type] == "" {
				responses = append(responses, m)
			} else {
				go r.call(m)
			}
		}
		r.node.Advance(ready)
	}
	return responses
}

func (r *Raft) store(hard pb.HardState, snapshot pb.Snapshot, entries []pb.Entry) {
	if !etcd.IsEmptyHardState(hard) {
		check(r.log.SetHardState(hard))
	}
	if !etcd.IsEmptySnap(snapshot) {
		check(r.log.ApplySnapshot(snapshot))
	}
	check(r.log.Append(entries))
}

// save encodes the state as a message, which has a field for each of its parts.
func (r *Raft) save() {
	hard, _, err := r.log.InitialState()
	check(err)
	snapshot := must(r.log.Snapshot())
	state := pb.Message{Term: hard.Term, Vote: hard.Vote, Commit: hard.Commit}
	state.Snapshot = &pb.Snapshot{Metadata: snapshot.Metadata}
	if first, last := must(r.log.FirstIndex()), must(r.log.LastIndex()); first <= last {
		state.Entries = must(r.log.Entries(first, last+1, math.MaxUint64))
	}
	r.persister.Save(must(state.Marshal()), snapshot.Data)
}

func (r *Raft) load() {
	state := pb.Message{Snapshot: &pb.Snapshot{Data: r.persister.ReadSnapshot()}}
	check(state.Unmarshal(r.persister.ReadRaftState()))
	r.store(pb.HardState{Term: state.Term, Vote: state.Vote, Commit: state.Commit}, *state.Snapshot, state.Entries)
}

// fixedMembers gives the library its members without any log entry.
type fixedMembers struct {
	*etcd.MemoryStorage
	members pb.ConfState
}

func (s fixedMembers) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, _, err := s.MemoryStorage.InitialState()
	return hard, s.members, err
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}
