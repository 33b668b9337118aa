package evidence

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fallback"
)

// folder is the evidence folder of a run.
type folder struct {
	moved    bool   // a write has failed, so path may be in the fallback
	path     string // empty until it is created, if it is a temporary directory
	created  bool
	timeline timeline
}

// The files of a folder, apart from the logs and the diagram.
const (
	explanationFile = "explanation.txt"
	timelineFile    = "timeline.txt"
	historyFile     = "history.csv"
)

// UseFolder makes the recorder keep a timeline, and save its files in one folder, which it creates on demand.
// If path is empty, the folder goes where [Recorder.Save] would put a file.
func (r *Recorder) UseFolder(path string) {
	if path == "" && r.cfg.Evidence != "" {
		path = r.besideResult("evidence")
	}
	r.folder = &folder{path: path}
}

// UsesFolder reports whether UseFolder has been called. r may be nil.
func (r *Recorder) UsesFolder() bool { return r != nil && r.folder != nil }

// saveInFolder writes a file in the folder. After the first failure, the folder continues as a copy in package fallback.
func (r *Recorder) saveInFolder(name string, content func(io.Writer) error) (path string, err error) {
	f := r.folder
	if path, err = r.writeInFolder(name, content); err == nil || f.moved {
		return path, err
	}
	var written string
	if f.created {
		written = f.path
	}
	f.moved = true
	copied, lost := fallback.CopyDir(written, r.fallbackName("evidence"))
	if lost != nil {
		return path, err
	}
	f.path, f.created = copied, true
	return r.writeInFolder(name, content)
}

func (r *Recorder) writeInFolder(name string, content func(io.Writer) error) (path string, err error) {
	if !r.folder.created {
		if err := r.createFolder(); err != nil {
			return "", err
		}
		r.folder.created = true
	}
	path = filepath.Join(r.folder.path, name)
	return path, atomicfile.Replace(path, content)
}

// createFolder creates the folder. If an earlier run has used it, it removes the files that this run may not replace.
func (r *Recorder) createFolder() (err error) {
	f := r.folder
	if f.path == "" {
		f.path, err = os.MkdirTemp(r.cfg.Dir, r.temporaryName("evidence"))
		return err
	}
	if _, err := os.Stat(filepath.Join(f.path, explanationFile)); err != nil {
		return os.MkdirAll(f.path, 0o777)
	}
	names := []string{
		historyFile, consistency.DiagramFile, cluster.DescriptionFile, cluster.UpgradeFile, cluster.NodesFile, cluster.CommandsFile,
		cluster.LostKeysFile,
	}
	for id := range smr.NodeID(smr.MaxNodes) {
		names = append(names, (id+1).String()+".log")
	}
	for _, name := range names {
		if err := os.Remove(filepath.Join(f.path, name)); err != nil && !os.IsNotExist(err) {
			return err
		}
	}
	return nil
}

// Contents are what a folder holds in addition to the timeline and the diagram.
type Contents struct {
	Findings []string                  // the paragraphs that say what went wrong
	Version  string                    // of consbench
	From     smr.Time                  // the start of the measured period, or Never if the run did not reach it
	History  []consistency.Operation   // may be empty
	Errors   []consistency.ErrorAnswer // may be empty
	Files    map[string]string         // see [cluster.Outcome.Files]
	Logs     nodelog.Source            // may be nil
	Redact   func(string) string       // removes secrets from a text
}

// Findings returns the verdict of a run, the checks that it did not pass, an excerpt of its history if there is one,
// its warnings and what was not checked. A slow machine can explain an UNDECIDED run, so that keeps all its warnings.
func Findings(run *result.Run, excerpt string) []string {
	all := []string{"The run is " + run.Verdict.Word() + "."}
	for _, c := range run.Verdict.Checks {
		if !c.OK {
			all = append(all, fmt.Sprintf("The check %q did not pass: %s", c.Name, c.Detail))
		}
	}
	if excerpt != "" {
		all = append(all, excerpt)
	}
	for _, w := range run.CodedWarnings() {
		if run.Outcome() != result.OutcomeIncorrect || !w.Code.Has(result.AboutFigures) {
			all = append(all, "Warning: "+w.Text)
		}
	}
	for _, o := range run.Verdict.Omissions {
		all = append(all, fmt.Sprintf("The check of %s was %s: %s", o.Check, o.Extent, o.Reason))
	}
	return all
}

// SaveFolder writes the folder, and returns its path and those of the logs. It writes nothing for a run that ended
// before its measured period and has no logs.
func (r *Recorder) SaveFolder(c Contents) (path string, logs []string, err error) {
	origin := c.From
	if c.From == smr.Never {
		origin = 0
	}
	if c.Logs != nil {
		logs, err = c.Logs.SaveLogs(origin, func(name string, content func(io.Writer) error) (string, error) {
			return r.Save(name, func(w io.Writer) error { return writeRedacted(w, content, c.Redact) })
		})
	}
	save := func(name string, content func(io.Writer) error) {
		_, failure := r.Save(name, content)
		err = cmp.Or(err, failure)
	}
	saveText := func(name, text string) {
		save(name, func(w io.Writer) error {
			_, err := io.WriteString(w, c.Redact(text))
			return err
		})
	}
	if c.From != smr.Never || len(logs) > 0 {
		saveText(explanationFile, r.explanation(&c))
		saveText(timelineFile, r.folder.timeline.format(origin))
	}
	if r.folder.created {
		path = r.folder.path
		if len(c.History)+len(c.Errors) > 0 {
			save(historyFile, func(w io.Writer) error { return writeHistory(w, &c, origin) })
		}
		for name, text := range c.Files {
			saveText(name, text)
		}
	}
	if err != nil {
		err = fmt.Errorf("could not write the evidence: %w", err)
	}
	return path, logs, err
}

// writeRedacted writes content to w without its secrets. It removes them from many lines at a time, because a key can
// span several.
func writeRedacted(w io.Writer, content func(io.Writer) error, redact func(string) string) error {
	const linesAtOnce = 1000
	var text strings.Builder
	if err := content(&text); err != nil {
		return err
	}
	for lines := range slices.Chunk(strings.SplitAfter(text.String(), "\n"), linesAtOnce) {
		if _, err := io.WriteString(w, redact(strings.Join(lines, ""))); err != nil {
			return err
		}
	}
	return nil
}

const fileGuide = `timeline.txt           the phases, the faults and the leaders
history.csv            the checked operations, the errors and the nodes that answered; "?" is an unknown outcome
lost.txt               the keys whose writes an external cluster acknowledged, but did not return at the end
server.yaml            the server config of --server, and upgrade.yaml that of --upgrade-to
nodes.txt              the ports, commands and files of each server of --server
n1.log, ...            the output of each node, with the time at which consbench received each line
linearizability.html   the operations around a violation, with times in nanoseconds
A file that would be empty is left out.`

// explanation returns the text of the explanation file.
func (r *Recorder) explanation(c *Contents) string {
	name := cmp.Or(r.protocol.Command, r.protocol.Name)
	heading := fmt.Sprintf("%s, %s, network %s, seed %d, consbench %s", name, size(r.cfg), r.cfg.Network, r.cfg.Seed, c.Version)
	clock := "All times in this folder count from the start of the cluster."
	if c.From != smr.Never {
		clock = fmt.Sprintf("All times in this folder count from the start of the measured period, as those of --fault do.\n"+
			"The cluster started at %.3fms.", float64(-c.From)/1e6)
	}
	settings := "Settings: " + string(r.cfg.JSON())
	return strings.Join(slices.Concat([]string{heading}, c.Findings, []string{clock, fileGuide, settings}), "\n\n") + "\n"
}
