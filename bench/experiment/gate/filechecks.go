package gate

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// checkFinished returns an error unless each run of s is correct and complete, or has stalled. It covers all
// protocols, including those that the gate does not compare.
func (s *Source) checkFinished() error {
	if err := checkRuns(s.Name, s.File); errors.Is(err, ErrIncorrect) {
		return err
	}
	if why := s.whyUnfinished(); why != "" {
		return brokenRun(s.Name, errors.New(why))
	}
	return nil
}

// whyUnfinished says which run of s is missing or has no valid figures, or returns "".
func (s *Source) whyUnfinished() string {
	for _, r := range lists.Pointers(s.File.Runs) {
		switch invalid := invalidation(r); {
		case hasStalled(r):
			return "" // The runs after it may be missing, but it is the more useful finding.
		case r.Err() != nil:
			return r.Name() + ": " + r.Err().Error()
		case invalid != nil:
			return r.Name() + ": the run is INVALID: " + invalid.Text
		case r.Commands.Acknowledged == 0:
			return r.Name() + ": the run acknowledged no command"
		}
	}
	if s.File.Interrupted {
		return "it was interrupted"
	}
	if len(s.File.Runs) == 0 {
		return "the file has no runs"
	}
	for _, protocol := range s.Config.Protocols {
		if have, want := len(s.runsOf(protocol)), max(s.Config.Repeat, 1); have < want {
			return fmt.Sprintf("the file has only %d of %s of %s", have, doc.Plural(want, "run"), protocol)
		}
	}
	return ""
}

// hasStalled reports whether a run did not settle, or ended in an outage that is too long for a failover.
func hasStalled(r *result.Run) bool { return r.Stuck() || r.State == result.StateStalled }

// stallChecks returns a failed check for each protocol that has stalled in the new file.
func (o *FileOptions) stallChecks() (checks []*check) {
	stalled := lists.Filter(lists.Pointers(o.New.File.Runs), hasStalled)
	for _, runs := range lists.GroupBy(stalled, func(r *result.Run) string { return r.Protocol }) {
		first := runs.Values[0]
		note := fmt.Sprintf("%s (seed %d)", cmp.Or(first.Reason(), first.StateEvidence), first.Seed)
		checks = append(checks, &check{run: o.idOf(o.New, first), metric: progress, outcome: outcomeFail, note: note})
	}
	return checks
}

// checkOld returns an error if the old file cannot serve as a baseline for any other.
func (o *FileOptions) checkOld() error {
	old := o.Old
	why := old.whyUnfinished()
	if stalled := lists.Find(old.File.Runs, func(r result.Run) bool { return hasStalled(&r) }); stalled != nil {
		why = stalled.Name() + ": the run stalled: " + cmp.Or(stalled.Reason(), stalled.StateEvidence)
	}
	if why != "" {
		return fmt.Errorf("%s cannot be the old result, so save it again: %s", old.Name, why)
	}
	return nil
}

// checkComparable returns an error if the new file cannot be compared with the old one.
func (o *FileOptions) checkComparable(g *ledger) error {
	old, now := o.Old, o.New
	if err := checkExpectations(now); err != nil {
		return err
	}
	if old.isLive() != now.isLive() {
		return fmt.Errorf("%s has --network %s and %s has --network %s: simulated and real time cannot be compared",
			old.Name, old.Config.Network, now.Name, now.Config.Network)
	}
	for _, protocol := range o.Only {
		if len(old.runsOf(protocol)) == 0 {
			return fmt.Errorf("--protocol: %s has no run of %s", old.Name, protocol)
		}
	}
	if !slices.ContainsFunc(o.selected(old), func(protocol string) bool { return len(now.runsOf(protocol)) > 0 }) {
		return fmt.Errorf("%s and %s have no protocol in common; to compare two protocols, use consbench compare",
			old.Name, now.Name)
	}
	return o.checkMachines(g)
}

// checkMachines refuses live results from different machines, or warns about them.
func (o *FileOptions) checkMachines(g *ledger) error {
	unlike := store.Unlike(&o.Old.File.Environment, &o.New.File.Environment)
	if len(unlike) == 0 || !o.New.isLive() {
		return nil
	}
	text := store.UnlikeText(o.Old.Name, o.New.Name, unlike)
	if !o.UnlikeMachines {
		return errors.New(text + "; use --unlike-machines to compare them anyway")
	}
	g.warnf("%s.", text)
	return nil
}

// checkSameLoad refuses runs whose loads or faults differ. Any other setting may be the change under test, so it
// only gets a warning.
func (p *filePair) checkSameLoad(g *ledger) error {
	load := slices.DeleteFunc(config.WorkloadDifferences(p.configs[0], p.configs[1]), p.setsLengthOfFailoverTest)
	var refused, others []string
	for _, d := range config.Differences(*p.configs[0], *p.configs[1]) {
		text := fmt.Sprintf("--%s (%s and %s)", d.Name, cmp.Or(d.Old, "none"), cmp.Or(d.New, "none"))
		switch {
		case p.setsLengthOfFailoverTest(d.Name):
		case slices.Contains(load, d.Name), d.Name == "fault", d.Name == "duration", d.Name == "count": // Totals depend on these.
			refused = append(refused, text)
		case d.Name != "seed" && d.Name != "repeat":
			others = append(others, text)
		}
	}
	if refused == nil { // A default can differ too, such as the regions of the clients.
		refused = lists.Map(load, func(name string) string { return "--" + name })
	}
	if refused != nil {
		fix := "save both with the same flags"
		if p.Runs[0][0].Capacity != nil || p.Runs[1][0].Capacity != nil {
			fix = "save both with a fixed number of clients instead of --clients max"
		} else if advice := p.pinAdvice(); advice != "" {
			fix = advice
		} else if before, after := p.configs[0].Duration, p.configs[1].Duration; before != after && len(refused) == 1 {
			fix = "save both with --duration " + workload.FormatDuration(max(before, after)) // A run may choose its own.
		}
		return fmt.Errorf("%s and %s have different loads: %s; %s", p.Old.Name, p.New.Name, strings.Join(refused, ", "), fix)
	}
	if others != nil {
		text := "The files differ in " + doc.And(others)
		if advice := p.pinAdvice(); advice != "" {
			text += "; " + advice
		}
		g.warnOnce(text + ".")
	}
	return nil
}

// pinAdvice says how to give the new file the former defaults of the old one, if the same command would otherwise
// have produced it. It returns "" if the files differ in any other way.
func (p *filePair) pinAdvice() string {
	old, now := p.configs[0], p.configs[1]
	named := config.NamedIn(p.Old.File.Rerun)
	pins := config.Pins(0, config.Stored{Config: old, Named: named})
	today, err := old.WithDefaults(named)
	if len(pins) == 0 || err != nil || config.Differences(today, *now) != nil {
		return ""
	}
	flags := strings.Join(lists.Map(pins, config.Flag.String), " ")
	return fmt.Sprintf("%s has newer defaults, so save it again with %s", p.New.Name, flags)
}

// warnOnce adds a warning unless g has it already.
func (g *ledger) warnOnce(text string) {
	if !slices.Contains(g.Warnings, text) {
		g.Warnings = append(g.Warnings, text)
	}
}
