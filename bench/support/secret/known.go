package secret

import "strings"

// RedactKnown replaces the secrets that were added to the set. Unlike [Set.Redact], it ignores the forms of secrets, and
// replaces a short one inside a word too. A nil set is empty.
func (s *Set) RedactKnown(text string) string {
	if s == nil {
		return text
	}
	for _, e := range s.known {
		text = strings.ReplaceAll(text, e.text, e.mask)
	}
	return text
}

// IsEmpty reports whether no secret was added to the set.
func (s *Set) IsEmpty() bool { return len(s.known) == 0 }
