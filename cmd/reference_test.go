package cmd

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/repotest"
)

var updatesPage = flag.Bool("update", false, "rewrite docs/commands.md")

const commandsPath = "../docs/commands.md"

const commandsOpening = `# Commands

<!-- make reference writes this whole page from the help of the commands. -->

Use this page to look up a command or one of its own flags. The flags that define a run, such as ` + "`--nodes`" + `, are in
[Settings](runs/settings.md), and appear here only if a command gives them another meaning or default.
` + "`consbench COMMAND --help-all`" + ` explains a command, with examples and all the flags that it takes.
`

// leastSharing is the number of commands that must have the same flag for the page to list it only once.
const leastSharing = 3

// TestCommandsPage fails if docs/commands.md is stale. With -update, it rewrites the page instead.
func TestCommandsPage(t *testing.T) {
	root := newRoot(program{protocols: builtin.Protocols(), stdout: io.Discard, stderr: io.Discard})
	fresh := commandsPage(runnableCommands(root))
	if *updatesPage {
		if err := os.WriteFile(commandsPath, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if page := strings.ReplaceAll(repotest.ReadPage(t, commandsPath), "\r\n", "\n"); page != fresh {
		t.Error("docs/commands.md differs from the code that it is generated from; edit the code, and run make reference")
	}
}

// runnableCommands returns the commands below parent, in the order of the help. A command with subcommands is replaced
// by them, except that the shells of completion remain one command.
func runnableCommands(parent *cobra.Command) (commands []*cobra.Command) {
	for _, c := range parent.Commands() {
		switch {
		case !c.IsAvailableCommand():
		case c.HasSubCommands() && c.Name() != "completion":
			commands = append(commands, runnableCommands(c)...)
		default:
			commands = append(commands, c)
		}
	}
	return commands
}

func commandsPage(commands []*cobra.Command) string {
	commonRows := sharedRows(lists.FlatMap(commands, ownFlags))
	isCommon := func(row flagRow) bool { return slices.Contains(commonRows, row) }
	var page strings.Builder
	page.WriteString(commandsOpening)
	for _, c := range commands {
		name := strings.TrimPrefix(c.CommandPath(), "consbench ")
		fmt.Fprintf(&page, "\n## %s\n\n`%s %s`: %s.\n", name, c.Parent().CommandPath(), c.Use, markUp(c.Short))
		flags := ownFlags(c)
		page.WriteString(flagTable(lists.Filter(flags, func(row flagRow) bool { return !isCommon(row) })))
		if common := lists.Filter(flags, isCommon); len(common) > 0 {
			names := lists.Map(common, func(row flagRow) string { return "`--" + row.name + "`" })
			fmt.Fprintf(&page, "\nIt takes these [common flags](#common-flags):\n%s.\n",
				strings.Join(columns.Wrap(strings.Join(names, ", "), 120), "\n"))
		}
	}
	page.WriteString("\n## Common flags\n")
	page.WriteString(flagTable(commonRows))
	return page.String()
}

// sharedRows returns the rows that several commands share. If a flag has several such rows, it returns the first.
func sharedRows(all []flagRow) (common []flagRow) {
	for _, row := range all {
		sharing := lists.Count(all, func(other flagRow) bool { return other == row })
		isListed := slices.ContainsFunc(common, func(other flagRow) bool { return other.name == row.name })
		if sharing >= leastSharing && !isListed {
			common = append(common, row)
		}
	}
	return common
}

// flagRow is a row in a table of flags. All fields except the name are in Markdown.
type flagRow struct {
	name, usage, meaning, defaultValue string
}

// ownFlags returns the flags in the help of c that docs/runs/settings.md lacks, or describes differently.
func ownFlags(c *cobra.Command) (rows []flagRow) {
	c.Flags().VisitAll(func(f *pflag.Flag) {
		value, isSetting := f.Value.(flagValue)
		if !isSetting || f.Hidden {
			return
		}
		s := value.setting
		ofRun := config.RunSettings.Find(s.Name)
		if ofRun != nil && ofRun.Help == s.Help && shownDefault(ofRun) == shownDefault(s) {
			return
		}
		row := flagRow{name: s.Name, usage: "`--" + s.Name + "`", defaultValue: shownDefault(s)}
		switch {
		case s.IsSwitch():
		case len(s.Choices) > 0:
			row.usage += " (`" + strings.Join(s.Choices, "`, `") + "`)"
		default:
			row.usage = "`--" + s.Name + " " + value.Type() + "`"
		}
		if s.Short != "" {
			row.usage = "`-" + s.Short + "`, " + row.usage
		}
		row.meaning = markUp(strings.ToUpper(s.Help[:1]) + s.Help[1:] + ".")
		rows = append(rows, row)
	})
	return rows
}

func shownDefault(s *config.Setting) string {
	switch {
	case s.DefaultHelp != "" && s.DefaultHelp != "-":
		return markUp(s.DefaultHelp)
	case s.IsSwitch():
		return cmp.Or(s.Default, "false")
	}
	return cmp.Or(s.Default, "none")
}

// flagTable formats a Markdown table that begins with an empty line. It returns "" if there are no rows.
func flagTable(rows []flagRow) string {
	if len(rows) == 0 {
		return ""
	}
	var table strings.Builder
	table.WriteString("\n| Flag | Meaning | Default |\n|---|---|---|\n")
	for _, row := range rows {
		for _, cell := range []string{row.usage, row.meaning, row.defaultValue} {
			table.WriteString("| " + strings.ReplaceAll(cell, "|", `\|`) + " ")
		}
		table.WriteString("|\n")
	}
	return table.String()
}

// codeInHelp matches the parts of a help text that Markdown formats: quoted values, flags, variables, placeholders such
// as {node}, and pages of the manual. Each follows a space or a parenthesis.
var codeInHelp = regexp.MustCompile(`(?:^|[\s(])(?:'[^']+'|--?[a-z][a-z0-9=-]*|[A-Z]+_[A-Z_]+|\{\w+\}|docs/[\w/-]+\.md)`)

// markUp converts a help text to Markdown, for a page in docs.
func markUp(help string) string {
	return codeInHelp.ReplaceAllStringFunc(help, func(match string) string {
		word := strings.TrimLeft(match, " (")
		before := strings.TrimSuffix(match, word)
		if page, isPage := strings.CutPrefix(word, "docs/"); isPage {
			return before + "[" + page + "](" + page + ")"
		}
		return before + "`" + strings.Trim(word, "'") + "`"
	})
}
