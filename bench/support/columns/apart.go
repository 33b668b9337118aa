package columns

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
)

// ClipApart shortens texts to room columns, as [Clip] does, but keeps different texts different. If their beginnings
// are the same, it leaves out the words that all long texts share. As a last resort, it numbers them.
func ClipApart(texts []string, room int) []string {
	long := lists.Unique(lists.Filter(texts, func(s string) bool { return Width(s) > room }))
	var clipped []string
	for _, shorten := range []func(string) string{
		func(s string) string { return s },
		withoutShared(long, pathElement),
		withoutShared(long, plainWord),
		func(s string) string {
			number := " (" + strconv.Itoa(slices.Index(long, s)+1) + ")"
			return Clip(s, max(room-len(number), 0)) + number
		},
	} {
		clipped = lists.Map(texts, func(s string) string {
			if Width(s) <= room {
				return s
			}
			return Clip(shorten(s), room)
		})
		if len(lists.Unique(clipped)) == len(lists.Unique(texts)) {
			break
		}
	}
	return clipped
}

// These match a part of a text with the separators that follow it.
var (
	pathElement = regexp.MustCompile(`[^/\\ ]*[/\\ ]*`)
	plainWord   = regexp.MustCompile(`[\pL\pN]*[^\pL\pN]*`)
)

// withoutShared returns a function that replaces each run of the parts that all texts have by two dots. It keeps
// the indentation.
func withoutShared(texts []string, part *regexp.Regexp) func(string) string {
	owners := map[string]int{} // the number of texts that have each part
	for _, s := range texts {
		for _, p := range lists.Unique(part.FindAllString(s, -1)) {
			owners[p]++
		}
	}
	return func(s string) (short string) {
		for _, p := range part.FindAllString(s, -1) {
			switch {
			case strings.TrimSpace(p) == "" || owners[p] < len(texts):
				short += p
			case !strings.HasSuffix(short, ".."):
				short += ".."
			}
		}
		return short
	}
}
