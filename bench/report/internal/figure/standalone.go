package figure

import (
	"html/template"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// Texts are the words around a drawing that is used without a page.
type Texts struct {
	Alarms      []string // below the title
	Warnings    []string // below the drawing
	Key         string   // how to read the drawing
	Conditions  []string
	Description []string // paragraphs that are not drawn; they must repeat the others, which may be cut short
}

// mostLines limits each kind of text, so that a chart fits on a slide.
const mostLines = 4

// Standalone returns the wide drawing with its title and texts. Long texts are shortened to fit, whereas the <desc>
// element of the SVG file has texts.Description in full.
func (d Drawing) Standalone(texts Texts) template.HTML {
	const margin, titleScale, footerScale = 16, 1.5, .84
	printed := wideSize
	printed.printed = true
	c := d.in(printed)
	title := wrap(c.Title, c.W/titleScale)
	alarms := paragraph(texts.Alarms, c.W/bold)
	c.Desc = strings.Join(lists.Unique(append([]string{c.Desc}, texts.Description...)), "\n")
	c.Left = margin
	c.Top = margin + row*(titleScale*float64(len(title))+float64(len(alarms)))
	y := margin/2 - c.Top
	write := func(class string, height float64, lines []string) {
		for _, line := range lines {
			y += height
			c.text(class, "start", 0, y, line)
		}
	}
	write("heading", titleScale*row, title)
	write("alarm", row, alarms)
	y = c.H
	write("note warning", row, paragraph(texts.Warnings, c.W/footerScale))
	write("note key", row, wrap(texts.Key, c.W/footerScale))
	write("note conditions", row, paragraph(texts.Conditions, c.W/footerScale))
	c.H = y + margin
	paper := item{Kind: "rect", Class: "paper", X: u(-c.Left), Y: u(-c.Top), X2: u(c.W + 2*c.Left), Y2: u(c.H + c.Top)}
	c.Items = slices.Insert(c.Items, 0, paper)
	return c.html()
}

// paragraph joins sentences into lines of the width room. It counts those that do not fit in [mostLines], but always
// keeps the first.
func paragraph(sentences []string, room float64) (lines []string) {
	text := ""
	for i, sentence := range sentences {
		text += " " + strings.TrimSuffix(sentence, ".") + "."
		rest := ""
		if omitted := len(sentences) - i - 1; omitted > 0 {
			rest = " (" + strconv.Itoa(omitted) + " more in the report)"
		}
		if longer := wrap(text+rest, room); i == 0 || len(longer) <= mostLines {
			lines = longer
		}
	}
	return lines
}

// wrap breaks text into lines of the width room. It shortens a word that is longer than a line.
func wrap(text string, room float64) (lines []string) {
	for _, word := range strings.Fields(text) {
		if last := len(lines) - 1; last >= 0 && textWidth(lines[last]+" "+word) <= room {
			lines[last] += " " + word
			continue
		}
		lines = append(lines, fit(word, room))
	}
	return lines
}
