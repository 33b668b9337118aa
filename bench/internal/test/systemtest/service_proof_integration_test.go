//go:build long

package systemtest

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// flawedClient is a client of a cluster with a flaw that shows during or after the crash of server 3.
type flawedClient struct {
	addressedClient
	flaw string
	dir  string // has the file "restarted" after the crash
}

func (c flawedClient) restarted() bool {
	_, err := os.Stat(filepath.Join(c.dir, "restarted"))
	return err == nil
}

func (c flawedClient) Create(ctx context.Context, key string, value []byte) (uint64, error) {
	if c.flaw == "refuses writes" && c.restarted() {
		return 0, smr.ErrRefused
	}
	if c.flaw == "compares locally" && !c.up(3) && c.config.Endpoints[0] == "host3" {
		if item, err := c.memory.Read(ctx, key, ""); err == nil && item.Revision > 0 {
			return item.Revision + 1, nil // The key is created again, as if it did not exist.
		}
	}
	return c.addressedClient.Create(ctx, key, value)
}

func (c flawedClient) Read(ctx context.Context, key, consistency string) (smr.Item, error) {
	behind := c.flaw == "reads locally" && !c.up(3) || c.flaw == "lacks data" && c.restarted()
	if behind && c.config.Endpoints[0] == "host3" {
		return smr.Item{Key: key}, nil
	}
	return c.addressedClient.Read(ctx, key, consistency)
}

// The clients only write, and the fault lasts to the end. Only aimed operations and the final proof can show a flaw.
func TestIntegrationServiceFinalProof(t *testing.T) {
	for _, test := range []struct {
		flaw string
		want result.Outcome
		says string
	}{
		{"none", result.OutcomeCorrect, ""},
		{"refuses writes", result.OutcomeUndecided, "accepted no write"},
		{"lacks data", result.OutcomeIncorrect, `the last fault, "crash n3", had ended`},
		{"reads locally", result.OutcomeIncorrect, `the fault "crash n3" had been active`},
		{"compares locally", result.OutcomeIncorrect, "a compare-and-set of"},
		{"none in a search", result.OutcomeCorrect, ""},
	} {
		t.Run(test.flaw, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			servers := killable(dir)
			servers.keys = map[string]*smr.Item{}
			protocol := smr.Protocol{Name: "memory-server", Service: &smr.ServiceType{
				Connect: func(c smr.ServiceConfig) (smr.Service, error) {
					return flawedClient{addressedClient{servers, c}, test.flaw, dir}, nil
				},
				Reads: []smr.Consistency{{Name: "strong", Linearizable: true}},
			}}
			c := memoryConfig()
			c.Endpoints, c.Rate, c.Duration = []string{"host1", "host2", "host3"}, 50, 2*time.Second
			c.Faults = []string{"crash node 3 at 0s"}
			c.Service.Kill, c.Service.Restart = "touch "+dir+"/{node}", "mv "+dir+"/{node} "+dir+"/restarted"
			o := bench.Options{EvidenceDir: filepath.Join(dir, "evidence"), KeepEvidence: true}
			if test.flaw == "compares locally" || test.flaw == "none in a search" { // Only a search aims updates.
				o.Explore = new(bench.Exploration)
			}
			f, err := o.Run(t.Context(), c, []smr.Protocol{protocol}, nil)
			if err != nil {
				t.Fatal(err)
			}
			text, err := os.ReadFile(filepath.Join(o.EvidenceDir, "explanation.txt"))
			if got := f.Runs[0].Outcome(); got != test.want || err != nil || !strings.Contains(string(text), test.says) {
				t.Errorf("the run is %s, want %s with %q: %v\n%s", got, test.want, test.says, err, text)
			}
		})
	}
}
