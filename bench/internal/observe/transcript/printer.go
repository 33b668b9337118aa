package transcript

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// Printer writes events as text: when, who, what. A frame that goes to several peers,
// values that are proposed at once and entries that are committed at once are one line.
type Printer struct {
	Protocol *smr.Protocol
	Print    func(line string) // without its end; a folded one has several
	Group    func([]Event)     // if set, gets the events of each line in place of Print
	Folded   bool              // lines of at most 80 columns, to be read; without it one for each event, to be searched

	group   []Event // a line that what comes next may belong to
	written map[smr.NodeID]smr.Time
}

// Add prints e, with what follows if that belongs to the same line.
func (p *Printer) Add(e Event) {
	switch e.Kind {
	case Accepted, Promised: // the protocol's words for the record say so
		return
	case Written:
		if p.written == nil {
			p.written = make(map[smr.NodeID]smr.Time)
		}
		p.written[e.Node] = e.At
	case Persisted:
		if e.At <= p.written[e.Node] { // on storage that takes no time each write would be told of twice
			return
		}
	}
	if n := len(p.group); n > 0 && !sameLine(&p.group[n-1], &e) {
		p.Flush()
	}
	p.group = append(p.group, e)
	if e.Kind != Sent && e.Kind != Proposed && e.Kind != Committed && e.Kind != Decided {
		p.Flush()
	}
}

// sameLine reports whether e continues the line that last stands in.
func sameLine(last, e *Event) bool {
	if last.Kind != e.Kind || last.Node != e.Node || last.At != e.At {
		return false
	}
	switch e.Kind {
	case Sent:
		return last.Text == e.Text
	case Proposed:
		return true
	case Decided:
		return last.Path == e.Path
	case Committed:
		return last.Last+1 == e.First
	}
	return false
}

// Flush prints the line to which more might have come.
func (p *Printer) Flush() {
	if len(p.group) == 0 {
		return
	}
	if p.Group != nil {
		p.Group(p.group)
		p.group = p.group[:0]
		return
	}
	first := &p.group[0]
	who := "--"
	if first.Node != smr.None {
		who = first.Node.String()
	}
	ms := float64(first.At) / 1e6
	if p.Folded {
		p.Paragraph(fmt.Sprintf("%10.3f  %-3s ", ms, who), p.Sentence(p.group...))
	} else {
		p.Print(fmt.Sprintf("%12.3fms  %-4s %s", ms, who, p.Sentence(p.group...)))
	}
	p.group = p.group[:0]
}

// columns is how wide folded text is.
const columns = 80

// Paragraph prints text behind head, folded. The lines after the first are indented.
func (p *Printer) Paragraph(head, text string) {
	indent := strings.Repeat(" ", len(head))
	if head != "" {
		indent += "  "
	}
	var lines []string
	line := head
	for i, word := range strings.Split(text, " ") {
		switch {
		case i == 0:
			line += word
		case len(line)+1+len(word) > columns:
			lines = append(lines, strings.TrimRight(line, " "))
			line = indent + word
		default:
			line += " " + word
		}
	}
	p.Print(strings.Join(append(lines, line), "\n"))
}
