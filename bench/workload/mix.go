package workload

import "slices"

// KeyDistribution says how often each key is used.
type KeyDistribution string

// The key distributions. They follow the Yahoo! Cloud Serving Benchmark (YCSB).
const (
	Uniform KeyDistribution = "uniform" // all keys are equally likely
	Zipfian KeyDistribution = "zipfian" // a few keys, scattered over the key space, are hot
	Latest  KeyDistribution = "latest"  // the most recently inserted keys are hot
)

// KeyDistributions returns all key distributions.
func KeyDistributions() []KeyDistribution { return []KeyDistribution{Uniform, Zipfian, Latest} }

// WriteKind says how a key-value workload writes.
type WriteKind uint8

// The kinds of writes.
const (
	Update          WriteKind = iota // overwrite a key that is drawn from the key distribution
	Insert                           // write the next key in sequence, replacing the oldest record
	ReadModifyWrite                  // read a key and then update it, in two separate requests
)

// Mix describes the operations of a key-value workload. The zero Mix means that the workload is
// not a key-value workload.
type Mix struct {
	Reads  float64 // the share of operations that only read, from 0 to 1
	Writes WriteKind
	Keys   KeyDistribution

	// With HasSkew, the ranks of [Zipfian] and [Latest] follow an exact Zipfian distribution over the keys, whose
	// exponent is Skew. Otherwise they come from the generators of YCSB.
	HasSkew bool
	Skew    float64
}

// IsZero reports whether m is the zero Mix.
func (m Mix) IsZero() bool { return m.Keys == "" }

// HasReads reports whether the workload sends any reads.
func (m Mix) HasReads() bool { return m.Reads > 0 || m.Writes == ReadModifyWrite }

// ReadShare returns the share of reads among all requests. It exceeds Reads if writes read first.
func (m Mix) ReadShare() float64 {
	if m.Writes == ReadModifyWrite {
		return 1 / (2 - m.Reads)
	}
	return m.Reads
}

// HasWrites reports whether the workload sends any writes.
func (m Mix) HasWrites() bool { return m.Reads < 1 }

type namedMix struct {
	name string
	Mix
}

// mixes lists the core workloads of YCSB, except for workload E, which needs range scans.
var mixes = []namedMix{
	{"ycsb-a", Mix{Reads: 0.5, Writes: Update, Keys: Zipfian}},
	{"ycsb-b", Mix{Reads: 0.95, Writes: Update, Keys: Zipfian}},
	{"ycsb-c", Mix{Reads: 1, Writes: Update, Keys: Zipfian}},
	{"ycsb-d", Mix{Reads: 0.95, Writes: Insert, Keys: Latest}},
	{"ycsb-f", Mix{Reads: 0.5, Writes: ReadModifyWrite, Keys: Zipfian}},
}

// MixNames returns the names of the built-in mixes.
func MixNames() (names []string) {
	for _, m := range mixes {
		names = append(names, m.name)
	}
	return names
}

// NamedMix returns the built-in mix with the given name.
func NamedMix(name string) (m Mix, ok bool) {
	i := slices.IndexFunc(mixes, func(m namedMix) bool { return m.name == name })
	if i < 0 {
		return Mix{}, false
	}
	return mixes[i].Mix, true
}
