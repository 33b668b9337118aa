package measure

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/binary"
	"math"
	"sync"
)

// The first words of HdrHistogram's V2 encoding and of its compressed form.
const (
	encodingCookie   = 0x1c849313
	compressedCookie = 0x1c849314
)

// compressors are reused, because each takes 1 MiB and a result has dozens of histograms.
var compressors = sync.Pool{New: func() any {
	w, _ := zlib.NewWriterLevel(nil, zlib.BestCompression) // The level is valid.
	return w
}}

// Encode returns HdrHistogram's V2 compressed encoding in base64.
func (h *Histogram) Encode() string {
	counts := h.counts().encode()
	plain := binary.BigEndian.AppendUint32(nil, encodingCookie)
	plain = binary.BigEndian.AppendUint32(plain, uint32(len(counts)))
	plain = binary.BigEndian.AppendUint32(plain, 0) // the offset of the indexes
	plain = binary.BigEndian.AppendUint32(plain, digits)
	plain = binary.BigEndian.AppendUint64(plain, 1) // the lowest value
	plain = binary.BigEndian.AppendUint64(plain, uint64(Highest))
	plain = binary.BigEndian.AppendUint64(plain, math.Float64bits(1)) // the factor from integers to values
	compressed := compress(append(plain, counts...))

	encoded := binary.BigEndian.AppendUint32(nil, compressedCookie)
	encoded = binary.BigEndian.AppendUint32(encoded, uint32(len(compressed)))
	return base64.StdEncoding.EncodeToString(append(encoded, compressed...))
}

// encode returns the counts up to the last bucket in use. A negative number stands for that many empty buckets.
// HdrHistogram's variable-length integers equal those of package binary for counts below 2^55.
func (b *buckets) encode() (counts []byte) {
	var next uint64
	for i, n := range b.all() {
		switch empty := int64(i - next); {
		case empty == 1:
			counts = binary.AppendVarint(counts, 0)
		case empty > 1:
			counts = binary.AppendVarint(counts, -empty)
		}
		counts = binary.AppendVarint(counts, n)
		next = i + 1
	}
	if counts == nil { // The first bucket is always encoded.
		return binary.AppendVarint(nil, 0)
	}
	return counts
}

func compress(data []byte) []byte {
	var out bytes.Buffer
	w := compressors.Get().(*zlib.Writer)
	defer compressors.Put(w)
	w.Reset(&out)
	_, _ = w.Write(data) // Writing to a buffer cannot fail.
	_ = w.Close()
	return out.Bytes()
}
