package figure

import (
	"html/template"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

// canvas collects the elements of a drawing. Lengths are in SVG user units, and y grows downwards.
type canvas struct {
	size
	ID          string
	Title, Desc string
	H           float64
	Left, Top   float64 // the margins before the origin
	Items       []item
	places      []string // the formatted x values of each curve so far
	note        string   // see Drawing.Note
}

// item is one element of the drawing.
type item struct {
	Kind   string // line, rect, path, text, curve, marks, open (of a group) or close
	Class  string
	X, Y   string
	X2, Y2 string // of a line; width and height of a rectangle
	D      string // of a path
	Text   string // the content of a text, or the name of a curve or of all curves in a group
	Label  string // the tooltips of marks or of a group, or the formatted values of a curve
	XLabel string // the formatted x values of a curve; empty if they equal those of the previous curve, or of SameAs
	SameAs int    // the earlier curve, counted from 1, that has the same x values; 0 if XLabel decides
	Anchor string // of a text
	Link   string // of a group: see doc.Panel
}

const (
	letter = 7.6  // width of a typical letter in a wide font
	bold   = 1.12 // width of bold text relative to normal text
	row    = 15   // height of a line of text
)

// textWidth estimates the width of s in a wide font.
func textWidth(s string) float64 {
	sum := 0.0
	for _, r := range s {
		switch {
		case strings.ContainsRune("iljtfr.,:;|!'()[] /", r):
			sum += 4.6
		case strings.ContainsRune("mwMW@%", r), r >= 0x1100:
			sum += 12
		case r >= 'A' && r <= 'Z', strings.ContainsRune("<>=+#~^", r):
			sum += 9.5
		default:
			sum += 7.6
		}
	}
	return sum
}

// clip shortens s to the width of n typical letters.
func clip(s string, n int) string { return fit(s, letter*float64(max(n, 1))) }

// shortNames returns a replacement for each name if [clip] would make different ones equal, and otherwise nil.
func shortNames(names []string, n int) map[string]string {
	names = lists.Unique(names)
	if len(lists.Distinct(names, func(s string) string { return clip(s, n) })) == len(names) {
		return nil
	}
	short := map[string]string{}
	for i, text := range columns.ClipApart(names, n) {
		short[names[i]] = text
	}
	return short
}

// fit shortens s to the width room, with an ellipsis.
func fit(s string, room float64) string {
	if textWidth(s) <= room {
		return s
	}
	end := 0
	for i, r := range s {
		if textWidth(s[:i]+string(r)+"…") > room {
			break
		}
		end = i + utf8.RuneLen(r)
	}
	return s[:end] + "…"
}

func u(v float64) string {
	return strconv.FormatFloat(math.Round(v*10)/10, 'f', -1, 64)
}

func (c *canvas) line(class string, x1, y1, x2, y2 float64) {
	c.Items = append(c.Items, item{Kind: "line", Class: class, X: u(x1), Y: u(y1), X2: u(x2), Y2: u(y2)})
}

func (c *canvas) rect(class string, x, y, w, h float64) {
	c.Items = append(c.Items, item{Kind: "rect", Class: class, X: u(x), Y: u(y), X2: u(w), Y2: u(h)})
}

// text writes s; anchor is start, middle or end.
func (c *canvas) text(class, anchor string, x, y float64, s string) {
	c.Items = append(c.Items, item{Kind: "text", Class: class, Anchor: anchor, X: u(x), Y: u(y), Text: s})
}

// path adds a path, unless it is empty.
func (c *canvas) path(class, d string) {
	if d != "" {
		c.Items = append(c.Items, item{Kind: "path", Class: class, D: d})
	}
}

// marks adds a path of bands or events. Each subpath has one of labels as its tooltip.
func (c *canvas) marks(class, d string, labels []string) {
	if len(labels) == 0 {
		return
	}
	for i := range labels {
		labels[i] = strings.ReplaceAll(labels[i], "|", "/")
	}
	c.Items = append(c.Items, item{Kind: "marks", Class: class, D: d, Label: strings.Join(labels, "|")})
}

// open starts a group. name applies to its curves, and label is the tooltip of the whole group.
func (c *canvas) open(class, name, label string) {
	c.Items = append(c.Items, item{Kind: "open", Class: class, Text: name, Label: label})
}

func (c *canvas) close() { c.Items = append(c.Items, item{Kind: "close"}) }

// class returns the CSS classes of a mark with the given zero-based style.
func class(base string, style int) string {
	class := base + " s" + string(rune('0'+style%Styles))
	if style >= Styles {
		class += " again" // a thinner line with hollow markers
	}
	return class
}

// numbered reports whether a style uses its number as its marker, because the colours and shapes are
// used up.
func numbered(style int) bool { return style >= 2*Styles }

// markers puts the marker of a style at points.
func (c *canvas) markers(style int, points [][2]float64, size float64) {
	var dots strings.Builder
	for _, p := range points {
		if numbered(style) {
			c.text(class("number name", style), "middle", p[0], p[1]+4, strconv.Itoa(style+1))
			continue
		}
		dots.WriteString(marker(style, p[0], p[1], size))
	}
	c.path(class("dot", style), dots.String())
}

// marker returns the path of a style's marker, centred on x, y.
func marker(style int, x, y, r float64) string {
	p := func(points ...float64) string {
		var corners []string
		for at := range slices.Chunk(points, 2) {
			corners = append(corners, u(x+at[0]*r)+" "+u(y+at[1]*r))
		}
		return "M" + strings.Join(corners, "L") + "Z"
	}
	switch style % Styles {
	case 1:
		return p(-.9, -.9, .9, -.9, .9, .9, -.9, .9)
	case 2:
		return p(0, -1.2, 1.1, .8, -1.1, .8)
	case 3:
		return p(0, -1.35, 1.2, 0, 0, 1.35, -1.2, 0)
	case 4:
		return p(-1.2, -.4, -.4, -.4, -.4, -1.2, .4, -1.2, .4, -.4, 1.2, -.4, 1.2, .4, .4, .4, .4, 1.2, -.4, 1.2, -.4, .4, -1.2, .4)
	case 5:
		return p(-1.1, -.8, 1.1, -.8, 0, 1.2)
	}
	return "M" + u(x-r) + " " + u(y) + "a" + u(r) + " " + u(r) + " 0 1 0 " + u(2*r) + " 0a" + u(r) + " " + u(r) + " 0 1 0 " + u(-2*r) + " 0Z"
}

var svg = template.Must(template.New("svg").Parse(`<svg class="{{.Size}}" viewBox="{{.ViewBox}}" role="img" aria-labelledby="{{.ID}}-t" aria-describedby="{{.ID}}-d" tabindex="0">
<title id="{{.ID}}-t">{{.Title}}</title><desc id="{{.ID}}-d">{{.Desc}}</desc>
{{range .Items}}{{if eq .Kind "line"}}<line class="{{.Class}}" x1="{{.X}}" y1="{{.Y}}" x2="{{.X2}}" y2="{{.Y2}}"/>
{{- else if eq .Kind "text"}}<text class="{{.Class}}" x="{{.X}}" y="{{.Y}}"{{with .Anchor}} text-anchor="{{.}}"{{end}}>{{.Text}}</text>
{{- else if eq .Kind "rect"}}<rect class="{{.Class}}" x="{{.X}}" y="{{.Y}}" width="{{.X2}}" height="{{.Y2}}"/>
{{- else if eq .Kind "path"}}<path class="{{.Class}}" d="{{.D}}"/>
{{- else if eq .Kind "marks"}}<path class="{{.Class}}" d="{{.D}}" data-e="{{.Label}}"/>
{{- else if eq .Kind "curve"}}<path class="{{.Class}}" d="{{.D}}" data-n="{{.Text}}" data-l="{{.Label}}"{{with .XLabel}} data-x="{{.}}"{{end}}{{with .SameAs}} data-s="{{.}}"{{end}}/>
{{- else if eq .Kind "open"}}<g class="{{.Class}}"{{with .Text}} data-n="{{.}}"{{end}}{{with .Label}} data-m="{{.}}"{{end}}{{with .Link}} data-link="{{.}}"{{end}}>
{{- else}}</g>
{{- end}}{{end}}</svg>`))

// ViewBox returns the visible area. The left margin is repeated on the right.
func (c *canvas) ViewBox() string {
	return strings.Join([]string{u(0 - c.Left), u(0 - c.Top), u(c.W + 2*c.Left), u(c.H + c.Top)}, " ")
}

func (c *canvas) html() template.HTML {
	var b strings.Builder
	if err := svg.Execute(&b, c); err != nil {
		panic("figure: " + err.Error()) // the template is fixed, and it writes strings to memory
	}
	return template.HTML(b.String())
}
