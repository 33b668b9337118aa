package cmd

import (
	"errors"
	"io"
	"regexp"
	"strings"
	"testing"
)

// exampleFile matches an example with an input file, which only the tests of an installation create.
var exampleFile = regexp.MustCompile(`\.(json|yaml|csv)\b|[|>]`)

// TestHelpExamplesParse checks the flags and the values of the examples, without running them. For those that name
// another host or a public address, it is the only test. The tests in tools/dist run the others.
func TestHelpExamplesParse(t *testing.T) {
	p := program{protocols: protocols, stdout: io.Discard, stderr: io.Discard}
	remote := 0
	for _, example := range examplesOf(p.commands()) {
		example, _, _ = strings.Cut(example, " #")
		if !strings.HasPrefix(example, "consbench ") || exampleFile.MatchString(example) {
			continue
		}
		if strings.Contains(example, "--cluster") || strings.Contains(example, "--listen") {
			remote++
		}
		if err := p.parseOnly(split(t, example)[1:]); err != nil {
			t.Errorf("%s: %v", example, err)
		}
	}
	if remote < 4 {
		t.Errorf("found only %d examples for several machines", remote)
	}
	for _, wrong := range []string{"node --lisen a:1", "run --cluster a:1 --storage tape"} {
		if p.parseOnly(strings.Fields(wrong)) == nil {
			t.Errorf("%s was accepted", wrong)
		}
	}
}

// examplesOf returns the lines of the examples of commands and their subcommands, with continued lines joined.
func examplesOf(commands []command) (lines []string) {
	for _, k := range commands {
		for line := range strings.Lines(strings.ReplaceAll(k.examples, "\\\n", "")) {
			lines = append(lines, strings.TrimSpace(line))
		}
		lines = append(lines, examplesOf(k.commands)...)
	}
	return lines
}

// parseOnly returns the errors in the flags and values of a command line.
func (p program) parseOnly(args []string) error {
	root := p.cobraCommand(withoutAction(command{use: "consbench", commands: p.commands()}))
	root.SetArgs(args)
	root.SilenceUsage, root.SilenceErrors = true, true
	return root.Execute()
}

// withoutAction returns a command that, like its subcommands, only resolves its settings.
func withoutAction(k command) command {
	for i := range k.commands {
		k.commands[i] = withoutAction(k.commands[i])
	}
	k.prepare = nil
	k.run = func(in *invocation) error {
		if strings.HasPrefix(k.use, "run ") {
			_, err := in.Config(in.protocols)
			return err
		}
		_, errs := in.Resolve()
		return errors.Join(errs...)
	}
	return k
}
