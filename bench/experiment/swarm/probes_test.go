package swarm_test

import (
	_ "embed"
	"encoding/json"
	"testing"
)

// The file is embedded, so that the soak runs its shards again after the file has changed.
//
//go:embed testdata/rare-probes.json
var rareProbesJSON []byte

// probeSeeds maps the name of each rare probe of one protocol to a seed that reaches it.
type probeSeeds map[string]uint64

// rareProbes returns the pinned seeds by protocol. TestRareProbes checks and renews them.
func rareProbes(t *testing.T) map[string]probeSeeds {
	t.Helper()
	var pinned map[string]probeSeeds
	if err := json.Unmarshal(rareProbesJSON, &pinned); err != nil {
		t.Fatal(err)
	}
	return pinned
}
