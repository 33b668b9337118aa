package export

import (
	"cmp"
	"encoding/xml"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/content/runreport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The elements of JUnit XML, as Ant's schema has them: all attributes and the empty
// elements at the end of a suite are required, and their order is fixed. Jenkins'
// schema takes the same.

type junitSuites struct {
	XMLName xml.Name     `xml:"testsuites"`
	Suites  []junitSuite `xml:"testsuite"`

	names map[[2]string]bool // classes and names of all cases
}

type junitSuite struct {
	Package    string          `xml:"package,attr"`
	ID         int             `xml:"id,attr"`
	Name       string          `xml:"name,attr"`
	Timestamp  string          `xml:"timestamp,attr"` // UTC, without a zone
	Hostname   string          `xml:"hostname,attr"`
	Tests      int             `xml:"tests,attr"`
	Failures   int             `xml:"failures,attr"`
	Errors     int             `xml:"errors,attr"`
	Skipped    int             `xml:"skipped,attr"`
	Time       string          `xml:"time,attr"` // seconds
	Properties []junitProperty `xml:"properties>property"`
	Cases      []junitCase     `xml:"testcase"`
	Out        string          `xml:"system-out"`
	Err        string          `xml:"system-err"`
}

type junitProperty struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value,attr"`
}

type junitCase struct {
	Name    string        `xml:"name,attr"`
	Class   string        `xml:"classname,attr"`
	Time    string        `xml:"time,attr"`
	Failure *junitProblem `xml:"failure"`
	Error   *junitProblem `xml:"error"`
	Skipped *junitSkipped `xml:"skipped"`
}

type junitProblem struct {
	Message string `xml:"message,attr"`
	Type    string `xml:"type,attr"`
	Text    string `xml:",chardata"`
}

type junitSkipped struct {
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"` // repeats the message, because GitLab shows only the content
}

func skippedBecause(reason string) *junitSkipped {
	return &junitSkipped{Message: junitText(reason), Text: junitText(reason)}
}

// writeJUnit writes a suite per run, a case per check of its verdict and per
// expectation of its scenario; of a gate, a case per metric.
func writeJUnit(o *output, docs []Document, _ Options) error {
	all := junitSuites{names: map[[2]string]bool{}}
	for _, d := range lists.Pointers(docs) {
		if d.Kind() == Verdict {
			for _, s := range gateSuites(d) {
				all.add(s)
			}
			continue
		}
		for j := range d.Result.Runs {
			all.add(runSuite(d, &d.Result.Runs[j]))
		}
		for _, s := range missingSuites(d) {
			all.add(s)
		}
	}
	text, err := xml.MarshalIndent(all, "", "  ")
	o.print("%s%s\n", xml.Header, text)
	return err
}

// add numbers a suite and counts its cases. Of cases with the same class and name GitLab shows one, in
// whatever suites they are, so those that several files have are numbered.
func (all *junitSuites) add(s junitSuite) {
	s.Package, s.Hostname, s.ID = "consbench", "localhost", len(all.Suites)
	for _, c := range lists.Pointers(s.Cases) {
		name := c.Name
		for n := 2; all.names[[2]string{c.Class, c.Name}]; n++ {
			c.Name = name + " (" + strconv.Itoa(n) + ")"
		}
		all.names[[2]string{c.Class, c.Name}] = true
		s.Tests++
		switch {
		case c.Failure != nil:
			s.Failures++
		case c.Error != nil:
			s.Errors++
		case c.Skipped != nil:
			s.Skipped++
		}
	}
	all.Suites = append(all.Suites, s)
}

// addCase appends a case that passes, and returns it.
func (s *junitSuite) addCase(class, name string) *junitCase {
	s.Cases = append(s.Cases, junitCase{Name: junitText(name), Class: junitText(class), Time: "0"})
	return &s.Cases[len(s.Cases)-1]
}

// junitText makes text fit for an attribute: one line without control characters,
// and something where a name must not be empty.
func junitText(s string) string {
	return cmp.Or(strings.TrimSpace(doc.Clean(s)), "-")
}

func junitTime(started string) string {
	t, err := time.Parse(time.RFC3339, started)
	if err != nil || t.Year() < 1 || t.Year() > 9999 {
		t = time.Unix(0, 0)
	}
	return t.UTC().Format("2006-01-02T15:04:05")
}

func junitSeconds(ns int64) string { return strconv.FormatFloat(float64(ns)/1e9, 'f', 6, 64) }

func problem(kind, message string) *junitProblem {
	return &junitProblem{junitText(message), kind, junitText(message)}
}

func properties(pairs ...string) []junitProperty {
	var out []junitProperty
	for i := 0; i < len(pairs); i += 2 {
		out = append(out, junitProperty{pairs[i], doc.Clean(pairs[i+1])})
	}
	return out
}

func environment(e *result.Environment) []junitProperty {
	return properties("version", e.Version, "revision", e.Revision, "go", e.Go, "os", e.OS, "arch", e.Arch, "cpu", e.CPU)
}

// emptySuite returns the suite of a run without its cases, and the class of those cases.
func emptySuite(d *Document, r *result.Run) (s junitSuite, class string) {
	configName := d.Result.ConfigName(r)
	class = r.Name() + junitSettings(configName) + repetition(r)
	s = junitSuite{
		Name: junitText(d.Name + ": " + class), Timestamp: junitTime(d.Result.Started), Time: junitSeconds(r.Wall),
		Properties: append(properties(
			"file", d.Name, "protocol", r.Protocol, "network", r.Network, "nodes", strconv.Itoa(r.Nodes),
			"seed", strconv.FormatUint(r.Seed, 10), "rep", strconv.Itoa(r.Rep), "fingerprint", r.Fingerprint, "name", string(configName),
		), environment(&d.Result.Environment)...),
	}
	return s, class
}

// missingSuites returns a suite with an error for each planned run that did not take place. An interruption is an
// error even if it has affected no run.
func missingSuites(d *Document) (suites []junitSuite) {
	for _, r := range lists.Pointers(d.Result.MissingRuns()) {
		s, class := emptySuite(d, r)
		reason := "an earlier run left the cluster unhealthy"
		if d.Result.Interrupted {
			reason = "the command was interrupted"
		}
		s.addCase(class, "run").Error = problem("not run", "the run was not measured, because "+reason)
		s.addUnjudged(class, d.Result, r)
		suites = append(suites, s)
	}
	affectedRun := len(suites) > 0 || slices.ContainsFunc(d.Result.Runs, func(r result.Run) bool { return r.Interrupted })
	if d.Result.Interrupted && !affectedRun {
		s := junitSuite{Name: junitText(d.Name), Timestamp: junitTime(d.Result.Started), Time: "0"}
		s.Properties = properties("file", d.Name)
		s.addCase("consbench", "run").Error = problem(interrupted, "the command was interrupted")
		suites = append(suites, s)
	}
	return suites
}

// addUnjudged adds a skipped case for each expectation that was not checked against r.
func (s *junitSuite) addUnjudged(class string, file *result.File, r *result.Run) {
	for _, x := range file.Unjudged {
		if x.Protocol == r.Protocol && x.Seed == r.Seed {
			s.addCase(class, "expected "+x.Threshold).Skipped = skippedBecause("not judged, because the run did not complete")
		}
	}
}

func runSuite(d *Document, r *result.Run) junitSuite {
	s, class := emptySuite(d, r)
	cfg := d.Result.Config.Value()
	out := lists.Map(finding.Warnings(&cfg, r), func(w result.Warning) string { return doc.Clean(w.Text) })
	for _, o := range r.Verdict.Omissions {
		out = append(out, doc.Clean(o.Extent+": "+o.Check+": "+o.Reason))
	}
	s.Out = strings.Join(out, "\n")
	one := func(name string) *junitCase { return s.addCase(class, name) }
	if r.Health.Worse() {
		message, steps := result.SplitAdvice(r.Health.Advice())
		p := problem("unhealthy", message)
		for _, step := range steps {
			p.Text += "\nrepair: " + junitText(step)
		}
		one("cluster health").Error = p
	}
	if r.Aborted != "" {
		one("storage quota").Error = problem("aborted", r.Aborted)
	}
	if r.Error != "" {
		one("run").Error = problem("failed", r.Error)
		s.addUnjudged(class, d.Result, r)
		return s
	}
	if r.Interrupted && r.Aborted == "" { // An aborted run has a case of its own.
		one("run").Error = problem(interrupted, "the run was interrupted, so it is shorter than requested")
	}
	for _, c := range r.Verdict.Checks {
		switch t := one(c.Name); {
		case c.Violated():
			t.Failure = problem("check", c.Detail)
		case !c.OK && r.Interrupted:
			t.Skipped = skippedBecause(c.Detail)
		case !c.OK:
			t.Error = problem(undecided, c.Detail)
		}
	}
	for _, o := range r.Verdict.Omissions {
		if o.Extent == result.OmissionSkipped {
			one(o.Check).Skipped = skippedBecause(o.Reason)
		}
	}
	for _, x := range lists.Pointers(d.Result.Expectations) {
		if x.Protocol != r.Protocol || x.Seed != r.Seed {
			continue
		}
		if t := one("expected " + x.Threshold); !r.Verdict.Correct {
			t.Skipped = skippedBecause("the run is " + r.Verdict.Word() + ", so its results are not valid")
		} else if x.IsInconclusive() {
			t.Failure = problem(inconclusive, "expected "+x.Threshold+", found "+runreport.FoundButDoubted(d.Result, x))
		} else if !x.Met {
			t.Failure = problem("expectation", "expected "+x.Threshold+", found "+runreport.Found(d.Result, x))
		}
	}
	s.addUnjudged(class, d.Result, r)
	switch status(r) {
	case interrupted:
		if len(r.Verdict.Checks) == 0 {
			one("verdict").Skipped = skippedBecause("interrupted before any check ran")
		}
	case unchecked:
		one("verdict").Error = problem("unchecked", "no checks were run")
	case undecided:
		if !slices.ContainsFunc(r.Verdict.Checks, func(c result.Check) bool { return !c.OK }) { // a run that is not correct must not pass
			one("verdict").Error = problem(undecided, r.Reason())
		}
	}
	return s
}
