package secret

import (
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Parts of the patterns below.
const (
	word    = `('[^']*'|"[^"]*"|[^\s'";&|]+)`
	options = `(?:[ \t](?:[^\n;&|]|\\\n|\n[ \t]+-)*?)??\s*` // those of one command, which may have several lines
)

// commandForms match the usual ways to pass a secret to a shell command.
var commandForms = sync.OnceValue(func() []*regexp.Regexp {
	return compile(
		names+`\w*(?:=|: *)`+word,
		`\s--?[\w-]*`+names+` +`+word,
		`(?i:[_;]pwd|(?:private|encryption|signing|master|license)[_-]?key)[= ]`+word,
		`[\w-]:([^\s/:]+)@(?:tcp|unix)\(`, // the address of MySQL's driver for Go
		`(?:\s-u|\s--user|_USER)[ =]?['"]?[^\s:]+:`+word,
		`\bsshpass +-p *`+word,
		`\b(?:mysql(?:admin|dump|sh)?|mariadb(?:-admin|-dump)?)`+options+`\s-p`+word,
		`\b(?:redis|valkey|keydb)-cli`+options+`\s-a +`+word,
		`\b(?:Bearer|Basic) +`+word,
		`(?i:authorization['"]?[:=] *['"]?(?:bearer|basic|token|apikey)) +`+word,
		`://(?:[^\s/:]*:)?([^\s/]+)@`,
	)
})

// configurationForms match the further ways to give a secret in a configuration file or a request.
var configurationForms = sync.OnceValue(func() []*regexp.Regexp {
	const (
		quoted   = `('[^'\n]+'|"(?:[^"\\\n]|\\.)+")`
		value    = `('[^'\n]+'|"[^"\n]+"|[^\s'"]+)`
		argument = `('[^'\n]+'|"[^"\n]+"|[^\s'",\]]+)`
	)
	return compile(
		`(?m)(?:^|: )[ \t]*[\w.-]*`+names+`[ \t]+`+value+`[ \t]*(?:[#;].*|//.*)?$`, // requirepass X
		names+`['"]?\s*(?:=>?|:=?)\s*`+quoted,                                      // token = "X", and JSON
		names+`[ \t]+=[ \t]*`+value,
		`<[\w.-]*`+names+`>([^<\n]+)</`,                                 // XML
		`(?i:\bidentified +(?:with +\w+ +)?by|\bpassword) +('[^'\n]+')`, // SQL
		`\b[Cc]ookie['"]?: *['"]?[\w.-]+=([^\s'";]+)`,

		// The directives and the commands of Redis, which may also be lists in YAML.
		`(?i:\bsentinel +(?:auth-pass +\S+|sentinel-pass)) +`+value,
		`(?i:\bset,? +(?:\S+ +)?(?:auth-pass|sentinel-pass|requirepass|masterauth)),? +`+argument,
		`(?:\bredis: *\[?['"]?(?i:auth)|-cli .*\bAUTH)['"]?,? +(?:[\w-]+,? +)?`+argument,
	)
})

// AddCommand adds the secrets that can be recognized in a shell command.
func (s *Set) AddCommand(command string) {
	for _, form := range commandForms() {
		for _, f := range find(form, command) {
			s.addAfter(f.option, strings.Trim(f.value, `'"`))
		}
	}
}

// addAfter adds a secret. option is "", or a short option that may precede it without a space.
func (s *Set) addAfter(option, value string) {
	s.Add(value)
	if option != "" && len(value) >= minWord {
		s.add(option+value, option+Mask, false)
	}
}

// A finding is a likely secret, with its quotes.
type finding struct{ option, value string }

// switches matches an option that has no value although its name suggests a secret, together with the next word.
var switches = sync.OnceValue(func() *regexp.Regexp {
	const (
		toggle     = `(?:no|skip|disable|enable)-[\w-]* `
		optionName = `[a-z][a-z-]*(?:=|$)`
	)
	// A password may begin with a dash, so a word with one dash counts as an option only after a name such as -auth.
	return regexp.MustCompile(`^\s--?(?:` + toggle + `|[\w-]+ +--` + optionName + `|[\w-]*auth +-` + optionName + `)`)
})

// find returns what the first group of a form matches in text, except for the word after a switch.
func find(form *regexp.Regexp, text string) (all []finding) {
	for at := form.FindStringSubmatchIndex(text); at != nil; at = form.FindStringSubmatchIndex(text) {
		f := finding{value: text[at[2]:at[3]]}
		if strings.HasSuffix(text[:at[2]], "-p") {
			f.option = "-p"
		}
		if !switches().MatchString(text[at[0]:at[1]]) {
			all = append(all, f)
		}
		if strings.HasPrefix(f.value, "-") {
			text = text[at[2]-1:] // That word may be an option that has a secret.
		} else {
			text = text[at[1]:]
		}
	}
	return all
}

// redisUsers match a user of Redis with its rules, and the passwords among those rules.
var redisUsers = sync.OnceValues(func() (user, password *regexp.Regexp) {
	return regexp.MustCompile(`(?im)(?:(?:^|: |['"])[ \t]*user|\bsetuser),? .*`), regexp.MustCompile(`[ '"]>([^\s'",\]]+)`)
})

// AddConfiguration adds the secrets that can be recognized in a text with commands, requests and configuration files.
// A placeholder, a variable, the name of a scheme such as Bearer, and the value of a switch are not secrets.
func (s *Set) AddConfiguration(text string) {
	ordinary := []string{"bearer", "basic", "token", "apikey", "true", "false", "none"}
	var all []finding
	for _, form := range slices.Concat(commandForms(), configurationForms()) {
		all = append(all, find(form, text)...)
	}
	user, password := redisUsers()
	for _, rules := range user.FindAllString(text, -1) {
		all = append(all, find(password, rules)...)
	}
	for _, f := range all {
		value := strings.Trim(f.value, `'",`)
		if !strings.HasPrefix(value, "{") { // In YAML, a mapping may end after the value.
			value = strings.TrimRight(value, "}")
		}
		if !reference().MatchString(value) && !slices.Contains(ordinary, strings.ToLower(value)) {
			s.addAfter(f.option, value)
		}
	}
}

// reference matches the start of a placeholder, of a variable or of the substitution of a command.
var reference = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(?:\$?\{[\w.:]+\}|\$[A-Z_][A-Z_0-9]*$|\$\()`) })
