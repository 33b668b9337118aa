package sheet

import (
	"strings"
	"unicode"
)

// Text returns a cell that a spreadsheet shows as the text s. Text that would be taken for a formula gets an apostrophe
// before it, as the OWASP page on CSV injection advises.
func Text(s string) string {
	first := strings.TrimLeftFunc(s, unicode.IsSpace)
	for _, sign := range []string{"=", "+", "-", "@", "\uff1d", "\uff0b", "\uff0d", "\uff20"} { // and their full-width forms
		if strings.HasPrefix(first, sign) {
			return "'" + s
		}
	}
	return s
}
