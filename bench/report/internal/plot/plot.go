package plot

import (
	"math"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/columns"
)

// Options say how a plot looks. The zero value is 80 columns of Unicode without
// colour.
type Options struct {
	Width int  // columns; 0 = 80; less than 40 counts as 40, more than 500 as 500
	ASCII bool // nothing but ASCII
	Color bool // ANSI colours, beside the letters
}

const (
	defaultWidth = 80
	minWidth     = 40
	maxWidth     = 500
)

func (o Options) complete() Options {
	if o.Width <= 0 {
		o.Width = defaultWidth
	}
	o.Width = min(max(o.Width, minWidth), maxWidth)
	return o
}

// maxCurves is how many curves a drawing can tell apart: as many as there are letters. More of a
// figure are drawn below them.
const maxCurves = 26

// letter is the name of curve i in a plot.
func letter(i int) rune { return 'a' + rune(i) }

// frame is what axes are made of.
type frame struct {
	side, tail, corner, bottom, tick rune
}

func (o *Options) frame() frame {
	if o.ASCII {
		return frame{'|', ':', '+', '-', '+'}
	}
	return frame{'│', '┊', '└', '─', '┴'}
}

// palette is the colours of curves, in turn.
var palette = [...]string{"36", "33", "35", "32", "34", "31"}

// paint colours text that belongs to a curve; several and none have no colour.
func (o *Options) paint(curve int, text string) string {
	if !o.Color || curve < 0 || strings.TrimSpace(text) == "" {
		return text
	}
	return "\x1b[" + palette[curve%len(palette)] + "m" + text + "\x1b[0m"
}

// text replaces the signs that are not ASCII where only ASCII is wanted.
func (o *Options) text(s string) string {
	if o.ASCII {
		return doc.ASCII(s)
	}
	return s
}

// bold sets off a title.
func (o *Options) bold(text string) string {
	if !o.Color || text == "" {
		return text
	}
	return "\x1b[1m" + text + "\x1b[0m"
}

// drawable reports whether a value has a place on an axis.
func drawable(v float64) bool { return v >= 0 && !math.IsInf(v, 0) }

// right sets text to the right in n columns.
func right(text string, n int) string {
	text = columns.Clip(text, n)
	return strings.Repeat(" ", n-columns.Width(text)) + text
}

func trim(line string) string { return strings.TrimRight(line, " ") }
