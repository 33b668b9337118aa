package secret

import "strings"

// RedactKnown replaces the secrets that were added to the set, in a text that a server or a command has produced.
// Unlike [Set.Redact], it ignores the forms of secrets, and treats a single word like a sentence. A nil set is empty.
func (s *Set) RedactKnown(text string) string {
	if s == nil {
		return text
	}
	for _, e := range s.known {
		if e.anywhere {
			text = strings.ReplaceAll(text, e.text, e.mask)
		} else {
			text = replaceWord(text, e.text, e.mask)
		}
	}
	return text
}
