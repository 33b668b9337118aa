package reference

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/consbench/consbench/bench/config"
)

func TestSettingsPage(t *testing.T) {
	rows := map[string][][]string{} // by the heading in the help
	for _, s := range config.RunSettings {
		if !slices.Contains(config.Groups, s.Group) {
			t.Errorf("--%s has the group %q, which is not in config.Groups", s.Name, s.Group)
		}
		if strings.Contains(s.Help, "(default ") || strings.Contains(s.Help, "The default is ") {
			t.Errorf("the help of --%s states its default, which belongs in Default or DefaultHelp", s.Name)
		}
		rows[s.Group] = append(rows[s.Group], []string{namesOf(&s), meaningOf(&s), defaultOf(&s), code(s.Example)})
	}
	var text strings.Builder
	for _, group := range config.Groups {
		text.WriteString("## " + group + "\n\n")
		text.WriteString(table([]string{"Flag, variable and key", "Meaning", "Default", "Example"}, rows[group]))
	}
	checkPage(t, "runs/settings.md", map[string]string{"settings": text.String()})
}

// namesOf returns the flag, the environment variable and the scenario key of s, each on a line of its own.
func namesOf(s *config.Setting) string {
	names := []string{code("--" + s.Name)}
	if s.Short != "" {
		names[0] += ", " + code("-"+s.Short)
	}
	if !s.FlagOnly {
		names = append(names, code(config.Variable(s.Name)))
	}
	switch {
	case s.Key != "" && s.IsList():
		names = append(names, code(s.Key)+" (a list)")
	case s.Key != "":
		names = append(names, code(s.Key))
	}
	return strings.Join(names, "<br>")
}

func meaningOf(s *config.Setting) string {
	meaning := strings.ToUpper(s.Help[:1]) + s.Help[1:] + "."
	if s.NeedsDriver() {
		meaning += " Only consbench-peers has this setting."
	}
	return markedUp(meaning)
}

func defaultOf(s *config.Setting) string {
	switch {
	case s.DefaultHelp != "" && s.DefaultHelp != "-":
		return markedUp(s.DefaultHelp)
	case s.Default != "":
		return s.Default
	case s.IsSwitch():
		return "false"
	}
	return "none"
}

// special matches the parts of a help text that Markdown formats: quoted values, flags, variables, placeholders such
// as {node}, and pages of the manual. Each follows a space or a parenthesis.
var special = regexp.MustCompile(`(?:^|[\s(])(?:'[^']+'|--?[a-z][a-z0-9=-]*|[A-Z]+_[A-Z_]+|\{\w+\}|docs/[\w/-]+\.md)`)

// markedUp converts a help text to Markdown, for a page in docs/runs.
func markedUp(help string) string {
	text := special.ReplaceAllStringFunc(help, func(match string) string {
		word := strings.TrimLeft(match, " (")
		before := strings.TrimSuffix(match, word)
		if page, isPage := strings.CutPrefix(word, "docs/"); isPage {
			return before + "[" + page + "](../" + page + ")"
		}
		return before + code(strings.Trim(word, "'"))
	})
	return flagAndWord.ReplaceAllStringFunc(text, joinValue)
}

var flagAndWord = regexp.MustCompile("`--([a-z-]+)` ([\\w-]+)")

// joinValue moves the word after a flag into the flag's code span, if that word is a value of the flag.
func joinValue(text string) string {
	match := flagAndWord.FindStringSubmatch(text)
	name, word := match[1], match[2]
	s := config.RunSettings.Find(name)
	isNumber := unicode.IsDigit(rune(word[0]))
	if s != nil && (isNumber || slices.Contains(s.Choices, word)) {
		return code("--" + name + " " + word)
	}
	return text
}
