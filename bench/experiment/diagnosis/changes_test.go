package diagnosis

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// withAllTrials returns a diagnoser with a good trial for each change that alters cfg.
func withAllTrials(cfg config.Config) *diagnoser {
	cfg.Protocols = []string{"raft"}
	d := &diagnoser{base: &trial{config: cfg}}
	for _, ch := range changes {
		d.add(ch)
	}
	for _, t := range d.trials {
		t.Sample.Status = result.Good
	}
	return d
}

func TestReplicationFlagsAreRemovedIfSet(t *testing.T) {
	cfg := config.Defaults()
	plain := withAllTrials(cfg)
	cfg.Pipeline, cfg.BatchWait, cfg.Forward = 1, 4*time.Millisecond, config.ForwardAlways
	var added []string
	for _, tried := range withAllTrials(cfg).trials {
		if !slices.ContainsFunc(plain.trials, func(p *trial) bool { return slices.Equal(p.Limits, tried.Limits) }) {
			added = append(added, tried.Flags...)
		}
	}
	want := []string{"--pipeline 4", "--pipeline 0", "--batch-wait 1ms", "--batch-wait 0s", "--forward auto"}
	if !slices.Equal(added, want) {
		t.Errorf("the flags add the changes %q, want %q", added, want)
	}
}

func TestNoPairChangesThePipelineTwice(t *testing.T) {
	cfg := config.Defaults()
	cfg.Pipeline = 1
	d := withAllTrials(cfg)
	d.trials = slices.DeleteFunc(d.trials, func(t *trial) bool { return t.config.Pipeline == cfg.Pipeline })
	if pairs := d.likeliestPairs(); len(d.trials) != 2 || len(pairs) != 0 {
		t.Errorf("%d changes of the pipeline give %d pairs, want 2 changes and no pair", len(d.trials), len(pairs))
	}
}
