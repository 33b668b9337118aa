package stdio

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strconv"

	"github.com/buger/jsonparser"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/smr"
)

// harness is the name of consbench in src and dest.
const harness = "consbench"

// message is a line that a node has printed. Its slices point into that line.
type message struct {
	src, dest, body []byte
	kind            smr.Kind
}

// parse decodes the envelope of a line. It does not allocate unless it fails.
func parse(line []byte) (m message, err error) {
	if !json.Valid(line) {
		return m, whyInvalid(line)
	}
	err = jsonparser.ObjectEach(line, func(key, value []byte, t jsonparser.ValueType, _ int) error {
		switch {
		case string(key) == "src" && t == jsonparser.String:
			m.src = value
		case string(key) == "dest" && t == jsonparser.String:
			m.dest = value
		case string(key) == "body" && t == jsonparser.Object:
			m.body = value
		case string(key) == "kind" && t != jsonparser.Null:
			m.kind = named(value, smr.Kind(smr.Kinds))
		}
		return nil
	})
	hasSource := max(number('n', m.src), number('c', m.src)) > 0 || string(m.src) == "n0"
	switch {
	case err != nil || m.dest == nil || m.body == nil || !hasSource:
		return m, errors.New("a line that is not an object with a valid src, dest and body")
	case m.kind == smr.Kinds:
		return m, errors.New("a kind other than replication, election, heartbeat or catch-up")
	}
	return m, nil
}

// The errors for a line that is not one JSON value.
var (
	errNotJSON = errors.New("a line that is not JSON (logs belong on stderr)")
	errFraming = errors.New("print each message and its newline in one write, under a lock if there are threads")
)

// whyInvalid describes a line that is not one JSON value.
func whyInvalid(line []byte) error {
	startsObject := func(text []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(text), []byte("{")) }
	decoder := json.NewDecoder(bytes.NewReader(line))
	switch err := decoder.Decode(new(json.RawMessage)); {
	case !startsObject(line):
	case err == nil && startsObject(line[decoder.InputOffset():]):
		return fmt.Errorf("several JSON objects on one line (%w)", errFraming)
	case errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("an incomplete JSON object (turn off indentation, and %w)", errFraming)
	}
	return errNotJSON
}

// named returns the value below end that has the given name, or end if there is none.
func named[T interface {
	~uint8
	fmt.Stringer
}](name []byte, end T) (v T) {
	for v < end && v.String() != string(name) {
		v++
	}
	return v
}

// number returns the number in a name such as n3, or 0 if the name does not have that form.
func number(prefix byte, name []byte) int64 {
	if len(name) < 2 || name[0] != prefix {
		return 0
	}
	n, _ := jsonparser.ParseInt(name[1:])
	return max(n, 0)
}

// nodeName returns the name of a node in messages. Maelstrom counts from n0.
func (c *Cluster) nodeName(id smr.NodeID) []byte {
	if c.Opts.Maelstrom {
		id--
	}
	return appendNumber(nil, "n", uint64(id))
}

// nodeNumber is the inverse of [Cluster.nodeName]. It returns 0 for a name of another form.
func (c *Cluster) nodeNumber(name []byte) int64 {
	n := number('n', name)
	if c.Opts.Maelstrom && (n > 0 || string(name) == "n0") {
		n++
	}
	return n
}

// field returns a field of the body, without the quotes of a string. It returns nil if the field is
// absent or null.
func (m *message) field(name string) []byte {
	value, t, _, _ := jsonparser.Get(m.body, name)
	if t == jsonparser.Null {
		return nil
	}
	return value
}

// integer returns a field of the body, and whether it is a whole number that is not negative.
func (m *message) integer(name string) (uint64, bool) { return gateway.WholeNumber(m.field(name)) }

// text returns a field of the body that is a string, without its escape sequences.
func (m *message) text(name string) []byte {
	if text, err := jsonparser.Unescape(m.field(name), nil); err == nil {
		return text
	}
	return m.field(name)
}

// is reports whether the body has the given type.
func (m *message) is(kind string) bool { return string(m.field("type")) == kind }

// appendNumber appends a prefix, such as `,"key":`, and a number.
func appendNumber(dst []byte, prefix string, n uint64) []byte {
	return strconv.AppendUint(append(dst, prefix...), n, 10)
}

// initBody returns the body of the first message to the current incarnation of n.
func (n *node) initBody() []byte {
	o := &n.cluster.Opts
	core := &o.Replica.Core
	offer := map[string]any{
		"data_dir": n.Dir, "fsync": o.Storage.Disk && !o.Simulated, "simulated": o.Simulated,
		"seed":         rand.NewPCG(core.Seed, uint64(n.ID)<<32|uint64(n.Life)).Uint64() >> 11,
		"election_min": core.ElectionMin, "election_max": core.ElectionMax, "heartbeat": core.Heartbeat,
		"batch": o.Replica.Batch, "pre_vote": core.PreVote, "check_quorum": core.CheckQuorum,
	}
	if n.cluster.Sized != nil {
		offer["value_size"] = o.Clients.Size
	}
	offerProgress(o, offer)
	var names []string
	for _, id := range core.Peers {
		names = append(names, string(n.cluster.nodeName(id)))
	}
	n.offerAddresses(offer)
	fields := map[string]any{"type": "init", "msg_id": gateway.InitID, "node_id": string(n.name), "node_ids": names}
	if !o.Maelstrom {
		fields[harness] = offer
	}
	body, _ := json.Marshal(fields)
	return body
}

// offerAddresses adds the fields of [extension.Transport] and [extension.Proxy] to the offer in init.
func (n *node) offerAddresses(offer map[string]any) {
	c := n.cluster
	if c.Carrier == nil {
		return
	}
	addresses, advertised := map[string]string{}, map[string]string{}
	for i, peer := range c.nodes {
		addresses[string(peer.name)] = c.Ports.Addresses[i]
		advertised[string(peer.name)] = c.Carrier.Advertised(peer.ID)
	}
	offer["addresses"] = addresses
	offer["advertised"] = advertised
	offer["listen"] = c.Ports.Addresses[n.ID-1]
}
