package diagram

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// Mermaid writes d as a sequence diagram, for documents whose viewers draw them. Messages
// stand in the order in which they arrive.
func (d *Diagram) Mermaid() string {
	var b strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&b, "    "+format+"\n", args...) }
	b.WriteString("sequenceDiagram\n")
	nodes, _ := d.replicas(d.trace.Replicas)
	for _, id := range nodes {
		line("participant %v", id)
	}
	all := nodes[0].String()
	if len(nodes) > 1 {
		all += "," + nodes[len(nodes)-1].String()
	}
	for i := range d.rows {
		r := &d.rows[i]
		if r.left.time > 0 {
			line("Note over %s: %s", all, literal(r.left.String()))
		}
		for _, text := range r.news {
			line("Note over %s: %s", all, literal(text))
		}
		for _, p := range r.points {
			for _, m := range p.came {
				d.message(line, m, "->>")
			}
		}
		for _, p := range r.points {
			if len(p.says) > 0 {
				line("Note over %v: %s", p.node, literal(strings.Join(p.says, ", ")))
			}
			for _, m := range p.lost {
				d.message(line, m, "-x")
			}
		}
	}
	return b.String()
}

func (d *Diagram) message(line func(string, ...any), i int, arrow string) {
	m := &d.trace.Messages[i]
	if m.From != smr.None && m.To != smr.None {
		line("%v%s%v: %s", m.From, arrow, m.To, literal(m.Name))
	}
}

// end closes a block of a diagram, wherever it stands.
var end = regexp.MustCompile(`(?i)\b(e)(nd)\b`)

// special matches the ASCII characters that may have a meaning in Mermaid.
var special = regexp.MustCompile(`[^[:alnum:][:^ascii:] .,:?()=+/'-]`)

// literal escapes s for Mermaid. Special characters become numeric references, and control characters spaces.
func literal(s string) string {
	s = special.ReplaceAllStringFunc(strings.ToValidUTF8(s, "\ufffd"), func(c string) string {
		if c < " " || c == "\x7f" {
			return " "
		}
		return fmt.Sprintf("#%d;", c[0])
	})
	return end.ReplaceAllString(s, "#101;$2")
}
