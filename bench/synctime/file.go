package synctime

import (
	"errors"
	"fmt"
	"math"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/support/textfile"
)

const maxFile = 16 << 20 // bytes

// pipes maps the name of each pipe that was read to a func() (*Distribution, error). A command resolves
// its settings many times, but a pipe delivers its content only once.
var pipes sync.Map

// Load returns the distribution that value describes: text for [Parse], or else the name of a file with etcd's
// metrics or fio's output. file is that name if the file can be read again, and otherwise empty.
func Load(value string) (d *Distribution, file string, err error) {
	d, syntaxErr := Parse(value)
	if syntaxErr == nil {
		return d, "", nil
	}
	info, err := os.Stat(value)
	if err != nil && !os.IsPermission(err) {
		return nil, "", fmt.Errorf("%w; it is also not the name of a file with etcd's metrics or fio's output", syntaxErr)
	}
	read := func() (*Distribution, error) { return readFile(value) }
	if err == nil && !info.Mode().IsRegular() {
		once, _ := pipes.LoadOrStore(value, sync.OnceValues(read))
		d, err = once.(func() (*Distribution, error))()
		return d, "", err
	}
	d, err = read()
	return d, value, err
}

// IsIn reports whether path is a regular file from which [Load] would read d.
func (d *Distribution) IsIn(path string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false // reading it might block
	}
	current, err := readFile(path)
	return err == nil && current.String() == d.String()
}

func readFile(path string) (*Distribution, error) {
	data, err := textfile.Read(path, maxFile, "a measurement of a disk")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	d, err := parseMeasurement(data)
	if at, ok := errors.AsType[*lineError](err); ok {
		path = fmt.Sprintf("%s:%d", path, at.line)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, textfile.WithEncodingAdvice(err, data))
	}
	return d, nil
}

// nanoseconds converts a number from a file without overflow. No run accepts a latency near the limit.
func nanoseconds(n float64) time.Duration {
	const limit = float64(1000 * time.Hour)
	return time.Duration(math.Round(max(-limit, min(n, limit))))
}

// lineError is a mistake in one line of a file.
type lineError struct {
	error
	line int
}

// errorAt returns an error for the line of text that contains the byte at offset.
func errorAt(text string, offset int, format string, args ...any) error {
	return &lineError{fmt.Errorf(format, args...), 1 + strings.Count(text[:offset], "\n")}
}

// pasted undoes what web pages and word processors do to text.
var pasted = strings.NewReplacer("\u00a0", " ", "“", `"`, "”", `"`)

// parseMeasurement recognizes the format of a file by its content.
func parseMeasurement(data []byte) (*Distribution, error) {
	text := pasted.Replace(string(textfile.Decode(data)))
	isEtcd := strings.Contains(text, etcdBucket) || strings.Contains(text, etcd2Bucket)
	isFioJSON := strings.Contains(text, fioVersionKey)
	isFioText := strings.Contains(text, " percentiles (") || strings.Contains(text, "(groupid=")
	switch {
	case isEtcd && (isFioJSON || isFioText):
		return nil, errors.New("has both etcd's metrics and fio's output; keep one of them")
	case strings.Contains(text, prometheusResultKey):
		return parsePrometheus(text)
	case isEtcd:
		return parseEtcd(text)
	case isFioJSON:
		return parseFioJSON(text)
	case isFioText:
		return parseFioText(text)
	}
	return nil, fmt.Errorf("no sync latencies found: expected etcd's metrics with %s, "+
		"or the normal or JSON output of fio --fdatasync=1", etcdBucket)
}
