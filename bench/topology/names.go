package topology

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// code matches a cloud region code, such as eu-west-3 or us-east4, within a longer name.
var code = regexp.MustCompile(`\b[a-z]+(-[a-z]+)+-?[0-9]+\b`)

// shortName returns a one-word name for a region, for use in faults, lists and flags. It is the
// cloud region code if there is one, and otherwise the words joined by hyphens.
func shortName(s string) string {
	if validName(s) {
		return s
	}
	if c := code.FindString(s); c != "" {
		return c
	}
	return oneWord(s)
}

func oneWord(s string) string {
	words := strings.FieldsFunc(s, func(r rune) bool { return !inName(r) })
	for i, w := range words {
		words[i] = strings.Trim(w, ".-")
	}
	return strings.Join(slices.DeleteFunc(words, func(w string) bool { return w == "" }), "-")
}

func inName(r rune) bool {
	return unicode.IsLetter(r) || unicode.IsMark(r) || unicode.IsDigit(r) || strings.ContainsRune("-_.", r)
}

func validName(s string) bool {
	return s != "" && len(s) <= 64 && !strings.ContainsFunc(s, func(r rune) bool { return !inName(r) })
}

// isAddress reports whether s is an IP address, which may look like a number with thousands separators.
func isAddress(s string) bool {
	_, err := netip.ParseAddr(s)
	return err == nil
}

// letters normalizes a name, so that São Paulo, sao-paulo and SAOPAULO are equal.
func letters(s string) string {
	if isAddress(s) { // Only their punctuation tells 10.0.1.11 from 10.0.11.1.
		return s
	}
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1 // accents among them
	}, decompose(s))
}

// Index returns the index of a region in Regions, or -1 if no region has that name. It ignores
// case, spaces, accents and punctuation. Part of a label is enough if it is unique. For example,
// "EU (Paris) eu-west-3" matches eu-west-3, EU-WEST-3 and paris.
func (m *Matrix) Index(region string) int {
	if i := slices.Index(m.Regions, region); i >= 0 {
		return i
	}
	typed := letters(region)
	if typed == "" {
		return -1
	}
	if i := only(m.Regions, func(name string) bool { return letters(name) == typed }); i >= 0 {
		return i
	}
	return only(m.Labels, func(label string) bool { return strings.Contains(letters(label), typed) })
}

// only returns the index of the single matching name, or -1 if none or several match.
func only(names []string, meant func(string) bool) int {
	i := slices.IndexFunc(names, meant)
	if i >= 0 && slices.ContainsFunc(names[i+1:], meant) {
		return -1
	}
	return i
}

// Name returns the spelling of region used in Regions, or region unchanged if there is no match.
func (m *Matrix) Name(region string) string {
	if i := m.Index(region); i >= 0 {
		return m.Regions[i]
	}
	return region
}
