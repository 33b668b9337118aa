package play

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Run simulates the run that consbench run would perform with args. It returns one trace per
// protocol, in the order of --protocol, and the text that --transcript would write.
//
// With --around, a time relative to the measured period, the traces start shortly before that
// time and no transcript is returned, because formatting it would take longer than the run.
// Errors about args are suitable for showing to the user.
func Run(ctx context.Context, args []string, protocols []smr.Protocol) ([]*Trace, string, error) {
	cfg, around, err := parse(args, protocols)
	if err != nil {
		return nil, "", err
	}
	if cfg.Network != bench.NetworkSim || cfg.Repetitions() > 1 {
		return nil, "", errors.New("only a single simulated run can be played; remove --network and --repeat")
	}
	var transcript bytes.Buffer
	var traces []*Trace
	for _, name := range cfg.Protocols {
		one := cfg.Only(protocols, name)
		protocol := config.Find(protocols, name)
		r := newRecorder(protocol, cfg.Replicas(), around)
		one.Watch = r.observe
		if around == 0 {
			one.Transcript = &transcript
		}
		part, cancel := context.WithCancel(ctx)
		if around != 0 {
			r.full = cancel // the rest would not be shown
		}
		sight, err := bench.Watch(part, one, *protocol)
		cancel()
		if err != nil {
			return nil, "", err
		}
		removeDrawings(sight)
		t := r.finish(sight)
		t.Command = strings.Join(config.Command("run", config.RerunFlags(one)), " ")
		traces = append(traces, t)
	}
	return traces, transcript.String(), nil
}

// removeDrawings removes the temporary files that explain a violation, because a trace does not refer to them.
func removeDrawings(sight *bench.Sight) {
	for _, check := range sight.Verdict.Checks {
		if check.Drawing != "" {
			_ = os.Remove(check.Drawing)
		}
	}
}

// condition converts an injected fault. from and to are the measured period.
func condition(f *inject.Applied, from, to smr.Time) Condition {
	r := &f.Record
	c := Condition{Text: f.String(), Kind: r.Action, From: from + smr.Time(r.At), To: to, Nodes: f.Effect.Nodes}
	if r.Until != nil {
		c.To = from + smr.Time(*r.Until)
	}
	for _, l := range f.Effect.Links {
		c.Links = append(c.Links, [2]smr.NodeID{l.From, l.To})
	}
	return c
}

// problems describes the checks that failed.
func problems(v *result.Verdict) (list []string) {
	for _, c := range v.Checks {
		if !c.OK {
			list = append(list, fmt.Sprintf("%s: %s", c.Name, c.Detail))
		}
	}
	return list
}
