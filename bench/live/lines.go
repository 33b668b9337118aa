package live

import (
	"encoding/json"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// LineStart is how every line begins.
const LineStart = `{"kind":`

// head has the keys that all lines have.
type head struct {
	Kind string `json:"kind"`
	Run  int    `json:"run"`
	Name string `json:"name"`
	Time string `json:"time,omitempty"`
	T    int64  `json:"t_ns"`
}

type eventLine struct {
	head
	Length int64  `json:"length_ns,omitempty"`
	Text   string `json:"text"`
}

type secondLine struct {
	head
	Length       int64       `json:"length_ns"`
	Acknowledged uint64      `json:"acknowledged"`
	Failed       uint64      `json:"failed"`
	P50          *smr.Time   `json:"response.p50_ns"`
	P99          *smr.Time   `json:"response.p99_ns"`
	Longest      *smr.Time   `json:"response.max_ns"`
	Leader       *smr.NodeID `json:"leader"`
	Gap          int64       `json:"gap_ns"`
	Outages      int64       `json:"outages_ns"`
}

// Lines writes a line of JSON for each second and each event. The lines wait in memory for a slow reader.
type Lines struct {
	run  int // counts from 1
	name string

	mu      sync.Mutex
	waiting [][]byte // the first one is being written

	added chan struct{} // has room for one signal; closed after the last line
	ended chan error    // has room for the writer's result
}

// WriteLines begins to write to the file that open returns. It calls open in the background, because opening a named
// pipe waits for its reader.
func WriteLines(open func() (io.WriteCloser, error)) *Lines {
	l := &Lines{added: make(chan struct{}, 1), ended: make(chan error, 1)}
	go func() {
		w, err := open()
		if err == nil {
			err = l.copyTo(w)
		}
		l.ended <- err
	}()
	return l
}

// Event implements [bench.Follower].
func (l *Lines) Event(e bench.Event) {
	if e.Kind == bench.PeriodStarts {
		l.run++
		l.name = e.Name
	}
	l.add(eventLine{head: l.head(string(e.Kind), e.Time, e.At), Length: int64(e.Length), Text: e.Text})
}

// Second implements [bench.Follower].
func (l *Lines) Second(s bench.Second) {
	line := secondLine{
		head: l.head("second", s.Time, s.At), Length: int64(s.Length), Acknowledged: s.Responses.Count(), Failed: s.Failed,
		P50: quantile(s.Responses, .5), P99: quantile(s.Responses, .99), Gap: int64(s.Gap), Outages: int64(s.Outages),
	}
	if line.Acknowledged > 0 {
		line.Longest = new(s.Responses.Max())
	}
	if s.Leader != smr.None {
		line.Leader = &s.Leader
	}
	l.add(line)
}

func (l *Lines) head(kind string, timeOfDay time.Time, at time.Duration) head {
	return head{Kind: kind, Run: l.run, Name: l.name, Time: result.FormatTime(timeOfDay), T: int64(at)}
}

// quantile returns nil if h has too few samples for q.
func quantile(h *measure.Histogram, q float64) *smr.Time {
	if value, enough := h.Quantile(q); enough {
		return &value
	}
	return nil
}

func (l *Lines) add(line any) {
	text, err := json.Marshal(line)
	if err != nil {
		panic(err) // A line has only integers and strings.
	}
	l.mu.Lock()
	l.waiting = append(l.waiting, append(text, '\n'))
	l.mu.Unlock()
	select {
	case l.added <- struct{}{}:
	default:
	}
}

// copyTo writes each line with one call, so that a killed run leaves whole lines. It closes w.
func (l *Lines) copyTo(w io.WriteCloser) error {
	for range l.added {
		for lines := l.unwritten(); len(lines) > 0; lines = l.unwritten() {
			if _, err := w.Write(lines[0]); err != nil {
				_ = w.Close()
				return err
			}
			l.mu.Lock()
			l.waiting = l.waiting[1:]
			l.mu.Unlock()
		}
	}
	return w.Close()
}

func (l *Lines) unwritten() [][]byte {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waiting
}

// patience is how long [Lines.Close] waits for a reader that takes no line.
const patience = 2 * time.Second

// Close waits until all lines have been written, or until the reader stops taking them. Its error says how many are
// missing.
func (l *Lines) Close() error {
	close(l.added)
	for {
		before := len(l.unwritten())
		select {
		case err := <-l.ended:
			if missing := len(l.unwritten()); err != nil && missing > 0 {
				return fmt.Errorf("the last %d lines were not written: %w", missing, err)
			}
			return err
		case <-time.After(patience):
		}
		if missing := len(l.unwritten()); missing == before {
			return fmt.Errorf("the last %d lines were not written, because nothing read them for %v", missing, patience)
		}
	}
}
