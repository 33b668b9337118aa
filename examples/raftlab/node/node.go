// Package node runs a solution of the Raft lab as a key-value store that speaks the protocol of docs/your-system/node-protocol.md.
// It is compiled as a part of the lab's module, so it imports only the standard library.
package node

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"time"
)

// Raft has the methods that every solution needs. Snapshot and CondInstallSnapshot are used if they exist.
type Raft interface {
	Start(command any) (index, term int, isLeader bool)
	GetState() (term int, isLeader bool)
}

// ApplyMsg is a committed command or a snapshot that a solution delivers.
type ApplyMsg struct {
	CommandValid, SnapshotValid               bool
	Command                                   any
	Snapshot                                  []byte
	CommandIndex, SnapshotIndex, SnapshotTerm int
}

// Lab gives access to the types whose packages differ between the years.
type Lab struct {
	Persister      any
	ReadSaved      func() (state, snapshot []byte) // reads both from the persister atomically
	AddPeer        func() any                      // returns the *labrpc.ClientEnd of the next node
	Make           func(me int) Raft
	ForEachApplied func(apply func(ApplyMsg)) // receives from applyCh until it is closed
}

// message is one line of input or output.
type message[Body any] struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Kind string `json:"kind,omitempty"`
	Body Body   `json:"body"`
}

// initRequest is the body of the first message.
type initRequest struct {
	MsgID   uint64   `json:"msg_id"`
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Options struct {
		DataDir   string `json:"data_dir"`
		Fsync     bool   `json:"fsync"`
		ValueSize int    `json:"value_size"`
	} `json:"consbench"`
}

// A sender prints a message from this node. It is safe for concurrent use.
type sender func(dest, kind string, body any)

// The lab's RPC client and persister call these functions. [Run] sets them before it starts the solution.
var (
	Call  func(end any, method string, args, reply any) bool
	Saved = func() {}
)

// stdout carries only the protocol.
var stdout = *os.Stdout

// Whatever the solution prints goes to stderr. Overwriting the file also redirects loggers that already point to it.
func init() { *os.Stdout = *os.Stderr }

// Run serves requests until the input ends.
func Run(lab Lab) {
	flags := flag.NewFlagSet(os.Args[0], flag.ExitOnError)
	snapshotEvery := flags.Int("snapshot-every", 100, "call Snapshot after this many entries; 0 means never")
	timeout := flags.Duration("rpc-timeout", time.Second, "how long Call waits for a reply before it returns false")
	persists := flags.Bool("persist", true, "store the persister's contents, so that the node can be restarted")
	check("read the flags", flags.Parse(os.Args[1:]))
	switch {
	case flags.NArg() > 0:
		fail("unexpected argument %q; --help lists the flags", flags.Arg(0))
	case *snapshotEvery < 0:
		fail("--snapshot-every must be 0 or more")
	case *timeout <= 0:
		fail("--rpc-timeout must be positive, such as 1s")
	}

	input := json.NewDecoder(os.Stdin)
	var first message[initRequest]
	if err := input.Decode(&first); err != nil || first.Body.Options.DataDir == "" {
		fail("expected init from consbench; use consbench run --exec %s, without --maelstrom", os.Args[0])
	}
	id, ids, options := first.Body.NodeID, first.Body.NodeIDs, first.Body.Options
	send := func(dest, kind string, body any) { // Each line is a single write to an os.File.
		check("print a message", json.NewEncoder(&stdout).Encode(message[any]{id, dest, kind, body}))
	}
	extensions := []string{"status"}
	if *persists {
		extensions = append(extensions, "data_dir")
		Saved = persist(lab, options.DataDir, options.Fsync, send)
	}
	if options.ValueSize > 0 {
		extensions = append(extensions, "sized_values")
	}
	send(first.Src, "", answer{Type: "init_ok", InReplyTo: first.Body.MsgID, Extensions: extensions})

	status := newStatusReporter(id, send)
	network := newNetwork(send, status.observe, *timeout)
	for _, peer := range ids {
		network.peers[lab.AddPeer()] = peer
	}
	Call = network.call
	_, snapshot := lab.ReadSaved()
	raft := lab.Make(slices.Index(ids, id))
	service := newService(raft, send, *snapshotEvery)
	service.restore(snapshot)
	go lab.ForEachApplied(service.apply)
	go status.follow(raft)

	for {
		var m message[struct {
			request
			rpc
		}]
		err := input.Decode(&m)
		if errors.Is(err, io.EOF) {
			return
		}
		check("read a message", err)
		switch {
		case !slices.Contains(ids, m.Src):
			go service.submit(m.Src, m.Body.request)
		case m.Body.Method != "":
			go network.handle(raft, m.Src, m.Body.rpc)
		default:
			network.deliverReply(m.Body.rpc)
		}
	}
}

// fail ends the node. It avoids package log, whose output many solutions discard.
func fail(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "raftlab: "+format+"\n", args...)
	os.Exit(1)
}

// check ends the node if an action has failed.
func check(action string, err error) {
	if err != nil {
		fail("cannot %s: %v", action, err)
	}
}
