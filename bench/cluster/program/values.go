package program

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// ErrNoSizedValues is the error of a run whose values are not integers, if its nodes support only those.
var ErrNoSizedValues = fmt.Errorf("--size: a node does not declare the extension %q (see docs/your-system/node-protocol.md), "+
	"so its values are integers; use --size 8B", SizedValues)

// sizedValues is the state of the extension [SizedValues]. A value is a string that consists of the msg_id of its write
// and letters. Those depend on the msg_id and on the length, so a read can be verified without a record of the write.
type sizedValues struct {
	letters           []byte
	smallest, largest int
	lengths           []int  // by key: the length of the value in gateway.values
	expected          []byte // a buffer

	verified, wrong uint64
	firstWrong      string
	firstWrongAt    smr.Time
}

// letterOffsets is the number of places at which the letters of a value can begin. It is prime.
const letterOffsets = 1_048_583

// newSizedValues returns nil if the values are integers.
func newSizedValues(o *Options) *sizedValues {
	if o.SmallestValue == 0 {
		return nil
	}
	const alphabet = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
	rng := rand.New(rand.NewPCG(o.Clients.Seed, 0))
	letters := make([]byte, letterOffsets+o.Clients.Size)
	for i := range letters {
		letters[i] = alphabet[rng.IntN(len(alphabet))]
	}
	return &sizedValues{letters: letters, smallest: o.SmallestValue, largest: o.Clients.Size, lengths: make([]int, o.Clients.Keys+1)}
}

// allowance returns the further bytes that a node may print in one simulated step, because it passes the values of all
// open requests to its peers. s is nil if the values are integers.
func (s *sizedValues) allowance() int {
	const values, most = 4096, 256 << 20
	if s == nil {
		return 0
	}
	return values * min(s.largest, most/values)
}

// appendText appends the value of a write, without quotes. It exceeds size only if id has more digits.
func (s *sizedValues) appendText(dst []byte, id uint64, size int) []byte {
	end := len(dst) + size
	dst = strconv.AppendUint(dst, id, 10)
	hash := id * 0x9e3779b97f4a7c15 >> 32
	offset := (hash + uint64(size)) % letterOffsets
	return append(dst, s.letters[offset:][:max(end-len(dst), 0)]...)
}

// parse returns the write that a value names, and whether the value has exactly the bytes of such a write.
func (s *sizedValues) parse(text []byte) (id uint64, intact bool) {
	const mostDigits = 16 // of a msg_id
	digits := 0
	for ; digits < min(len(text), mostDigits) && text[digits] >= '0' && text[digits] <= '9'; digits++ {
		id = 10*id + uint64(text[digits]-'0')
	}
	size := min(max(len(text), s.smallest), s.largest)
	s.expected = s.appendText(s.expected[:0], id, size)
	return id, id != 0 && bytes.Equal(text, s.expected)
}

// appendValue appends a prefix, such as `,"to":`, and the value of a write. s is nil if the values are integers.
func (s *sizedValues) appendValue(dst []byte, prefix string, id uint64, size int) []byte {
	if s == nil {
		return appendNumber(dst, prefix, id)
	}
	dst = append(append(dst, prefix...), '"')
	return append(s.appendText(dst, id, size), '"')
}

// valueSizes returns the size of the value that r writes, and of the last one that its key was seen to have.
func (c *Cluster) valueSizes(r *request) (written, seen int) {
	if c.sized == nil {
		return 0, 0
	}
	seen = c.sized.smallest
	if !c.isMarker(r.Key) {
		seen = c.sized.lengths[r.Key]
	}
	if r.ticket == (ticket{}) { // The gateway's own writes should add little load.
		return c.sized.smallest, seen
	}
	return c.opts.Clients.SizeOf(r.ticket.id), seen
}

// readValue stores the value that a read has returned in r. Its error describes the value.
func (n *node) readValue(now smr.Time, r *request, text []byte) error {
	s := n.cluster.sized
	if text == nil { // The key is absent.
		return nil
	}
	var ok bool
	if s == nil {
		if r.Found, ok = wholeNumber(text); !ok {
			return errors.New("a value that is not a number that consbench could have written")
		}
		return nil
	}
	r.Found, ok = s.parse(text)
	r.size, r.damaged = len(text), !ok
	s.verified++
	if ok {
		return nil
	}
	if s.wrong == 0 {
		const shown = 24
		s.firstWrongAt = now
		s.firstWrong = fmt.Sprintf("%v returned %d bytes for key %d, which begin with %q",
			n.id, len(text), r.Key, text[:min(len(text), shown)])
	}
	s.wrong++
	return nil
}

// reportValues adds the check of the values to o, unless they are integers.
func (c *Cluster) reportValues(o *cluster.Outcome) {
	const name = "values intact"
	s := c.sized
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
