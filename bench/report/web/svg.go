package web

import (
	"cmp"
	"fmt"
	"html/template"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file turns a drawing into an SVG file. Office programs understand little CSS, so the rules of the page's style
// sheet become presentation attributes.

// fileRules style the parts of a chart that a page shows as HTML. They also remove the outline of numbers, which
// covers them in programs that lack paint-order.
const fileRules = `svg text { font-family: Arial, Helvetica, sans-serif; }
svg .paper { fill: var(--paper); } svg .heading { font-size: 16px; font-weight: 600; fill: var(--ink); }
svg .alarm { font-weight: 600; fill: var(--bad); } svg .warning { fill: var(--bad); } svg .number { stroke: none; }
`

var (
	cssRule        = regexp.MustCompile(`([^{}\n]+)\{([^{}]*)\}`)
	cssDeclaration = regexp.MustCompile(`([\w-]+): ([^;\n]+);`)
	// cssSelector matches the selectors for parts of a drawing, such as "svg .strip path.curve.s1:not(.faint)".
	cssSelector = regexp.MustCompile(`^svg (?:\.(\w+) )?(\w*)((?:\.\w+)*)(?::not\(\.(\w+)\))?$`)

	// tagStart matches the end of a group, or a tag up to its classes. Text cannot match, because it is escaped.
	tagStart = regexp.MustCompile(`</g>|<(\w+) class="([^"]*)"`)
	viewBox  = regexp.MustCompile(`viewBox="\S+ \S+ (\S+) (\S+)"`)
)

// styleRule is one declaration with one selector. An empty part of the selector matches everything.
type styleRule struct {
	group, tag, without string // a class of the enclosing group, the element, and a class that it must not have
	classes             []string
	property, value     string
	priority            int
}

func (r *styleRule) matches(tag string, classes, ofGroup []string) bool {
	lacks := func(class string) bool { return !slices.Contains(classes, class) }
	inGroup := r.group == "" || slices.Contains(ofGroup, r.group)
	return inGroup && cmp.Or(r.tag, tag) == tag && lacks(r.without) && !slices.ContainsFunc(r.classes, lacks)
}

// printStyle returns the style sheet with the colors of the light theme on white paper, and with only those values
// that SVG 1.1 programs understand.
func printStyle() string {
	light, _, _ := strings.Cut(Colors, "@media")
	replacements := []string{
		"var(--paper)", "#fff", "font-weight: 600", "font-weight: bold", "font-variant-numeric: tabular-nums;", "",
	}
	for _, property := range cssDeclaration.FindAllStringSubmatch(light, -1) {
		replacements = append(replacements, "var("+property[1]+")", property[2])
	}
	return strings.NewReplacer(replacements...).Replace(rules + fileRules)
}

// drawingRules returns the rules for the parts of a drawing. Later ones override earlier ones.
func drawingRules() (all []styleRule) {
	const perClass, ofImportant = 2, 100
	for _, rule := range cssRule.FindAllStringSubmatch(printStyle(), -1) {
		for selector := range strings.SplitSeq(rule[1], ",") {
			parts := cssSelector.FindStringSubmatch(strings.TrimSpace(selector))
			if parts == nil {
				continue
			}
			for _, declaration := range cssDeclaration.FindAllStringSubmatch(rule[2], -1) {
				value, important := strings.CutSuffix(declaration[2], " !important")
				r := styleRule{
					group: parts[1], tag: parts[2], classes: strings.Split(parts[3], ".")[1:], without: parts[4],
					property: declaration[1], value: value, priority: perClass * strings.Count(selector, "."),
				}
				if r.tag != "" {
					r.priority++
				}
				if important {
					r.priority += ofImportant
				}
				all = append(all, r)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b styleRule) int { return cmp.Compare(a.priority, b.priority) })
	return all
}

// svgFile adds the namespace, the size and the presentation attributes to a drawing.
func svgFile(drawing template.HTML) []byte {
	root, content, _ := strings.Cut(string(drawing), ">")
	root = viewBox.ReplaceAllString(root, `xmlns="http://www.w3.org/2000/svg" width="$1" height="$2" $0`)
	all := drawingRules()
	var ofGroup []string // Groups are never nested.
	content = tagStart.ReplaceAllStringFunc(content, func(start string) string {
		parts := tagStart.FindStringSubmatch(start)
		tag, classes := parts[1], strings.Fields(parts[2])
		if tag == "g" || start == "</g>" {
			ofGroup = classes
			return start
		}
		attributes := map[string]string{}
		for _, r := range all {
			if r.matches(tag, classes, ofGroup) {
				attributes[r.property] = r.value
			}
		}
		for _, name := range slices.Sorted(maps.Keys(attributes)) {
			start += fmt.Sprintf(` %s="%s"`, name, attributes[name])
		}
		return start
	})
	return []byte(root + ">" + content + "\n")
}
