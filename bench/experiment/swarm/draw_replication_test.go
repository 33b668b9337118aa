package swarm

import (
	"testing"

	"github.com/consbench/consbench/raft"
)

func TestBatchWaitAndPipelineAreDrawnAndSaved(t *testing.T) {
	for seed := range uint64(200) {
		c := Draw(raft.Protocol, seed)
		if c.BatchWait == 0 || c.Pipeline == 0 {
			continue
		}
		saved, err := Parse(c.JSON())
		if err != nil {
			t.Fatal(err)
		}
		if saved.BatchWait != c.BatchWait || saved.core().Pipeline != c.Pipeline {
			t.Errorf("seed %d is saved with the batch wait %v and the pipeline %d", seed, saved.BatchWait, saved.Pipeline)
		}
		return
	}
	t.Error("no seed has both settings")
}
