package result

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/shellword"
)

var (
	jsonString  = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`"(?:[^"\\]|\\.)*":?`) })
	placeholder = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\{(node|host|id)\}|'\\''`) })
)

// Redact returns a result file of any kind without the passwords, tokens and fault commands that
// earlier releases saved in it. It changes only the strings that contain them, and returns invalid
// JSON unchanged.
func Redact(data []byte) []byte {
	var file any
	if !mayHaveSecrets(data) || json.Unmarshal(data, &file) != nil {
		return data
	}
	r := redaction{whole: map[string]string{}}
	r.collect("", file)
	return jsonString().ReplaceAllFunc(data, func(literal []byte) []byte {
		var text string
		if json.Unmarshal(literal, &text) != nil { // it is a key, which ends in a colon
			return literal
		}
		clean, ok := r.whole[text]
		if !ok {
			clean = r.secrets.Redact(text)
		}
		if clean != text {
			literal, _ = json.Marshal(clean) // a string can always be encoded
		}
		return literal
	})
}

// mayHaveSecrets is a quick test that spares most files from being decoded twice.
func mayHaveSecrets(data []byte) bool {
	signs := []string{`"endpoints"`, `"--kill `, `"--pause `, `"--disconnect `, `"user"`, "user=", `"exec"`, `"--build `}
	return slices.ContainsFunc(signs, func(sign string) bool { return bytes.Contains(data, []byte(sign)) })
}

// redaction holds the secrets that were found in a file.
type redaction struct {
	secrets secret.Set
	whole   map[string]string // replacements for whole strings
}

// collect finds the secrets in a JSON value, which is stored under key.
func (r *redaction) collect(key string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			r.collect(key, field)
		}
		for _, key := range []string{"option", "setting"} { // a difference between sides, or an axis of a sweep
			if name, ok := v[key].(string); ok {
				r.collect(name, v["values"])
			}
		}
	case []any:
		for _, item := range v {
			r.collect(key, item)
		}
	case string:
		clean := config.Redact(key, v)
		switch key {
		case "upgrade_to":
			key = "upgrade-to"
			clean = config.Redact(key, v)
		case "rerun", "renew", "matched":
			clean = config.RedactPart(v)
			r.collectCommand(v, clean)
		case "name":
			clean = config.RedactSide(v)
		}
		if clean != v && v != "none" { // "none" describes a setting without a value
			r.whole[v] = clean
			config.AddSecrets(&r.secrets, key, v)
		}
	}
}

// collectCommand adds the secrets of a program, or the text of a fault command, in a part of the rerun command. Errors
// quoted the latter with its placeholders replaced, so each piece between them is added separately.
func (r *redaction) collectCommand(part, clean string) {
	_, command, _ := strings.Cut(part, " ")
	if part != clean && config.NeedsSecrets(clean) {
		r.secrets.AddProgram(shellword.Unquote(command))
	}
	if part == clean || !strings.HasSuffix(clean, `_COMMAND"`) {
		return
	}
	r.secrets.AddCommand(" " + strings.Trim(command, "'"))
	for _, piece := range placeholder().Split(command, -1) {
		r.secrets.Add(strings.Trim(piece, "' "))
	}
}
