package gate

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLayoutOfABaseline(t *testing.T) {
	const want = `{
  "config": {
    "protocols": ["raft","paxos"],
    "a \"key\"": 18446744073709551615
  },
  "runs": [
    {
      "latency_ns": {
        "response": {"p50":1,"p99":null}
      },
      "series": [{"at":0},{"at":1}],
      "periods": [
        {"names":["before"],"regions":[1]},
        {"names":["after"]}
      ],
      "operations": [],
      "sizes": null
    }
  ]
}
`
	var got strings.Builder
	if err := WriteBaseline(&got, json.RawMessage(want)); err != nil || got.String() != want {
		t.Errorf("got %v and\n%s", err, &got)
	}
}

func TestLayoutKeepsEveryValue(t *testing.T) {
	paths, _ := filepath.Glob("../../../results/baseline/*.json")
	if len(paths) == 0 {
		t.Fatal("found no baselines")
	}
	lines := 0
	for _, path := range paths {
		stored, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		var written, got, want bytes.Buffer
		if err := WriteBaseline(&written, json.RawMessage(stored)); err != nil {
			t.Fatal(err)
		}
		if json.Compact(&got, written.Bytes()) != nil || json.Compact(&want, stored) != nil || got.String() != want.String() {
			t.Errorf("%s: the layout changed the content", path)
		}
		lines += strings.Count(written.String(), "\n")
	}
	t.Logf("%d baselines have %d lines", len(paths), lines)
}
