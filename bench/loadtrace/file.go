package loadtrace

import (
	"bytes"
	"fmt"
	"os"
	"runtime"
	"sync"

	"github.com/consbench/consbench/bench/support/fserr"
	"github.com/consbench/consbench/bench/support/textfile"
)

const maxFile = 32 << 20 // bytes

// loaded is the outcome of reading a file.
type loaded struct {
	data  []byte
	trace *Trace
	err   error
}

// files maps the name of each file that was read to a loaded. A command resolves its settings many times, but parsing
// a long trace takes a while, and a pipe delivers its content only once.
var files sync.Map

// Load returns the trace that value describes, which is text for [Parse] or the name of a file. Errors about a file
// begin with its name and the position in it.
func Load(value string) (*Trace, error) {
	if runtime.GOOS == "js" || Typed(value) { // A browser has no files, so its build omits their readers.
		return Parse(value)
	}
	info, err := os.Stat(value)
	if err != nil {
		return nil, fmt.Errorf("%q: %w; expected a CSV file of times and rates, or the reply of a Prometheus range query",
			value, fserr.Cause(err))
	}
	entry, _ := files.Load(value)
	file, known := entry.(loaded)
	if known && !info.Mode().IsRegular() {
		return file.trace, file.err
	}
	data, err := textfile.Read(value, maxFile, "a recorded load")
	if err != nil {
		file = loaded{err: fmt.Errorf("%s: %w", value, err)}
	} else if file.data == nil || !bytes.Equal(data, file.data) {
		file = loaded{data: data}
		if file.trace, err = parseFile(data); err != nil {
			file.err = fmt.Errorf("%s:%w", value, err)
		}
	}
	files.Store(value, file)
	return file.trace, file.err
}

// IsIn reports whether path is a regular file from which [Load] would read t.
func (t *Trace) IsIn(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false // Reading it might block.
	}
	current, err := Load(path)
	return err == nil && current.String() == t.String()
}

// parseFile recognizes the format of a file by its content. Errors begin with a line and a column.
func parseFile(data []byte) (*Trace, error) {
	data = textfile.Decode(data)
	content := string(bytes.TrimSpace(data))
	switch {
	case content == "":
		return nil, fileStart.Errorf("the file is empty; %s", tableAdvice)
	case content[0] == '{', bytes.Contains(data, []byte(`"resultType"`)):
		return parsePrometheus(data)
	case Typed(content):
		t, err := Parse(content)
		if err != nil {
			return nil, fileStart.Errorf("%v", err)
		}
		return t, nil
	}
	return parseTable(data)
}
