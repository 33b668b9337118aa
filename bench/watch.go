package bench

import (
	"context"
	"fmt"

	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Sight is the summary of a run that [Watch] returns.
type Sight struct {
	From, To smr.Time          // the measured period, as times since the cluster started
	Faults   []*inject.Applied // the faults that came due, in order of their start
	Verdict  result.Verdict
}

// Watch simulates one run of p and sends its events to cfg.Watch and cfg.Transcript. The events are
// the same as in [Run]. Watch computes no statistics, because they would take longer than such a
// short run itself.
func Watch(ctx context.Context, cfg Config, p smr.Protocol) (*Sight, error) {
	cfg = cfg.Completed()
	cfg.Protocols = []string{p.Name}
	if err := cfg.Validate([]smr.Protocol{p}); err != nil {
		return nil, err
	}
	if err := CheckMemory(cfg, []smr.Protocol{p}); err != nil {
		return nil, err
	}
	r := newRunner(&cfg, p, Options{}, func(Update) {})
	defer r.close(nil)
	measured, end, err := r.runPhases(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", p.Name, err)
	}
	v, last := r.judge(measured, end)
	return &Sight{From: measured.from, To: measured.to, Faults: last.faults, Verdict: v}, r.evidence.Close()
}
