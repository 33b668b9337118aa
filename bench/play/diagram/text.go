package diagram

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/columns"
)

// Terminal says what a drawing in characters may use.
type Terminal struct {
	Width   int // columns; 0: 80
	Unicode bool
	Color   bool
}

// Widths in columns.
const (
	clock   = 8  // what the instants take
	closest = 12 // from one replica to the next
)

// signs are the characters of a drawing.
type signs struct{ alive, down, line, right, left, lost, step, cross rune }

var (
	unicodeSigns = signs{'│', '┊', '─', '>', '<', '×', '●', '┼'}
	asciiSigns   = signs{'|', ':', '-', '>', '<', 'x', 'o', '+'}
)

// Colours, as SGR parameters.
const (
	faint = "2"
	bold  = "1"
	red   = "31"
)

// cell is a character on its place, with its colour.
type cell struct {
	sign  rune
	color string
}

// sheet is a drawing in characters in the making.
type sheet struct {
	Terminal
	signs
	nodes []smr.NodeID
	gap   int // from one replica to the next
	down  map[smr.NodeID]bool
	lines [][]cell
	told  string // the last instant
}

// Text draws d in the columns of a terminal.
func (d *Diagram) Text(o Terminal) string {
	s := &sheet{Terminal: o, signs: asciiSigns, down: map[smr.NodeID]bool{}}
	s.Width = max(cmp.Or(o.Width, 80), 40)
	if o.Unicode {
		s.signs = unicodeSigns
	}
	var hidden int
	s.nodes, hidden = d.replicas((s.Width - clock) / closest)
	s.gap = (s.Width - clock) / len(s.nodes)
	for _, id := range s.nodes {
		s.down[id] = d.startsDown(id)
	}
	head := s.blank()
	s.write(head, 0, fmt.Sprintf("%*s", clock-2, "ms"), faint)
	for _, id := range s.nodes {
		s.write(head, s.x(id), id.String(), bold)
	}
	for i := range d.rows {
		s.row(d, &d.rows[i])
	}
	text := s.String()
	if hidden > 0 {
		text += fmt.Sprintf("(%s not shown)\n", doc.Plural(hidden, "replica"))
	}
	return text
}

// replicas are those to be drawn, at most so many: first of all who takes part.
func (d *Diagram) replicas(most int) (list []smr.NodeID, hidden int) {
	active := make(map[smr.NodeID]int)
	for _, p := range d.allPoints() {
		active[p.node]++
		for _, m := range p.came {
			active[d.trace.Messages[m].From]++
		}
	}
	for i := range d.trace.Replicas {
		list = append(list, smr.NodeID(i+1))
	}
	if len(list) > most {
		slices.SortStableFunc(list, func(a, b smr.NodeID) int { return active[b] - active[a] })
		hidden, list = len(list)-most, list[:most]
		slices.Sort(list)
	}
	return list, hidden
}

// startsDown reports whether a replica is down when the drawing begins.
func (d *Diagram) startsDown(id smr.NodeID) bool {
	first := len(d.trace.Steps)
	for step := range d.rowOf {
		first = min(first, step)
	}
	for i := first - 1; i >= 0; i-- {
		if s := &d.trace.Steps[i]; s.Node == id && s.After != nil {
			return !s.After.Up
		}
	}
	return false
}

// x is the column of a replica.
func (s *sheet) x(id smr.NodeID) int { return clock + s.gap*slices.Index(s.nodes, id) }

// blank appends an empty line.
func (s *sheet) blank() int {
	line := make([]cell, s.Width)
	s.lines = append(s.lines, line)
	return len(s.lines) - 1
}

// alive appends a line in which only time goes by.
func (s *sheet) alive() int {
	n := s.blank()
	for _, id := range s.nodes {
		sign := s.signs.alive
		if s.down[id] {
			sign = s.signs.down
		}
		s.lines[n][s.x(id)] = cell{sign, faint}
	}
	return n
}

// write puts text into a line, as far as that reaches.
func (s *sheet) write(line, x int, text, color string) {
	if !s.Unicode {
		text = doc.ASCII(text)
	}
	for _, r := range text {
		if x >= 0 && x < s.Width {
			s.lines[line][x] = cell{r, color}
		}
		x++
	}
}

// free reports whether a line has nothing from column a up to b but replicas that do nothing.
func (s *sheet) free(line, a, b int) bool {
	for x := max(a, 0); x < min(b, s.Width); x++ {
		if c := s.lines[line][x]; c.sign != 0 && c.sign != s.signs.alive && c.sign != s.signs.down {
			return false
		}
	}
	return true
}

// place is the first line from a given one on with room from column a up to b.
func (s *sheet) place(from, a, b int) int {
	for ; from < len(s.lines); from++ {
		if s.free(from, a, b) {
			return from
		}
	}
	return s.alive()
}

func (s *sheet) row(d *Diagram, r *row) {
	if r.left.time > 0 {
		s.write(s.alive(), s.x(s.nodes[0])+2, " "+columns.Clip(r.left.String(), s.Width-clock-4)+" ", faint)
	}
	if len(r.points) == 0 && len(r.news) == 0 {
		return
	}
	first := len(s.lines)
	for _, text := range r.news {
		n := s.alive()
		s.write(n, s.x(s.nodes[0])+2, " "+columns.Clip(text, s.Width-clock-4)+" ", red)
	}
	for _, a := range d.arrows(r) {
		s.arrow(first, a)
	}
	for i := range r.points {
		s.point(first, &r.points[i])
	}
	if at := fmt.Sprintf("%*.1f", clock-2, float64(r.at)/1e6); len(s.lines) > first && at != s.told {
		s.write(first, 0, at, faint)
		s.told = at
	}
}

// arrow is a message to one or several replicas that arrives everywhere at once.
type arrow struct {
	from  smr.NodeID
	to    []smr.NodeID
	label string
	lost  bool
}

// arrows are the messages of a row, those to several together.
func (d *Diagram) arrows(r *row) (all []arrow) {
	add := func(i int, lost bool) {
		m := &d.trace.Messages[i]
		for k := range all {
			if a := &all[k]; a.from == m.From && a.label == m.Name && a.lost == lost && !slices.Contains(a.to, m.To) {
				a.to = append(a.to, m.To)
				return
			}
		}
		all = append(all, arrow{m.From, []smr.NodeID{m.To}, m.Name, lost})
	}
	for _, p := range r.points {
		for _, m := range p.came {
			add(m, false)
		}
	}
	for _, p := range r.points {
		for _, m := range p.lost {
			add(m, true)
		}
	}
	return all
}

// arrow draws a message, and on the line above what it says if there is no room on its own.
func (s *sheet) arrow(first int, a arrow) {
	a.to = slices.DeleteFunc(a.to, func(id smr.NodeID) bool { return !slices.Contains(s.nodes, id) })
	if len(a.to) == 0 || !slices.Contains(s.nodes, a.from) {
		return
	}
	from := s.x(a.from)
	lo, hi := from, from
	near := s.Width
	for _, id := range a.to {
		lo, hi, near = min(lo, s.x(id)), max(hi, s.x(id)), min(near, max(s.x(id)-from, from-s.x(id)))
	}
	label := columns.Clip(doc.Clean(a.label), s.Width-clock-2)
	color := ""
	if a.lost {
		color = red
	}
	inline := columns.Width(label) <= near-5
	line := s.place(first, lo, hi+1)
	if !inline {
		at := lo + 2
		if columns.Width(label) == s.gap-2 { // do not touch the next replica
			at--
		}
		at = min(at, s.Width-columns.Width(label))
		for !s.free(line, at, at+columns.Width(label)) || line+1 < len(s.lines) && !s.free(line+1, lo, hi+1) {
			if line++; line == len(s.lines) {
				s.alive()
			}
		}
		s.write(line, at, label, color)
		if line++; line == len(s.lines) {
			s.alive()
		}
	}
	for x := lo; x <= hi; x++ {
		sign := s.line
		if c := s.lines[line][x].sign; c == s.signs.alive || c == s.signs.down {
			sign = s.cross
		}
		s.lines[line][x] = cell{sign, color}
	}
	for _, id := range append(a.to, a.from) {
		s.lines[line][s.x(id)] = cell{s.signs.alive, faint}
	}
	for _, id := range a.to {
		head, x := s.right, s.x(id)-1
		if s.x(id) < from {
			head, x = s.left, s.x(id)+1
		}
		if a.lost {
			head = s.signs.lost
		}
		s.lines[line][x] = cell{head, color}
	}
	if inline {
		at := from + (near-columns.Width(label))/2
		if hi == from {
			at = from - near + (near-columns.Width(label)+1)/2
		}
		s.write(line, at-1, " "+label+" ", color)
	}
}

// point writes beside a replica what changes there.
func (s *sheet) point(first int, p *point) {
	if len(p.says) == 0 || !slices.Contains(s.nodes, p.node) {
		s.down[p.node] = p.isDown
		return
	}
	color := bold
	if p.kind == "crash" {
		color = red
	}
	x := s.x(p.node)
	text := columns.Wrap(doc.Clean(strings.Join(p.says, ", ")), min(s.gap, s.Width-x)-3)
	line := first
	for k := 0; k < len(text) && line+k < len(s.lines); k++ {
		if !s.free(line+k, x, x+3+columns.Width(text[k])) {
			line, k = line+k+1, -1
		}
	}
	for k := range text {
		if line+k == len(s.lines) {
			s.alive()
		}
		if k == 0 {
			s.lines[line][x] = cell{s.step, color}
			s.down[p.node] = p.isDown
		}
		s.write(line+k, x+2, text[k], color)
	}
}

// String summarizes the omitted steps.
func (l left) String() string {
	words := []string{doc.Duration(l.time)}
	if l.messages > 0 {
		words = append(words, doc.Plural(l.messages, "message"))
	}
	if l.commits > 0 {
		words = append(words, fmt.Sprintf("%d committed", l.commits))
	}
	return "... " + strings.Join(words, ", ")
}

func (s *sheet) String() string {
	var b strings.Builder
	for _, line := range s.lines {
		for len(line) > 0 && (line[len(line)-1].sign == 0 || line[len(line)-1].sign == ' ') {
			line = line[:len(line)-1]
		}
		color := ""
		for _, c := range line {
			if s.Color && c.color != color {
				if color != "" {
					b.WriteString("\x1b[0m")
				}
				if c.color != "" {
					b.WriteString("\x1b[" + c.color + "m")
				}
				color = c.color
			}
			b.WriteRune(cmp.Or(c.sign, ' '))
		}
		if color != "" {
			b.WriteString("\x1b[0m")
		}
		b.WriteByte('\n')
	}
	return b.String()
}
