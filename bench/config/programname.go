package config

import (
	"path"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/secret"
)

// launcher matches the words of a command that only start the program which follows them.
var launcher = regexp.MustCompile(`^(env|exec|go|cargo|run|java|node|ruby|perl|(ba)?sh|(python|pypy)[\d.]*)(\.exe)?$`)

// NameOf returns what reports call one of the protocols of c. That is the name of its file for a program or a described
// server, and otherwise the name of the protocol.
func (c *Config) NameOf(protocol string) string {
	if protocol != smr.ExecName {
		return protocol
	}
	return NameOfProgram(c.Exec)
}

// NameOfProgram returns the name of the file that a value of [Config.Exec] runs, or "exec" if it shows none.
func NameOfProgram(exec string) string {
	fileName := func(word string) string { return path.Base(strings.ReplaceAll(strings.Trim(word, `'"`), `\`, "/")) }
	if description, ok := DescriptionOf(exec); ok {
		return fileName(description)
	}
	commands := strings.Split(secret.Program(exec), "&&")
	for word := range strings.FieldsSeq(commands[len(commands)-1]) {
		name := fileName(word)
		isOption := strings.HasPrefix(word, "-") || strings.Contains(word, "=") || strings.Contains(word, secret.Mask)
		isLauncher := launcher.MatchString(name) && (name == word || path.IsAbs(word)) // ./node is the user's own.
		if !isOption && !isLauncher && strings.Trim(name, "./") != "" {
			return name
		}
	}
	return smr.ExecName
}
