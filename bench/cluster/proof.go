package cluster

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Prover is implemented by a system that must show that it still serves requests after all faults have been
// healed. The final proof follows the drain, and is not part of any figure. Its result is [Outcome.Proof].
type Prover interface {
	// Prove sends the requests that are due. It returns how many have succeeded so far, and whether the proof is
	// complete. The caller polls it, and gives up if that number stops growing.
	Prove() (succeeded int, done bool)
}

// LossCounter is implemented by a system that can count the acknowledged writes that it has lost. That is the last
// step of a run, and its result is [Outcome.LostWrites].
type LossCounter interface {
	// CountLostWrites is used like [Prover.Prove].
	CountLostWrites() (progress int, done bool)
}

// Proof is the result of the final proof. Whether its reads returned the right values is a separate check.
type Proof struct {
	Skipped   string // why there was no proof; the other fields are then empty
	Written   bool   // the cluster accepted a write
	LastError string // of a request of the proof; may be empty

	Keys    int // the number of keys that each node was asked for
	AllKeys int // the number of keys from which those were chosen

	Served  []smr.NodeID // the nodes that returned all keys
	Excused []smr.NodeID // the nodes that did not, and need not because they are followers
	Failed  []smr.NodeID // the other nodes that are running

	KeptDown []smr.NodeID // the nodes whose crashes were not healed
}

// Failure says what the cluster has not done. It returns "" if the proof succeeded or was skipped.
func (p *Proof) Failure() string {
	var text string
	switch {
	case p.Skipped != "":
		return ""
	case !p.Written:
		text = "the cluster accepted no write"
	case len(p.Failed) > 0:
		text = "the keys could not be read back at " + NodeList(p.Failed)
	case p.Keys > 0 && len(p.Served) == 0:
		text = "the keys could not be read back at any node"
	default:
		return ""
	}
	if len(p.KeptDown) > 0 {
		text += " at the end, while " + NodeList(p.KeptDown) + " stayed down"
	} else {
		text += " at the end, although no fault was active"
	}
	if p.LastError != "" {
		text += fmt.Sprintf(" (the last error was %s)", p.LastError)
	}
	return text
}

// NodeList formats IDs as in "n1, n3".
func NodeList(ids []smr.NodeID) string { return strings.Join(lists.Map(ids, smr.NodeID.String), ", ") }

// MaxFinalKeys is the number of the clients' keys above which the final proof reads back only a sample.
const MaxFinalKeys = 1000

// FinalSample returns at most [MaxFinalKeys] of the keys, evenly spaced.
func FinalSample[K any](keys []K) []K {
	sample := make([]K, min(len(keys), MaxFinalKeys))
	for i := range sample {
		sample[i] = keys[int64(i)*int64(len(keys))/int64(len(sample))]
	}
	return sample
}

// AimedReads is how many reads a node gets after each event that may have left it with old data. The time between
// them doubles, so they cover a long fault and add little load.
const AimedReads = 8
