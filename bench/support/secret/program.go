package secret

import (
	"os"
	"regexp"
	"strings"
	"sync"
)

// The functions in this file are for the commands that start or build the user's program. Results show such a command,
// so only its secrets are replaced. A variable in it, as in TOKEN=$TOKEN, stays, and the command then still works.

// AddProgram adds the secrets that can be recognized in such a command, also if it is quoted for a further shell.
func (s *Set) AddProgram(command string) {
	s.AddConfiguration(" " + strings.ReplaceAll(command, `'\''`, "'"))
}

// OfPrograms returns the secrets of such commands, and of the environment that they inherit.
func OfPrograms(commands ...string) *Set {
	s := new(Set)
	for _, command := range commands {
		s.AddProgram(command)
	}
	s.AddEnvironment(os.Environ())
	return s
}

// Program returns such a command with each secret replaced by [Mask].
func Program(command string) string {
	if command == "" {
		return ""
	}
	command = OfPrograms(command).redactValues(" " + command)[1:] // A short secret needs a space in the text.
	for _, form := range forms() {
		command = form.ReplaceAllStringFunc(command, func(match string) string {
			if endsWithVariable().MatchString(match) {
				return match
			}
			return maskGroup(form, match)
		})
	}
	return command
}

// endsWithVariable matches a login or an option of a URL whose secret is a variable.
var endsWithVariable = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`[:/=]"?\$(?:\{\w+\}|[A-Z_][A-Z_0-9]*)"?@?$`)
})

// IsMasked reports whether such a command has [Mask] where a secret would be, so that it cannot work.
func IsMasked(command string) bool {
	const sample = "sample0of0a0secret"
	filled := strings.ReplaceAll(command, Mask, sample)
	return strings.Count(Program(filled), sample) < strings.Count(filled, sample)
}
