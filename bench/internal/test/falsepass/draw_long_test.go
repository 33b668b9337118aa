//go:build long

package falsepass

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
)

// drawCommand returns a command with a few of the flags that the guides begin with.
func drawCommand(random *rand.Rand) (c command) {
	pick := func(options ...string) string { return options[random.IntN(len(options))] }
	add := func(options ...string) { c = append(c, strings.Fields(pick(options...))...) }
	add("", "", "", "-p multipaxos", "-p mencius", "-p epaxos")
	hasLeader := !c.has("mencius") && !c.has("epaxos")
	add("", "", "--nodes 5", "--delay 20ms", "--topology wan5", "--topology wan5")
	add("", "", "", "--rate 100/s", "--rate 1k/s", "--clients 8")
	add("", "", "", "", "--sync-latency 2ms", "--size 4KiB", "--loss 1%", "--loss 5%", "--election-timeout 1s-2s")
	if hasLeader && random.IntN(3) == 0 {
		c = c.with("--read-ratio", "50%", "--read-mode", pick("index", "lease", "stale"))
	}
	actions := []string{"crash follower", "pause follower", "delay 400ms all", "delay 2s all", "loss 20% all", "loss 99% all"}
	if hasLeader {
		actions = append(actions, "crash leader", "crash leader", "isolate leader", "pause leader")
	}
	if c.has("--topology") {
		actions = append(actions, "isolate region eu-west-1", "isolate region us-east-1")
	}
	if random.IntN(3) > 0 {
		c = c.with("--fault", pick(actions...)+pick(" at 1s", " at 2s")+pick(" for 1s", " for 2s"))
	}
	return c.with("--seed", fmt.Sprint(random.IntN(1000)))
}

func TestLongFalsePasses(t *testing.T) {
	nightly.Only(t)
	doubts := sample.Share{Name: "limits with room to spare that did not pass", Limit: 0.1}
	for _, seed := range sample.Seeds(10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			huntFor(t, drawCommand(random), random, &doubts)
		})
	}
	sample.Judge(t, doubts)
}
