package child

import (
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// shellBuiltins are the commands that run programs, or end the shell, and that exec cannot start.
var shellBuiltins = []string{"exec", "eval", "command", "source", "exit", "."}

// ShellScript returns the argument of sh -c that runs a long-lived command. In a simple command, or one that
// follows &&, the program replaces the shell, so that the exit status and the resource usage of the process
// are its own. ShellScript then also returns the word that names that program. Any other command stays unchanged.
func ShellScript(command string) (script, program string) {
	word := lastProgram(command)
	if word == nil {
		return command, ""
	}
	start, end := word.Pos().Offset(), word.End().Offset()
	program = command[start:end]
	if slices.Contains(shellBuiltins, program) {
		return command, ""
	}
	return command[:start] + "exec " + command[start:], program
}

// lastProgram returns the word that names the program which can replace the shell, or nil. It leaves errors of syntax
// to the shell.
func lastProgram(command string) *syntax.Word {
	file, err := syntax.NewParser(syntax.Variant(syntax.LangPOSIX)).Parse(strings.NewReader(command), "")
	if err != nil || len(file.Stmts) != 1 || file.Stmts[0].Background {
		return nil
	}
	last := file.Stmts[0]
	if list, ok := last.Cmd.(*syntax.BinaryCmd); ok && list.Op == syntax.AndStmt {
		last = list.Y // The operator is left-associative.
	}
	call, isSimple := last.Cmd.(*syntax.CallExpr)
	if !isSimple || last.Negated || len(call.Args) == 0 {
		return nil
	}
	return call.Args[0]
}
