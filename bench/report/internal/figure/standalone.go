package figure

import (
	"html/template"
	"slices"
	"strings"
)

// Standalone returns the wide drawing with its title above it and paragraphs of notes below it, for use without
// a page. Alarms come directly below the title.
func (d Drawing) Standalone(alarms, notes []string) template.HTML {
	const margin, titleScale = 16, 1.5
	printed := wideSize
	printed.printed = true
	c := d.in(printed)
	title := wrap(c.Title, c.W/titleScale)
	alarms = wrap(strings.Join(alarms, " "), c.W/bold)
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
	for _, note := range notes {
		write("caption", row, wrap(note, c.W))
	}
	c.H = y + margin
	paper := item{Kind: "rect", Class: "paper", X: u(-c.Left), Y: u(-c.Top), X2: u(c.W + 2*c.Left), Y2: u(c.H + c.Top)}
	c.Items = slices.Insert(c.Items, 0, paper)
	return c.html()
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
