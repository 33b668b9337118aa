package loadtrace

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"regexp"
	"runtime"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/loadtrace/internal/logtext"
	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

const (
	maxFile  = 32 << 20  // bytes
	maxLines = 1_000_000 // leaves room for a week with one row per second
)

// loaded is the outcome of reading a file, and of each selection from it.
type loaded struct {
	data    []byte
	err     error
	columns map[choice]func() (*recording, error)
	parts   map[Selection]selected
}

type selected struct {
	trace   *Trace
	reading *Reading
	err     error
}

// files holds each file that was read, by its name. A command resolves its settings many times, but parsing a long
// trace takes a while, and a pipe delivers its content only once.
var (
	files      = map[string]*loaded{}
	filesMutex sync.Mutex
)

// Load returns the whole trace that value describes; see [Select].
func Load(value string) (*Trace, error) {
	t, _, err := Select(value, Selection{})
	return t, err
}

// Select returns a part of the load that value describes, which is text for [Parse] or the name of a file. Errors about
// a file begin with its name. The caller must not change the results.
func Select(value string, s Selection) (*Trace, *Reading, error) {
	if runtime.GOOS == "js" || Typed(value) { // A browser has no files, so its build omits their readers.
		t, err := Parse(value)
		if err != nil {
			return nil, nil, err
		}
		return recordingOf(t).part(s)
	}
	info, err := os.Stat(value)
	if err != nil {
		return nil, nil, fmt.Errorf("%q: %w; expected a CSV file of rates or requests, a log, "+
			"or a reply of Prometheus or CloudWatch",
			value, fserr.Cause(err))
	}
	filesMutex.Lock()
	defer filesMutex.Unlock()
	if known := files[value]; known == nil || info.Mode().IsRegular() {
		data, err := textfile.Read(value, maxFile, "a recorded load")
		if known == nil || data == nil || !bytes.Equal(data, known.data) {
			files[value] = &loaded{data, err, map[choice]func() (*recording, error){}, map[Selection]selected{}}
		}
	}
	p := files[value].part(s)
	p.err = textfile.WithEncodingAdvice(p.err, files[value].data)
	if _, hasPosition := errors.AsType[*sheet.Error](p.err); hasPosition {
		return nil, nil, fmt.Errorf("%s:%w", value, p.err)
	} else if p.err != nil {
		return nil, nil, fmt.Errorf("%s: %w", value, p.err)
	}
	return p.trace, p.reading, nil
}

func (f *loaded) part(s Selection) selected {
	if f.err != nil {
		return selected{err: f.err}
	}
	chosen := choice{column: s.Column, times: s.Times, match: s.Match}
	if f.columns[chosen] == nil {
		f.columns[chosen] = sync.OnceValues(func() (*recording, error) { return parseFile(f.data, chosen) })
	}
	r, err := f.columns[chosen]()
	if err != nil {
		return selected{err: err}
	}
	p, known := f.parts[s]
	if !known {
		p.trace, p.reading, p.err = r.part(s)
		f.parts[s] = p
	}
	return p
}

// IsIn reports whether path is a regular file whose load begins with t.
func (t *Trace) IsIn(path string) bool {
	if info, err := os.Stat(path); t == nil || err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false // Reading it might block.
	}
	current, _, err := Select(path, Selection{Length: t.Length()})
	return err == nil && current.String() == t.String()
}

// parseFile returns the reading of a file that fits a choice. If several fit, the error lists them.
func parseFile(data []byte, chosen choice) (*recording, error) {
	match, err := regexp.Compile(chosen.match)
	if err != nil {
		return nil, fmt.Errorf("--rate-match: %w; put a backslash before a character that stands for itself", err)
	}
	read, err := readerOf(textfile.Decode(data), match)
	if err != nil {
		return nil, err
	}
	r, err := read(chosen)
	if a, isAmbiguous := errors.AsType[*ambiguity](err); isAmbiguous {
		return nil, a.explain(read, chosen)
	}
	return r, err
}

// readerOf parses a file, whose format it recognizes by the content. Of a log or a table, it takes the lines that match.
func readerOf(data []byte, match *regexp.Regexp) (reader, error) {
	text := string(data)
	content := strings.TrimSpace(text)
	switch {
	case content == "":
		return nil, fileStart.Errorf("the file is empty; %s", tableAdvice)
	case isJSON(data):
		return readerOfReply(data)
	case Typed(content):
		t, err := Parse(content)
		return func(choice) (*recording, error) { return recordingOf(t), nil }, err
	case strings.Count(text, "\n") > maxLines:
		return nil, fileStart.Errorf("the file has more than %s lines, which is the limit; "+
			"export a shorter time or a longer step", workload.Count(maxLines))
	}
	file := logtext.Split(text, match)
	if !file.SelectsAny() {
		return nil, fmt.Errorf("no line matches --rate-match %s", quoteArgument(match.String()))
	}
	if file.SelectsOnlyBlanks() {
		return nil, fmt.Errorf("no request matches --rate-match %s, which selects only blank lines", quoteArgument(match.String()))
	}
	if log := file.Log(); log != nil {
		return (&textLog{log, data}).read, nil
	}
	if content[0] == '{' && match.String() == "" { // The error says where the JSON is damaged.
		return readerOfReply(data)
	}
	return parseTable(data, file)
}
