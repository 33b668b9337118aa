package loadtrace

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/support/textfile"
)

const maxFile = 32 << 20 // bytes

// loaded is the outcome of reading a file, and of each selection from it.
type loaded struct {
	data    []byte
	err     error
	columns map[string]func() (*recording, error)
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
		return nil, nil, fmt.Errorf("%q: %w; expected a CSV file of rates or requests, an access log, "+
			"or a reply of Prometheus or CloudWatch",
			value, fserr.Cause(err))
	}
	filesMutex.Lock()
	defer filesMutex.Unlock()
	if known := files[value]; known == nil || info.Mode().IsRegular() {
		data, err := textfile.Read(value, maxFile, "a recorded load")
		if known == nil || data == nil || !bytes.Equal(data, known.data) {
			files[value] = &loaded{data, err, map[string]func() (*recording, error){}, map[Selection]selected{}}
		}
	}
	p := files[value].part(s)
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
	if f.columns[s.Column] == nil {
		f.columns[s.Column] = sync.OnceValues(func() (*recording, error) { return parseFile(f.data, s.Column) })
	}
	r, err := f.columns[s.Column]()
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

// parseFile reads a column of a file, whose format it recognizes by the content.
func parseFile(data []byte, column string) (*recording, error) {
	data = textfile.Decode(data)
	content := string(bytes.TrimSpace(data))
	firstLine, _, _ := strings.Cut(content, "\n")
	parse := parseTable
	switch {
	case content == "":
		return nil, fileStart.Errorf("the file is empty; %s", tableAdvice)
	case isK6JSON(firstLine):
		return nil, fileStart.Errorf("this is the JSON output of k6, which consbench cannot read; " +
			"run k6 with --out csv=results.csv instead")
	case accessTime.MatchString(firstLine) && content[0] != '{':
		parse = parseAccessLog
	case content[0] == '{', bytes.Contains(data, []byte(`"resultType"`)):
		parse = parseReply
	case Typed(content):
		t, err := Parse(content)
		if err != nil {
			return nil, err
		}
		return recordingOf(t), nil
	}
	c, err := parse(data)
	if err != nil {
		return nil, err
	}
	return c.read(column)
}
