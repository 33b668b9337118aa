// Package secret removes passwords, tokens and keys from text that is about to be printed or saved.
//
// A [Set] recognizes a secret in two ways: by its form, such as the user information of a URL, and
// by its value, if that was added to the set.
package secret

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Mask replaces a secret.
const Mask = "***"

// A secret shorter than minWord is replaced only together with its context, as in name:password,
// because it would otherwise match ordinary words and numbers. A secret of at least minUnique bytes
// is assumed not to occur by chance.
const (
	minWord   = 4
	minUnique = 16
)

// names matches the names of parameters and variables that usually hold a secret.
const names = `(?i:pass(?:word|wd|phrase)?|token|secret|api[_-]?key|access[_-]?key|auth|jwt)`

// forms match the secrets that can be recognized in any text. The first group is the secret.
var forms = sync.OnceValue(func() []*regexp.Regexp {
	return compile(
		`://([^\s/]+)@`,
		`[?&]\w*`+names+`=([^\s&,'"]+)`,
		`(?s)(-----BEGIN [A-Z ]*(?:PRIVATE KEY|JWT|SEED)-----.*?(?:-----END [A-Z ]*-----+|$))`,
		`\b(eyJ[\w-]{8,}\.[\w-]{8,}\.[\w-]*)`, // a JSON Web Token
		`\b(S[UAO][A-Z2-7]{56})\b`,            // a NATS seed
	)
})

var variableName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?:^|_)` + names + `(?:_|$)`) })

func compile(patterns ...string) (all []*regexp.Regexp) {
	for _, p := range patterns {
		all = append(all, regexp.MustCompile(p))
	}
	return all
}

// A Set holds known secrets. The zero value is empty, and recognizes secrets only by their form.
type Set struct {
	known []entry // longest first, so that no part of a longer secret is left
}

type entry struct {
	text, mask string
	anywhere   bool // replace it even inside a word or an identifier
}

// inDoubleQuotes escapes a text for the double quotes of a shell.
var inDoubleQuotes = strings.NewReplacer(`\`, `\\`, `"`, `\"`, `$`, `\$`, "`", "\\`")

func (s *Set) add(text, mask string, anywhere bool) {
	quoted := strconv.Quote(text) // Errors often quote a value, as Go or as a shell does.
	inSingleQuotes := strings.ReplaceAll(text, "'", `'\''`)
	for _, text := range []string{text, quoted[1 : len(quoted)-1], inDoubleQuotes.Replace(text), inSingleQuotes} {
		if e := (entry{text, mask, anywhere}); !slices.Contains(s.known, e) {
			s.known = append(s.known, e)
		}
	}
	slices.SortStableFunc(s.known, func(a, b entry) int { return cmp.Compare(len(b.text), len(a.text)) })
}

// Add adds a password or a token.
func (s *Set) Add(value string) {
	if len(value) >= minWord && value != Mask {
		s.add(value, Mask, len(value) >= minUnique)
	}
}

// AddLogin adds the secret of name:password, or of a token, which has no colon.
func (s *Set) AddLogin(login string) {
	s.Add(login)
	if _, password, ok := strings.Cut(login, ":"); ok {
		s.Add(password)
	}
}

// AddEnvironment adds the values of the variables whose names suggest a secret. Each entry has the
// form NAME=VALUE.
func (s *Set) AddEnvironment(environ []string) {
	for _, entry := range environ {
		name, value, _ := strings.Cut(entry, "=")
		if _, err := strconv.ParseBool(value); err != nil && variableName().MatchString(name) {
			s.Add(value)
		}
	}
}

// AddFile adds each line of a key or credentials file.
func (s *Set) AddFile(contents []byte) {
	for line := range strings.Lines(string(contents)) {
		s.Add(strings.TrimSpace(line))
	}
}

// Redact returns text with each secret replaced by [Mask]. A short secret is replaced only where it
// is a whole word of a sentence. A password such as "etcd" therefore does not change an identifier
// such as the name of a protocol.
func (s *Set) Redact(text string) string {
	text = s.redactValues(text)
	for _, form := range forms() {
		text = maskGroup(form, text)
	}
	return text
}

// maskGroup replaces what the first group of a form matches.
func maskGroup(form *regexp.Regexp, text string) string {
	for _, at := range slices.Backward(form.FindAllStringSubmatchIndex(text, -1)) {
		text = text[:at[2]] + Mask + text[at[3]:]
	}
	return text
}

// redactValues is the part of [Set.Redact] that replaces the known secrets.
func (s *Set) redactValues(text string) string {
	isSentence := strings.ContainsAny(text, " \n")
	for _, e := range s.known {
		if e.anywhere {
			text = strings.ReplaceAll(text, e.text, e.mask)
		} else if isSentence {
			text = replaceWord(text, e.text, e.mask)
		}
	}
	return text
}

// replaceWord replaces the occurrences of word that have no letter or digit next to them.
func replaceWord(text, word, mask string) string {
	inWord := func(i int) bool {
		return i >= 0 && i < len(text) && (text[i]|0x20 >= 'a' && text[i]|0x20 <= 'z' || text[i] >= '0' && text[i] <= '9')
	}
	for from := 0; ; {
		i := strings.Index(text[from:], word)
		if i < 0 {
			return text
		}
		i += from
		if from = i + 1; !inWord(i-1) && !inWord(i+len(word)) {
			text, from = text[:i]+mask+text[i+len(word):], i+len(mask)
		}
	}
}

// RedactFields redacts every string that can be reached from the pointer p through exported fields,
// pointers, slices and map values.
func (s *Set) RedactFields(p any) { s.redactValue(reflect.ValueOf(p)) }

func (s *Set) redactValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		if clean := s.Redact(v.String()); clean != v.String() { // other goroutines may share a constant
			v.SetString(clean)
		}
	case reflect.Pointer:
		s.redactValue(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				s.redactValue(v.Field(i))
			}
		}
	case reflect.Slice, reflect.Array:
		for i := range v.Len() {
			s.redactValue(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			s.redactValue(value)
			v.SetMapIndex(key, value)
		}
	}
}

// Error returns an error that wraps err and has a redacted message. It returns err itself if the
// message has no secret.
func (s *Set) Error(err error) error {
	if err == nil {
		return nil
	}
	if clean := s.Redact(err.Error()); clean != err.Error() {
		return &redactedError{clean, err}
	}
	return err
}

type redactedError struct {
	message string
	err     error
}

func (e *redactedError) Error() string { return e.message }
func (e *redactedError) Unwrap() error { return e.err }
