package described

import (
	"maps"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/httpclient"
	"github.com/consbench/consbench/bench/internal/described/protocol/mysqlclient"
	"github.com/consbench/consbench/bench/internal/described/protocol/postgresclient"
	"github.com/consbench/consbench/bench/internal/described/protocol/redisclient"
	"github.com/consbench/consbench/bench/support/lists"
)

// protocols is the table of the client protocols. The keys of a description, its schema and the advice follow
// from it.
var protocols = []*protocol.Protocol{
	httpclient.Protocol,
	redisclient.Protocol,
	postgresclient.Protocol,
	mysqlclient.Protocol,
}

// shell stands in for the protocol of a request that runs a command.
var shell = &protocol.Protocol{Key: "command"}

// keysOf returns the keys that define a request of a protocol, beginning with the protocol's own.
func keysOf(p *protocol.Protocol) []string {
	further := slices.DeleteFunc(slices.Sorted(maps.Keys(p.Schema)), func(key string) bool { return key == p.Key })
	return append([]string{p.Key}, further...)
}

// protocolKeys returns the keys that define the requests of any protocol.
func protocolKeys() []string { return lists.FlatMap(protocols, keysOf) }

// withLoginSection returns the protocols whose login is in a section that is named after them.
func withLoginSection() []*protocol.Protocol {
	return lists.Filter(protocols, func(p *protocol.Protocol) bool { return p.HasLogin && !p.IsSQL })
}

func keyOf(p *protocol.Protocol) string { return p.Key }

// requestValue is a [protocol.Value] of a request that is being decoded.
type requestValue struct {
	d        *decoder
	r        *request
	node     *yaml.Node
	path     string
	operands []string // those that may occur
}

func (v requestValue) at(n *yaml.Node, path string) requestValue {
	v.node, v.path = n, path
	return v
}

func (v requestValue) Text() string  { return v.d.scalar(v.node, v.path) }
func (v requestValue) Fixed() string { return v.d.fixed(v.node, v.path, protocol.Verbatim) }

func (v requestValue) Items() (items []protocol.Value) {
	if v.node.Kind != yaml.SequenceNode {
		return nil
	}
	items = []protocol.Value{}
	v.d.items(v.node, v.path, func(n *yaml.Node, path string) { items = append(items, v.at(n, path)) })
	return items
}

func (v requestValue) Fields(read func(string, protocol.Value)) {
	v.d.Fields(v.node, v.path, nil, func(name string, n *yaml.Node, path string) { read(name, v.at(n, path)) })
}

func (v requestValue) Expand(text string, escape protocol.Escape) protocol.Template {
	t := v.d.expand(v.node, v.path, text, escape, v.operands)
	for _, p := range t.Parts {
		v.r.operands = append(v.r.operands, operandNames[p.Operand])
	}
	return t
}

func (v requestValue) Reject(format string, args ...any) { v.d.At(v.node, v.path, format, args...) }

func (v requestValue) RejectOperand(operand int, why string) {
	v.d.misplaced(v.node, v.path, "{"+operandNames[operand]+"}", why)
}
