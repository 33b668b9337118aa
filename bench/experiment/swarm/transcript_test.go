package swarm_test

import (
	"bytes"
	"context"
	"flag"
	"os"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

var update = flag.Bool("update", false, "rewrite the golden transcripts, and the seeds of the rare probes")

// forgetfulRaft returns a Raft that forgets its vote when it restarts.
func forgetfulRaft() smr.Protocol {
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.New(cfg)
		return forgetful{core}, err
	}
	return p
}

// TestTranscript compares a transcript with its golden file. In the case, a server votes, crashes
// before its next message, and restarts without the vote.
func TestTranscript(t *testing.T) {
	const name = "testdata/transcript/forgetful"
	data, err := os.ReadFile(name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	c, err := swarm.Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	var told bytes.Buffer
	if _, err := new(swarm.Runner).Transcribe(context.Background(), &told, forgetfulRaft(), c); err != nil {
		t.Fatal(err)
	}
	if *update {
		if err := os.WriteFile(name+".txt", told.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(told.Bytes(), want) {
		t.Errorf("the transcript differs from %s.txt; run with -update to rewrite the file:\n%s", name, &told)
	}
}
