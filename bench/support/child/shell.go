package child

import (
	"regexp"
	"slices"
	"strings"
)

// wordPart matches a character or a quotation within a word of a shell command, or the operator in 2>&1.
const wordPart = `(?:[<>]&|[^\s'"\\;&|()#\x60]|'[^']*'|"(?:[^"\\]|\\.)*"|\\.)`

// lastProgram matches simple commands that are joined by &&. It captures the first word of the last one
// that is not an assignment.
var lastProgram = regexp.MustCompile(`^(?:(?:` + wordPart + `| )+&&)* *` +
	`(?:\w+=` + wordPart + `* +)*` +
	`(` + wordPart + `+)(?:` + wordPart + `| )*$`)

// ShellScript returns the argument of sh -c that runs a long-lived command. In a simple command, or several
// that are joined by &&, the last program replaces the shell, so that the exit status and the resource usage
// of the process are its own. ShellScript then also returns the word that names that program. Any other
// command stays unchanged.
func ShellScript(command string) (script, program string) {
	match := lastProgram.FindStringSubmatchIndex(command)
	if match == nil {
		return command, ""
	}
	start, end := match[2], match[3]
	program = command[start:end]
	if slices.Contains([]string{"exec", "eval", "command", "source", "exit", ".", "!"}, program) {
		return command, "" // These are part of the shell.
	}
	return command[:start] + "exec " + command[start:], program
}

// Quote quotes a word for any POSIX shell.
func Quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
