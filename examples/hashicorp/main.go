// Command hashicorp-node is a key-value store on github.com/hashicorp/raft, with the library's own TCP
// transport and log. Only the requests of clients pass through stdin and stdout, as docs/your-system/node-protocol.md defines.
//
//	consbench run --exec bin/hashicorp-node --topology wan5 --rate 200/s
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"time"

	"github.com/hashicorp/raft"
)

// message is one line of input or output.
type message[Body any] struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body Body   `json:"body"`
}

// initRequest is the body of the first message.
type initRequest struct {
	MsgID   uint64   `json:"msg_id"`
	NodeID  string   `json:"node_id"`
	NodeIDs []string `json:"node_ids"`
	Options options  `json:"consbench"`
}

// options are the settings that consbench sends with init.
type options struct {
	Listen      string            `json:"listen"`
	Advertised  map[string]string `json:"advertised"`
	Addresses   map[string]string `json:"addresses"`
	DataDir     string            `json:"data_dir"`
	Fsync       bool              `json:"fsync"`
	ElectionMin time.Duration     `json:"election_min"`
	PreVote     bool              `json:"pre_vote"`
	Batch       int               `json:"batch"`
	ValueSize   int               `json:"value_size"`

	ProgressInterval time.Duration `json:"progress_interval"`
}

// node is one server.
type node struct {
	id    string
	raft  *raft.Raft
	store store
}

func main() {
	direct := flag.Bool("direct", false, "connect to the peers directly instead of through consbench")
	flag.Parse()
	if err := run(*direct); !errors.Is(err, io.EOF) {
		log.Fatal(err)
	}
}

// run starts a node and serves requests until the input ends.
func run(direct bool) error {
	input := json.NewDecoder(os.Stdin)
	var first message[initRequest]
	if err := input.Decode(&first); err != nil {
		return err
	}
	n := &node{id: first.Body.NodeID, store: store{values: map[uint64]value{}}}
	opts, network := first.Body.Options, "proxy"
	if direct {
		network = "transport"
		opts.Listen, opts.Advertised = opts.Addresses[n.id], opts.Addresses
	}
	if opts.Listen == "" {
		return errors.New("init has no address to listen on; this node runs only under consbench, in real time")
	}
	status := &statusReporter{node: n}
	if err := n.start(first.Body.NodeIDs, opts, status); err != nil {
		return fmt.Errorf("cannot start: %v", err)
	}
	extensions := []string{"data_dir", "status", network}
	if opts.ValueSize > 0 {
		extensions = append(extensions, "sized_values")
	}
	if opts.ProgressInterval > 0 {
		extensions = append(extensions, "progress")
	}
	n.send(first.Src, answer{Type: "init_ok", InReplyTo: first.Body.MsgID, Extensions: extensions})
	status.start()
	if opts.ProgressInterval > 0 {
		go n.reportProgress(opts.ProgressInterval)
	}
	for {
		var m message[request]
		if err := input.Decode(&m); err != nil {
			return err
		}
		go func() {
			result := n.serve(m.Body)
			result.InReplyTo = m.Body.MsgID
			n.send(m.Src, result)
		}()
	}
}

// serve replicates a request and waits for its result. Reads go through the log too, because this node
// may have been deposed.
func (n *node) serve(r request) answer {
	entry, err := json.Marshal(r)
	if err != nil {
		return failure(codeMalformed, err.Error())
	}
	future := n.raft.Apply(entry, 0)
	switch err := future.Error(); {
	case errors.Is(err, raft.ErrNotLeader):
		return failure(codeUnavailable, err.Error())
	case err != nil: // The entry may be in the log, and the next leader may commit it.
		return failure(codeIndefinite, err.Error())
	}
	return future.Response().(answer)
}

// send prints a message. It is safe for concurrent use, because each line is a single write to an os.File.
func (n *node) send(dest string, body any) {
	if err := json.NewEncoder(os.Stdout).Encode(message[any]{Src: n.id, Dest: dest, Body: body}); err != nil {
		log.Fatal(err)
	}
}
