package diagram

import (
	"fmt"
	"html"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

// Lengths of a drawing in user units. A letter is 12 of them high.
const (
	wideSVG   = 800
	narrowSVG = 400
	margin    = 52 // for the instants
	head      = 30 // for the names of replicas
	rowSVG    = 22 // the least between two instants
	lineSVG   = 14 // of text
	letterSVG = 6.8
	smallSVG  = 5.9 // in a narrow drawing
)

// svg is a drawing in the making.
type svg struct {
	*Diagram
	strings.Builder
	nodes []smr.NodeID
	gap   float64
	y     []float64 // of each row
	end   float64

	letter float64
	named  map[int]bool // messages with a label
}

// SVG draws d for a page: 800 units wide, or 400. It has classes and no styles, which are the
// page's. A step has its index in data-step, a message in data-message, and both the instant
// that they show in data-at.
func (d *Diagram) SVG(narrow bool) string {
	text, _ := d.svg(narrow)
	return text
}

// svg returns the drawing and its height.
func (d *Diagram) svg(narrow bool) (string, float64) {
	s := &svg{Diagram: d, letter: letterSVG, named: make(map[int]bool)}
	width, class := float64(wideSVG), "spacetime"
	if narrow {
		width, class, s.letter = narrowSVG, "spacetime narrow", smallSVG
	}
	s.label()
	hidden := 0
	s.nodes, hidden = d.replicas(int(width-margin) / 40)
	s.gap = (width - margin) / float64(len(s.nodes))
	s.place()
	fmt.Fprintf(s, `<svg xmlns="http://www.w3.org/2000/svg" class="%s" viewBox="0 0 %s %s" role="img" aria-label="%s">`,
		class, u(width), u(s.end+10), html.EscapeString(d.summary()))
	for _, id := range s.nodes {
		s.lane(id)
		s.text("name", s.x(id), 16, id.String(), ` text-anchor="middle"`)
	}
	for i := range d.rows {
		s.news(i, width)
	}
	for _, p := range d.allPoints() {
		for _, m := range p.came {
			s.message(m, p.step, s.y[s.rowOf[p.step]], false)
		}
		for _, m := range p.lost {
			s.message(m, p.step, s.y[s.rowOf[p.step]], true)
		}
	}
	for i := range d.rows {
		s.points(i)
	}
	if hidden > 0 {
		s.text("time", margin, s.end+6, doc.Plural(hidden, "replica")+" not shown", "")
	}
	s.WriteString("</svg>")
	return s.String(), s.end + 10
}

// summary is the diagram's text alternative for screen readers.
func (d *Diagram) summary() string {
	messages := lists.SumOf(d.allPoints(), func(p point) int { return len(p.came) })
	return fmt.Sprintf("Space-time diagram of %s: %s between %s", d.trace.Protocol, doc.Plural(messages, "message"), doc.Plural(d.trace.Replicas, "replica"))
}

func u(v float64) string { return fmt.Sprint(math.Round(v*10) / 10) }

// x is where a replica stands.
func (s *svg) x(id smr.NodeID) float64 { return margin + 8 + s.gap*float64(slices.Index(s.nodes, id)) }

// place gives each row its height: more where more time goes by, and room for what is said.
func (s *svg) place() {
	scale := float64(max(longest(s.trace.Messages), 1))
	y, room := float64(head), 0.0
	for i := range s.rows {
		r := &s.rows[i]
		step := float64(rowSVG)
		if i > 0 && r.left.time == 0 {
			step += 3 * rowSVG * min(float64(r.at-s.rows[i-1].at)/scale, 1)
		}
		if r.left.time > 0 {
			step += 2 * rowSVG
		}
		y += max(step, room) + lineSVG*float64(max(len(r.news)-1, 0))
		s.y = append(s.y, y)
		room = lists.MaxOf(r.points, func(p point) float64 { return float64(len(s.wrap(p.says))+1) * lineSVG })
	}
	s.end = y + max(room, rowSVG)
}

// wrap breaks what is said at a replica into lines.
func (s *svg) wrap(says []string) []string {
	return columns.Wrap(strings.Join(says, ", "), int((s.gap-10)/s.letter))
}

// lane is the life of a replica, in stretches in which it is up or down.
func (s *svg) lane(id smr.NodeID) {
	from, down := float64(head-8), s.startsDown(id)
	stretch := func(to float64) {
		class := "replica"
		if down {
			class += " down"
		}
		fmt.Fprintf(s, `<line class="%s" data-node="%d" x1="%s" y1="%s" x2="%s" y2="%s"/>`, class, id, u(s.x(id)), u(from), u(s.x(id)), u(to))
		from = to
	}
	for _, p := range s.allPoints() {
		if p.node == id && p.isDown != down {
			stretch(s.y[s.rowOf[p.step]])
			down = p.isDown
		}
	}
	stretch(s.end)
}

// news draws the time of a row, the summary of the steps omitted before it, and its faults.
func (s *svg) news(i int, width float64) {
	r := &s.rows[i]
	if r.left.time > 0 {
		y := s.y[i] - 1.5*rowSVG - lineSVG*float64(max(len(r.news)-1, 0))
		if len(r.points) == 0 && len(r.news) == 0 {
			y = s.y[i]
		}
		s.text("gap", margin+16, y, r.left.String(), "")
	}
	if len(r.points) > 0 || len(r.news) > 0 {
		if i == 0 || s.rows[i-1].at != r.at {
			s.text("time", margin-6, s.y[i]+4, fmt.Sprintf("%.1f", float64(r.at)/1e6), ` text-anchor="end"`)
		}
	}
	if len(r.news) > 0 {
		fmt.Fprintf(s, `<line class="fault" x1="%d" y1="%s" x2="%s" y2="%s"/>`, margin, u(s.y[i]), u(width), u(s.y[i]))
	}
	for k, text := range r.news {
		s.text("fault", margin+16, s.y[i]-4-lineSVG*float64(len(r.news)-1-k), text, "")
	}
}

// message draws one from where it was sent to where it arrives, or shortly before it.
func (s *svg) message(i, step int, y float64, lost bool) {
	m := &s.trace.Messages[i]
	if !slices.Contains(s.nodes, m.From) || !slices.Contains(s.nodes, m.To) {
		return
	}
	x1, x2, y1, y2 := s.x(m.From), s.x(m.To), s.sentAt(i, y), y
	at, class := m.Came, "message "+strings.ReplaceAll(m.Kind, " ", "-")
	if lost {
		x2 -= math.Copysign(.3*s.gap, x2-x1)
		y1, y2, at, class = y, y+rowSVG, m.Sent, class+" lost"
	}
	length := math.Hypot(x2-x1, y2-y1)
	dx, dy := (x2-x1)/length, (y2-y1)/length
	tip := fmt.Sprintf("M%s %sL%s %sL%s %s", u(x2-9*dx+4*dy), u(y2-9*dy-4*dx), u(x2-3*dx), u(y2-3*dy), u(x2-9*dx-4*dy), u(y2-9*dy+4*dx))
	if lost {
		tip = fmt.Sprintf("M%s %sl8 8m0 -8l-8 8", u(x2-4), u(y2-4))
	}
	fmt.Fprintf(s, `<g class="%s" data-message="%d" data-step="%d" data-at="%d"><title>%s</title><path d="M%s %sL%s %s"/><path class="tip" d="%s"/>`,
		class, i, step, at, html.EscapeString(fmt.Sprintf("%v to %v: %s", m.From, m.To, doc.Clean(m.Text))), u(x1), u(y1), u(x2), u(y2), tip)
	if s.named[i] {
		name := columns.Clip(m.Name, max(int((math.Abs(x2-x1)-16)/s.letter), 8))
		const near = .6 // of the way, where messages to several have parted
		s.text("label", x1+near*(x2-x1), y1+near*(y2-y1)-3, name, ` text-anchor="middle"`)
	}
	s.WriteString("</g>")
}

// sentAt is the height at which a message left: at the upper edge, if that was before.
func (s *svg) sentAt(i int, y float64) float64 {
	if step, ok := s.sent[i]; ok && s.rowOf[step] < len(s.y) {
		return min(s.y[s.rowOf[step]], y-4)
	}
	return min(head-8, y-4)
}

// label chooses the messages that are named: of those that leave together, or arrive together,
// and say the same, the one that goes furthest.
func (s *svg) label() {
	all := lists.FlatMap(s.allPoints(), func(p point) []int { return slices.Concat(p.came, p.lost) })
	far := func(i int) int {
		m := &s.trace.Messages[i]
		return max(int(m.To)-int(m.From), int(m.From)-int(m.To))
	}
	slices.SortStableFunc(all, func(a, b int) int { return far(b) - far(a) })
	said := make(map[string]bool)
	for _, i := range all {
		m := &s.trace.Messages[i]
		leaves, arrives := fmt.Sprint(m.From, m.Sent, m.Came == 0, m.Name), fmt.Sprint(m.Came, m.To, m.Name)
		s.named[i] = !said[leaves] && (m.Came == 0 || !said[arrives])
		said[leaves], said[arrives] = true, true
	}
}

// points draws the steps of an instant and what changes with them.
func (s *svg) points(i int) {
	for _, p := range s.rows[i].points {
		if !slices.Contains(s.nodes, p.node) {
			continue
		}
		x, y := s.x(p.node), s.y[i]
		fmt.Fprintf(s, `<g class="%s" data-step="%d" data-at="%d" data-node="%d"><circle cx="%s" cy="%s" r="4"/>`,
			strings.TrimSpace("step "+p.kind), p.step, s.trace.Steps[p.step].At, p.node, u(x), u(y))
		for k, line := range s.wrap(p.says) {
			s.text("says", x+8, y+float64(k+1)*lineSVG, line, "")
		}
		s.WriteString("</g>")
	}
}

func (s *svg) text(class string, x, y float64, text, more string) {
	fmt.Fprintf(s, `<text class="%s" x="%s" y="%s"%s>%s</text>`, class, u(x), u(y), more, html.EscapeString(doc.Clean(text)))
}
