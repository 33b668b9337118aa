//go:build !js

package counterexample

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/play/diagram"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/smr"
)

// Page replays a case and returns a page that opens just before the violation. command is the
// command line that replays the case. The page is a recording, because the WebAssembly simulator
// cannot run cases.
func Page(ctx context.Context, p smr.Protocol, c *swarm.Case, command string) (*page.Page, error) {
	t, broke, err := play.Case(ctx, p, c)
	if err != nil {
		return nil, err
	}
	t.Command = command + " --transcript -"
	before, nth := smr.Time(0), 0 // the step before the violation: its time, and its number among the steps at that time
	for _, s := range t.Steps[:max(broke, 1)] {
		if s.At != before {
			before, nth = s.At, 0
		}
		nth++
	}
	result, err := json.Marshal(map[string]any{"traces": []*play.Trace{t}})
	if err != nil {
		return nil, err
	}
	drawn := diagram.New(t, diagram.Options{})
	return &page.Page{
		Title:    "Test case for " + p.Name,
		Start:    fmt.Sprintf("%s.%d", page.Link(nil, before), nth),
		Ready:    []page.Ready{{Args: []string{}, Result: result}},
		Diagrams: []string{drawn.SVG(false), drawn.SVG(true)},
	}, nil
}
