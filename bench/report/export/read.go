package export

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Kind is what a file holds.
type Kind uint8

// Kinds of files.
const (
	Result     Kind = iota // of consbench run
	Comparison             // of consbench compare
	Verdict                // of consbench gate
	Elections              // of consbench elections
	Sweep                  // of consbench sweep
	Advice                 // of consbench advise
)

func (k Kind) String() string {
	return [...]string{"a result", "a comparison", "a gate verdict", "an elections result", "a sweep", "an advise result"}[k]
}

// Document is a file that was read. One of its pointers is set.
type Document struct {
	Name       string // as the user gave it
	Result     *result.File
	Comparison *result.Comparison
	Gate       *result.Gate
	Elections  *result.Elections
	Sweep      *result.Sweep
	Advice     *result.Advice

	Rerun []string // the command that repeats it, in parts to keep on one line; may be nil

	// Judged is Comparison with the verdicts of the current rules. If it is set, reports show it instead.
	Judged *result.Comparison
}

// header has the properties that files of all kinds share.
type header struct {
	kind        Kind
	content     any
	started     string
	environment *result.Environment
	interrupted bool
}

func (d *Document) header() header {
	switch {
	case d.Comparison != nil:
		return header{Comparison, d.Comparison, d.Comparison.Started, &d.Comparison.Environment, d.Comparison.Interrupted}
	case d.Gate != nil:
		return header{Verdict, d.Gate, d.Gate.Started, &d.Gate.Environment, d.Gate.Interrupted}
	case d.Elections != nil:
		return header{Elections, d.Elections, d.Elections.Started, &d.Elections.Environment, d.Elections.Interrupted}
	case d.Sweep != nil:
		return header{Sweep, d.Sweep, d.Sweep.Started, &d.Sweep.Environment, d.Sweep.Interrupted}
	case d.Advice != nil:
		return header{Advice, d.Advice, d.Advice.Started, &d.Advice.Environment, false}
	}
	return header{Result, d.Result, d.Result.Started, &d.Result.Environment, d.Result.Interrupted}
}

// Kind says what the document holds.
func (d *Document) Kind() Kind { return d.header().kind }

// Content returns the pointer that is set.
func (d *Document) Content() any { return d.header().content }

// Origin says when (RFC 3339) and where the document was made.
func (d *Document) Origin() (started string, e *result.Environment) {
	h := d.header()
	return h.started, h.environment
}

// MaxFile is the size in bytes that [Read] accepts.
const MaxFile = 256 << 20

// Read reads and validates a result file of any [Kind]. Errors start with name.
func Read(name string, r io.Reader) (Document, error) {
	d := Document{Name: name}
	data, err := textfile.ReadAll(r, MaxFile, "a result file")
	if err == nil {
		err = d.parse(result.Redact(textfile.Decode(data)))
	}
	if err != nil {
		return Document{}, fmt.Errorf("%s: %w", name, err)
	}
	return d, nil
}

func (d *Document) parse(data []byte) (err error) {
	var head struct {
		Schema string `json:"schema"`
	}
	if json.Unmarshal(data, &head) != nil { // result.Parse says what is wrong and where
		head.Schema = result.Schema
	}
	switch head.Schema {
	case result.Schema, "":
		if d.Result, err = result.Parse(data); err == nil {
			overload.Upgrade(d.Result)
		}
	case result.ComparisonSchema:
		d.Comparison, err = decode(data, checkComparison)
	case result.GateSchema:
		d.Gate = new(result.Gate)
		err = result.Unmarshal(data, d.Gate)
	case result.ElectionsSchema:
		d.Elections, err = result.ParseElections(data)
	case result.SweepSchema:
		d.Sweep, err = decode(data, checkSweep)
	case result.AdviceSchema:
		d.Advice, err = decode(data, checkAdvice)
	default:
		if other := result.OtherFile(head.Schema); other != nil {
			return other
		}
		err = fmt.Errorf("schema: %q is not supported; this version reads %s, %s, %s, %s, %s, %s",
			head.Schema, result.Schema, result.ComparisonSchema, result.GateSchema, result.ElectionsSchema, result.SweepSchema, result.AdviceSchema)
	}
	return err
}

// decode decodes a file and validates it with check.
func decode[T any](data []byte, check func(*T) error) (*T, error) {
	file := new(T)
	if err := result.Unmarshal(data, file); err != nil {
		return nil, err
	}
	return file, check(file)
}

// checkComparison validates the indexes that exports rely on.
func checkComparison(c *result.Comparison) error {
	for i, a := range c.Against {
		for _, side := range []int{a.Base, a.Side} {
			if side < 0 || side >= len(c.Sides) {
				return fmt.Errorf("against[%d]: there is no side %d", i, side)
			}
		}
	}
	if len(c.Sides) == 0 {
		return errors.New("sides: the list is empty, so there is nothing to compare")
	}
	for i, row := range c.Scenarios {
		if len(row.Unable) != len(c.Sides) {
			return fmt.Errorf("scenarios[%d].unable: the list must have one entry for each side", i)
		}
		if row.Comparison == nil {
			continue
		}
		if err := checkComparison(row.Comparison); err != nil {
			return fmt.Errorf("scenarios[%d].comparison.%w", i, err)
		}
	}
	return nil
}

// checkAdvice validates the indexes and lists that the report relies on.
func checkAdvice(a *result.Advice) error {
	protocols := 1
	if a.Rival != nil {
		protocols = 2
	}
	switch {
	case a.Place < 0 || a.Place >= len(a.Places):
		return fmt.Errorf("place: index %d is out of range for %d places", a.Place, len(a.Places))
	case a.Timer < 0 || a.Timer >= len(a.Timers):
		return fmt.Errorf("timer: index %d is out of range for %d timers", a.Timer, len(a.Timers))
	case a.Outages == nil && (!a.Leaderless || a.Rival != nil), a.Outages != nil && len(a.Outages.Settings) < protocols*len(a.Timers):
		return errors.New("outages: results are missing for some timers")
	case len(a.Failures) == 0:
		return errors.New("failures: the list is empty; it must start with the case without a failure")
	case len(a.Alternatives) > 0 && a.LeaderCrash() == nil:
		return errors.New("failures: the crash of the leader is missing; the alternatives are compared with it")
	}
	for i := range a.Places {
		if a.Regions > 0 && len(a.Places[i].Regions) == 0 {
			return fmt.Errorf("places[%d].regions: the list is empty", i)
		}
	}
	return nil
}
