package bench

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/run/evidence"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/internal/run/postmortem"
	"github.com/consbench/consbench/bench/internal/run/verdict"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// saveEvidence writes the evidence folder of a run that is not CORRECT. An interruption alone needs no evidence.
func (r *runner) saveEvidence(run *result.Run, last stopped) {
	failed := run.Outcome() == result.OutcomeIncorrect || !run.Verdict.Correct && !run.Interrupted
	wanted := failed || r.options.KeepEvidence
	if !launch.HasNetworks || !r.evidence.UsesFolder() || !wanted {
		return
	}
	findings := evidence.Findings(run, last.excerpt)
	if run.Outcome() == result.OutcomeIncorrect {
		dir, err := r.keepData()
		if err != nil {
			run.Warn(result.WarnRemark, err.Error())
		}
		if dir != "" {
			run.DataDir, findings = dir, append(findings, dataLocation(dir))
		}
	}
	var err error
	run.Verdict.Evidence, run.Verdict.Stderr, err = r.saveFolder(last.outcome, findings)
	if err != nil {
		run.Warn(result.WarnRemark, err.Error())
	}
}

// keepData saves the data directories of a live system that has stopped, and returns where the user finds them, or "".
// A simulation can be repeated with --keep instead, and a search reports only the directory of the case that it saves.
func (r *runner) keepData() (dir string, err error) {
	holder, ok := r.system.(cluster.DataHolder)
	if !ok || r.cfg.Network == NetworkSim {
		return "", nil
	}
	dir, err = r.evidence.KeepData(holder.ReleaseData(), r.options.DataDir)
	if r.options.Explore != nil {
		return "", err
	}
	return dir, err
}

func dataLocation(dir string) string { return "The data directories are in " + dir }

// explainError stops the system of a run that has failed, writes its evidence folder, and adds the diagnosis and
// the path to err, which may be nil. The result may be a [partialError] with the figures of p and end.
func (r *runner) explainError(err error, p period, end ending) error {
	failed := err != nil && !errors.Is(err, context.Canceled)
	if !launch.HasNetworks || !failed || r.faults == nil || !r.evidence.UsesFolder() {
		return err
	}
	last := stopped{replicas: r.system.Replicas()}
	outcome := r.system.Stop()
	last.outcome, last.faults = outcome, r.faults.Applied()
	err = postmortem.Nodes(r.system, err)
	if outcome.Files != nil { // The error may quote a command or the output of a server.
		err = r.secrets(outcome).Error(err)
	}
	// An earlier failure of a node is usually a mistake in its command, which its log explains.
	if _, isOfNode := errors.AsType[cluster.NodeFailure](err); isOfNode && r.measured.From() != smr.Never {
		dir, keepErr := r.keepData()
		if dir != "" {
			err = fmt.Errorf("%w\n%s", err, dataLocation(dir))
		}
		if keepErr != nil {
			err = fmt.Errorf("%w\n%v", err, keepErr)
		}
	}
	findings := []string{"The run failed: " + err.Error()}
	if state := outcome.EndState; state != nil {
		findings = append(findings, state.Text())
		if r.options.Explore != nil {
			r.options.Explore.EndState = state
		}
		if !r.keepsFigures(err, p) { // Otherwise the report has the table.
			err = fmt.Errorf("%w\n%s", err, state.Text())
		}
	}
	if from := r.measured.From(); from != smr.Never && r.clients.FailedAt != 0 {
		at := r.clients.FailedAt - from
		faults := lists.Map(last.faults, func(a *inject.Applied) result.Fault { return a.Record })
		active := verdict.FaultsAt(faults, at, r.measured.To()-from)
		findings = append(findings, fmt.Sprintf("consbench noticed that at %.3fms; %s.", float64(at)/1e6, active))
	}
	path, _, saveErr := r.saveFolder(outcome, findings)
	if path != "" && r.options.Explore == nil { // A search moves the folder.
		err = fmt.Errorf("%w\nThe evidence is in %s", err, path)
	}
	if saveErr != nil {
		err = fmt.Errorf("%w\n%v", err, saveErr)
	}
	return r.withFigures(err, p, end, last)
}

// secrets returns those of the settings, of the environment and of the files that set up the nodes.
func (r *runner) secrets(o *cluster.Outcome) *secret.Set {
	secrets := r.cfg.Secrets(os.Environ())
	for _, text := range o.Files {
		secrets.AddConfiguration(text)
	}
	return secrets
}

// saveFolder writes the evidence folder of a system that has stopped.
func (r *runner) saveFolder(o *cluster.Outcome, findings []string) (path string, logs []string, err error) {
	secrets := r.secrets(o)
	c := evidence.Contents{Findings: findings, Version: ProgramVersion(), From: r.measured.From(), Redact: secrets.Redact}
	c.Findings = append(c.Findings, o.Evidence...)
	c.Errors, c.Files = o.Errors, o.Files
	c.Logs, _ = r.system.(nodelog.Source)
	if r.cfg.Keys > 0 && o.NoHistory == "" && o.LostWrites == nil {
		history, _ := r.clients.History()
		c.History = history.Operations
	}
	return r.evidence.SaveFolder(c)
}
