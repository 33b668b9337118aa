package described

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// readMany is the key of the request that reads several keys of a running cluster, and keyList is its operand.
	readMany, keyList = "read-many", "key.list"

	// A batch has at most this many keys and bytes. A transaction of etcd may have 128 operations.
	maxBatchKeys, maxBatchBytes = 100, 1 << 20
)

// batchRead is the request read-many.
type batchRead struct {
	*request
	item protocol.Template // stands for one key in its operand
}

// decodeBatchRead reads the request read-many. n is nil if it is missing.
func (d *decoder) decodeBatchRead(n *yaml.Node) {
	if n == nil {
		return
	}
	r := d.request(n, readMany, readMany, []string{keyList})
	if d.Err() != nil {
		return
	}
	if r.finds["each"] == nil || r.finds["entry-key"] == nil || r.finds["entry-value"] == nil {
		d.At(n, readMany, "needs the keys each, entry-key and entry-value, which select the entries of the reply and their parts")
	}
	const path = readMany + ".item"
	item := d.fields(n, readMany, requestKeysOf(readMany))["item"]
	text := cmp.Or(strings.TrimSpace(d.scalar(item, path)), "{key}")
	d.server.batch = &batchRead{r, d.expand(item, path, text, protocol.Verbatim, operandNames[:1])}
	d.ReadsMany = true
}

// BatchSize returns how many keys one request may read, if no value has more than the given number of bytes.
func (d *Description) BatchSize(valueSize int) int {
	if !d.ReadsMany {
		return 1
	}
	return max(1, min(maxBatchKeys, maxBatchBytes/max(valueSize, 1)))
}

// Batch returns the operands of a read of several keys. The description must have [Description.ReadsMany].
func (s *Server) Batch(keys []uint32) Operands {
	item := func(key uint32) string { return s.batch.item.Fill(Operands{Key: fmt.Sprint(key)}) }
	return Operands{KeyList: strings.Join(lists.Map(slices.Sorted(slices.Values(keys)), item), ",")}
}

// keyNumber matches the end of a server's key, which may have a prefix.
var keyNumber = regexp.MustCompile(`\d+$`)

// Entries returns the values in [Answer.Value] of such a read, by their keys.
func (s *Server) Entries(body []byte) map[uint32][]byte {
	b, values := s.batch, map[uint32][]byte{}
	for _, text := range b.finds["each"].each(&protocol.Reply{Body: body}) {
		entry := &protocol.Reply{Body: text}
		key, _ := b.finds["entry-key"].find(entry)
		value, hasValue := b.finds["entry-value"].find(entry)
		if number, err := strconv.ParseUint(string(keyNumber.Find(b.decoded(key))), 10, 32); hasValue && err == nil {
			values[uint32(number)] = b.decoded(value)
		}
	}
	return values
}

// readBatch shows that read-many returns the key of the last write, and not one without a value.
func (t *trial) readBatch(ctx context.Context) error {
	const absent = firstTrialKey
	written := absent + uint32(t.writes)
	s, a, err := t.askLeader(ctx, command.Read, t.leader.Batch([]uint32{absent, written}))
	if err != nil {
		return err
	}
	values := s.Entries(a.Value)
	if _, hasAbsent := values[absent]; hasAbsent || string(values[written]) != t.written.Value {
		return s.failure(&a, "did not return exactly the keys that have a value; correct the request or its selectors")
	}
	return nil
}
