package gateway

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"

	"github.com/buger/jsonparser"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// ErrNoSizedValues is the error of a run whose values are not integers, if its nodes support only those.
var ErrNoSizedValues = fmt.Errorf("--size: a node does not declare the extension %q (see docs/your-system/node-protocol.md), "+
	"so its values are integers; use --size 8B", extension.SizedValues)

// Values is the state of the extension [extension.SizedValues]. A value is a string that consists of the msg_id of its write
// and letters. Those depend on the msg_id and on the length, so a read can be verified without a record of the write.
type Values struct {
	letters           []byte
	smallest, largest int
	lengths           []int  // by key: the length of the value in requests.values
	expected          []byte // a buffer

	verified, wrong uint64
	firstWrong      string
	firstWrongAt    smr.Time
}

// letterOffsets is the number of places at which the letters of a value can begin. It is prime.
const letterOffsets = 1_048_583

// newSizedValues returns nil if the values are integers.
func newSizedValues(o *options.Options) *Values {
	if o.SmallestValue == 0 {
		return nil
	}
	const alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	rng := rand.New(rand.NewPCG(o.Clients.Seed, 0))
	letters := make([]byte, letterOffsets+o.Clients.Size)
	for i := range letters {
		letters[i] = alphabet[rng.IntN(len(alphabet))]
	}
	return &Values{letters: letters, smallest: o.SmallestValue, largest: o.Clients.Size, lengths: make([]int, o.Clients.Keys+1)}
}

// Allowance returns the further bytes that a node may print in one simulated step, because it passes the values of all
// open requests to its peers. s is nil if the values are integers.
func (s *Values) Allowance() int {
	const values, most = 4096, 256 << 20
	if s == nil {
		return 0
	}
	return values * min(s.largest, most/values)
}

// AppendText appends the value of a write, without quotes. It exceeds size only if id has more digits.
func (s *Values) AppendText(dst []byte, id uint64, size int) []byte {
	end := len(dst) + size
	dst = strconv.AppendUint(dst, id, 10)
	hash := id * 0x9e3779b97f4a7c15 >> 32
	offset := (hash + uint64(size)) % letterOffsets
	return append(dst, s.letters[offset:][:max(end-len(dst), 0)]...)
}

// parse returns the write that a value names, and whether the value has exactly the bytes of such a write.
func (s *Values) parse(text []byte) (id uint64, intact bool) {
	const mostDigits = 16 // of a msg_id
	digits := 0
	for ; digits < min(len(text), mostDigits) && text[digits] >= '0' && text[digits] <= '9'; digits++ {
		id = 10*id + uint64(text[digits]-'0')
	}
	size := min(max(len(text), s.smallest), s.largest)
	s.expected = s.AppendText(s.expected[:0], id, size)
	return id, id != 0 && bytes.Equal(text, s.expected)
}

// valueSizes returns the size of the value that r writes, and of the last one that its key was seen to have. The
// gateway's own writes have the smallest size of the run.
func (c *Gateway) valueSizes(r *Request) (written, seen int) {
	if c.Sized == nil {
		return 0, 0
	}
	seen = c.Sized.smallest
	if c.isClientKey(r.Key) {
		seen = c.Sized.lengths[r.Key]
	}
	if !r.IsFromClient() { // The gateway's own writes should add little load.
		return c.Sized.smallest, seen
	}
	return c.Opts.Clients.SizeOf(r.ticket.id), seen
}

// readValue stores the value that a read has returned in r. Its error describes the value.
func (n *Node) readValue(now smr.Time, r *Request, text []byte) error {
	s := n.cluster.Sized
	if text == nil { // The key is absent.
		return nil
	}
	var ok bool
	if s == nil {
		if r.Found, ok = WholeNumber(text); !ok {
			return errors.New("a value that is not a number that consbench could have written")
		}
		return nil
	}
	r.Found, ok = s.parse(text)
	r.Size, r.damaged = len(text), !ok
	s.verified++
	if ok {
		return nil
	}
	if s.wrong == 0 {
		const shown = 24
		s.firstWrongAt = now
		masked := n.cluster.Opts.Description.Redact(string(text))
		s.firstWrong = fmt.Sprintf("%v returned %d bytes for key %d, which begin with %q",
			n.ID, len(text), r.Key, masked[:min(len(masked), shown)])
	}
	s.wrong++
	return nil
}

// ReportValues adds the check of the values to o, unless they are integers.
func (c *Gateway) ReportValues(o *cluster.Outcome) {
	const name = "values intact"
	s := c.Sized
	if s == nil {
		return
	}
	if s.verified == 0 {
		o.Skip(name, "no read returned a value")
		return
	}
	detail := fmt.Sprintf("in the whole run, %s reads returned exactly the bytes of their version", workload.Count(s.verified))
	if s.wrong > 0 {
		detail = fmt.Sprintf("%s of %s reads returned bytes that no client wrote; first, %s",
			workload.Count(s.wrong), workload.Count(s.verified), s.firstWrong)
		o.ViolatedAt[name] = s.firstWrongAt
	}
	o.Checks = append(o.Checks, result.Check{Name: name, OK: s.wrong == 0, Detail: detail})
}

// WholeNumber parses a number that is not negative. Some languages print all numbers in floating point.
func WholeNumber(field []byte) (uint64, bool) {
	if n, err := jsonparser.ParseInt(field); err == nil || field == nil {
		return uint64(n), err == nil && n >= 0
	}
	x, err := jsonparser.ParseFloat(field)
	return uint64(x), err == nil && x >= 0 && x < 1<<53 && x == math.Trunc(x)
}
