package swarm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Schema identifies the format in which cases are saved. [Parse] also reads the earlier versions.
const Schema = "consbench.case/v3"

const (
	schemaV1 = "consbench.case/v1"
	schemaV2 = "consbench.case/v2"
)

// maxCase bounds a saved case, in bytes.
const maxCase = 1 << 20

// JSON writes the case in the form that Parse reads.
func (c *Case) JSON() []byte {
	b, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		panic(err) // a Case holds only values that can be marshalled
	}
	return []byte(strings.NewReplacer(` \u003c-\u003e `, " <-> ", ` -\u003e `, " -> ").Replace(string(b)) + "\n")
}

// Parse reads a saved case. Unknown fields are an error.
func Parse(data []byte) (*Case, error) {
	if len(data) > maxCase {
		return nil, fmt.Errorf("not a saved case: the file has %d bytes, and the limit is %d", len(data), maxCase)
	}
	c := new(Case)
	if err := decode(textfile.Decode(data), c); err != nil {
		return nil, fmt.Errorf("not a saved case: %w", err)
	}
	if c.Schema == schemaV1 || c.Schema == schemaV2 {
		c.migrate()
	}
	if c.Schema != Schema {
		return nil, fmt.Errorf("not a saved case: schema is %q, not %q", c.Schema, Schema)
	}
	return c, c.Validate()
}

// decode reads exactly one JSON value without unknown fields.
func decode(data []byte, into any) error {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(into); err != nil {
		return err
	}
	if _, err := d.Token(); err != io.EOF {
		return fmt.Errorf("unexpected data after the case at byte %d", d.InputOffset())
	}
	return nil
}

// renamed maps the names of faults in versions 1 and 2 to their kinds.
var renamed = map[Kind]Kind{
	"lossy": Loss, "doubling": Duplicate, "shuffled": Reorder, "slow": Delay, "delay": Hold, "drift": Drift, "jump": Jump,
	"slow-disk": DiskSlow, "stalled-disk": DiskStall, "full-disk": DiskFull, "failing-disk": DiskFail,
	"rotten-disk": DiskCorrupt, "lost-log": DiskLose,
}

// migrate converts a case of version 1 or 2 so that it replays as it did.
func (c *Case) migrate() {
	for _, faults := range [][]Fault{c.Faults, c.Lasting} {
		for i := range faults {
			f := &faults[i]
			f.Kind = cmp.Or(renamed[f.Kind], f.Kind)
			if f.Side &= everyone(max(c.Nodes, 0)); f.Kind != Partition || f.Group != "" {
				f.Side = 0 // Only partitions without a group used it.
			}
			// In version 1, a lasting clock fault has an effect only beside an ordinary one.
			if c.Schema == schemaV1 && f.affectsClock() && !slices.ContainsFunc(c.Faults, Fault.affectsClock) {
				f.P, f.Extra = 0, 0
			}
		}
	}
	c.Schema = Schema
}

// faultFields is a Fault that is saved field by field.
type faultFields Fault

// MarshalJSON writes f as an argument of --fault if that describes it completely.
func (f Fault) MarshalJSON() ([]byte, error) {
	text := f.scheduled(0).String()
	if parsed, err := parseFault(text); err == nil && parsed == f {
		return json.Marshal(text)
	}
	return json.Marshal(faultFields(f))
}

// UnmarshalJSON reads an argument of --fault, or an object with the fields of a Fault.
func (f *Fault) UnmarshalJSON(data []byte) (err error) {
	var text string
	if json.Unmarshal(data, &text) != nil {
		return decode(data, (*faultFields)(f))
	}
	*f, err = parseFault(text)
	return err
}

// parseFault is the inverse of [Fault.scheduled].
func parseFault(text string) (Fault, error) {
	all, err := fault.Parse(text)
	if err != nil || len(all) != 1 {
		return Fault{}, cmp.Or(err, fmt.Errorf("%q must be exactly one fault", text))
	}
	s := all[0]
	if s.For == 0 && !s.Verb.Instant() {
		s.For = smr.Time(maxSpan)
	}
	f := Fault{
		At: Time(s.At), Kind: Kind(s.Verb.String()), For: Time(s.For), Extra: Time(s.Amount.Max), P: s.Amount.Probability(),
		OneWay: s.Arrow == fault.OneWay,
	}
	near, far := append(s.Groups, s.Target)[0], s.To
	if f.OneWay && far.Role == fault.All && f.Kind == Cut {
		f.Kind = Isolate
	} else if f.Inbound = f.OneWay && near.Role == fault.Nodes; f.Inbound {
		near, far = far, near
	}
	for node, t := range map[*int]fault.Target{&f.Node: near, &f.Peer: far} {
		for _, id := range t.Nodes {
			if t.Role == fault.Node {
				*node = int(id)
			} else {
				f.Side |= 1 << (id - 1)
			}
		}
	}
	if f.scheduled(0).String() != s.String() {
		return f, fmt.Errorf("a case cannot have the fault %q; docs/experiments/check.md#saved-cases lists the supported forms", text)
	}
	return f, nil
}
