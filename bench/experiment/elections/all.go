package elections

import (
	"context"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Options configure [All].
type Options struct {
	Protocols []smr.Protocol     // the available protocols
	Published []result.Published // the published distribution of each setting; may be nil
	Raw       bool               // keep the samples
	Progress  func(setting, done int)
	Notify    func(text string) // see [bench.Options.Notify]
	Waiting   func(text string) // see [bench.Options.Waiting]

	ChosenTimers bool // the user has set the timeouts or the heartbeat, and is warned if they did not apply
}

// All runs the trials of each setting in turn. The settings must have passed [Check]. If ctx ends
// early, All returns the completed trials and [bench.ErrInterrupted]; the last setting may then have
// fewer trials than requested.
func All(ctx context.Context, settings []Config, o Options) (*result.Elections, error) {
	file := &result.Elections{
		Schema: result.ElectionsSchema, Started: time.Now().UTC().Format(time.RFC3339),
		Environment: bench.Describe(&bench.Config{GOGC: gcPercent}), Settings: []result.ElectionSetting{},
	}
	var warnings result.WarningCounter
	for i, c := range settings {
		protocol := config.Find(o.Protocols, c.Protocol)
		if protocol == nil {
			return nil, fmt.Errorf("unknown protocol %q", c.Protocol)
		}
		progress := func(done int) {
			if o.Progress != nil {
				o.Progress(i, done)
			}
		}
		var (
			samples   []Sample
			failovers *series
			err       error
		)
		if IsSeries(&c, protocol) {
			failovers, err = runSeries(ctx, c, *protocol, progress, bench.Options{Notify: o.Notify, Waiting: o.Waiting})
			samples = failovers.samples
		} else {
			samples, err = Run(ctx, c, *protocol, progress)
		}
		if err != nil && ctx.Err() == nil {
			return nil, err
		}
		if len(samples) > 0 {
			s := Summarize(c, samples, o.Raw)
			if c.Protocol == smr.ExecName {
				s.Program = config.NameOfProgram(protocol.Command)
			}
			var found []result.Warning
			if failovers != nil {
				failovers.amend(&s)
				found = failovers.warnings
			}
			found = append(o.warningsOf(&s, protocol), found...)
			if o.Published != nil {
				s.Published = new(Hold(o.Published[i], samples))
			} else { // the user did not choose the timeouts of a published setting
				warnings.Add(s.Name()+" "+s.Timeouts(), found)
				file.RunWarnings = warnings.Counts()
			}
			file.Settings = append(file.Settings, s)
		}
		if err != nil {
			file.Interrupted = true
			return file, bench.ErrInterrupted
		}
	}
	return file, nil
}

// warningsOf returns the warnings that apply to all trials of a setting.
func (o *Options) warningsOf(s *result.ElectionSetting, p *smr.Protocol) (warnings []result.Warning) {
	c := &s.Config
	switch fixed := result.FixedTimeoutWarning(p, c.ElectionMin, c.ElectionMax); {
	case s.OwnTimers() && o.ChosenTimers:
		text := "the nodes do not declare the extension timers, so they may have ignored --election-timeout and --heartbeat"
		if p.IsDescribed() {
			text = "--election-timeout and --heartbeat did not reach the servers, because " + p.Description +
				" does not use {election_ms}"
		}
		warnings = append(warnings, result.Warning{Code: result.WarnTimers, Text: text})
	case fixed != "" && p.Service == nil && !s.OwnTimers():
		warnings = append(warnings, result.Warning{Code: result.WarnTimers, Text: fixed})
	}
	if p.Service != nil { // The servers use real disks.
		return warnings
	}
	for _, text := range c.Place().SyncFlaws() {
		warnings = append(warnings, result.Warning{Code: result.WarnDiskMeasurement, Text: text})
	}
	return warnings
}
