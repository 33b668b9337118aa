package node

import (
	"bytes"
	"encoding/gob"
	"math/rand/v2"
	"reflect"
	"runtime/debug"
	"strings"
	"sync"
	"time"
)

// rpc is the body of a message between nodes.
type rpc struct {
	Call   uint64 `json:"call"`             // random, so that a reply cannot match another call after a restart
	Method string `json:"method,omitempty"` // such as Raft.RequestVote; empty in a reply
	Data   []byte `json:"data"`             // encoded with gob, as in the lab
}

// network carries the RPCs of the solution.
type network struct {
	send    sender
	observe func(observation)
	timeout time.Duration
	peers   map[any]string // the node of each *labrpc.ClientEnd
	waiting sync.Map       // the chan []byte of each open call
}

func newNetwork(send sender, observe func(observation), timeout time.Duration) *network {
	return &network{send: send, observe: observe, timeout: timeout, peers: map[any]string{}}
}

// call sends an RPC, and reports whether its reply arrived in time.
func (n *network) call(end any, method string, args, reply any) bool {
	peer, ok := n.peers[end]
	if !ok {
		fail("%s was called on a copy of a ClientEnd; use the pointers that Make received", method)
	}
	id := rand.Uint64()
	replies := make(chan []byte, 1)
	n.waiting.Store(id, replies)
	defer n.waiting.Delete(id)
	seen := describe(method, reflect.ValueOf(args))
	n.observe(seen)
	n.send(peer, seen.kind, rpc{Call: id, Method: method, Data: encode("the arguments of "+method, args)})
	timer := time.NewTimer(n.timeout)
	defer timer.Stop()
	select {
	case data := <-replies:
		decode("the reply of "+method, data, reply)
		return true
	case <-timer.C:
		return false
	}
}

// deliverReply ends a call. It drops late and duplicated replies.
func (n *network) deliverReply(reply rpc) {
	if replies, ok := n.waiting.LoadAndDelete(reply.Call); ok {
		replies.(chan []byte) <- reply.Data
	}
}

// handle runs the solution's handler of an RPC, and sends the reply.
func (n *network) handle(raft Raft, from string, call rpc) {
	name := call.Method[strings.LastIndex(call.Method, ".")+1:]
	handler := reflect.ValueOf(raft).MethodByName(name)
	if !handler.IsValid() || handler.Type().NumIn() != 2 || handler.Type().In(1).Kind() != reflect.Pointer {
		fail("%s called %s, but %T has no exported method %s(args, *reply)", from, call.Method, raft, name)
	}
	args := reflect.New(handler.Type().In(0))
	reply := reflect.New(handler.Type().In(1).Elem())
	decode("the arguments of "+call.Method, call.Data, args.Interface())
	seen := describe(call.Method, args.Elem())
	seen.from = from
	defer func() { // Reports quote only the end of stderr, so the reason must follow the stack.
		if reason := recover(); reason != nil {
			debug.PrintStack()
			fail("%s panicked: %v", call.Method, reason)
		}
	}()
	handler.Call([]reflect.Value{args.Elem(), reply})
	n.observe(seen)
	n.send(from, seen.kind, rpc{Call: call.Call, Data: encode("the reply of "+call.Method, reply.Interface())})
}

func encode(what string, value any) []byte {
	var data bytes.Buffer
	check("encode "+what, gob.NewEncoder(&data).Encode(value))
	return data.Bytes()
}

func decode(what string, data []byte, value any) {
	check("decode "+what, gob.NewDecoder(bytes.NewReader(data)).Decode(value))
}
