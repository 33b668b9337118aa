package config

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/support/connstring"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/shellword"
	"github.com/consbench/consbench/bench/support/textfile"
)

// commandSettings are the settings whose values are shell commands. Any part of a command may be a
// secret, so a command is never shown.
var commandSettings = []string{"kill", "restart", "pause", "resume", "disconnect", "reconnect"}

// programSettings are the settings whose values start or build the user's program. They are shown without their secrets.
var programSettings = []string{"exec", "upgrade-to", "build"}

// QuoteProgram is like [Quote] for the value of one of those settings, and removes its secrets.
func QuoteProgram(command string) string { return Quote(secret.Program(command)) }

// MaskNote explains a command line for which [NeedsSecrets] is true.
const MaskNote = "replace " + secret.Mask + " with the secrets, which were not saved"

// NeedsSecrets reports whether a part of a command line has a program whose secrets have been removed.
func NeedsSecrets(part string) bool {
	before, _, hasMask := strings.CutLast(part, secret.Mask)
	return hasMask && slices.ContainsFunc(programSettings, func(name string) bool {
		return strings.Contains(before, "--"+name+" ") || strings.Contains(before, name+"=")
	})
}

// CheckUnmasked returns an error if the command of a program was copied from a result without its secrets.
func CheckUnmasked(name, command string) error {
	if !secret.IsMasked(command) {
		return nil
	}
	return wrong(name, "%s stands for a secret that was not saved; replace it with the secret, or with a variable as in TOKEN=$TOKEN",
		secret.Mask)
}

// Redact returns the value of the named setting in a form that may be printed and saved.
func Redact(name, value string) string {
	switch {
	case value == "":
		return ""
	case name == "user" || slices.Contains(commandSettings, name):
		return secret.Mask
	case slices.Contains(programSettings, name):
		return secret.Program(value)
	case name == "endpoints":
		return strings.Join(lists.Map(connstring.Entries(value), secret.Endpoint), ",")
	}
	return value
}

// RedactSide applies [Redact] to the settings in an argument of the form NAME:SETTING=VALUE,... or exec=COMMAND,...
func RedactSide(arg string) string {
	var name string
	if !strings.HasPrefix(arg, "exec=") && !strings.HasPrefix(arg, "server=") {
		end := strings.Index(arg, ":") + 1
		if end == 0 {
			return arg
		}
		name, arg = arg[:end], arg[end:]
	}
	settings := SplitSettings(arg)
	for i, s := range settings {
		if key, value, ok := strings.Cut(s, "="); ok {
			settings[i] = key + "=" + Redact(bareName(key), value)
		}
	}
	return name + strings.Join(settings, ",")
}

// RedactPart removes the secrets from one part of a command line from [Command].
func RedactPart(part string) string {
	flag, word, _ := strings.Cut(part, " ")
	name, isFlag := strings.CutPrefix(flag, "--")
	if !isFlag {
		word = part
	}
	value := shellword.Unquote(word)
	clean := Redact(name, value)
	switch {
	case !isFlag:
		clean = RedactSide(value)
		if clean != value {
			return Quote(clean)
		}
	case slices.Contains(commandSettings, name):
		return flag + ` "$` + strings.ToUpper(name) + `_COMMAND"`
	case name == "over":
		if key, values, ok := strings.Cut(value, "="); ok {
			clean = key + "=" + Redact(bareName(key), values)
		}
	}
	if isFlag && clean != value {
		return flag + " " + Quote(clean)
	}
	return part
}

// bareName returns the name of a setting without spaces and leading dashes.
func bareName(key string) string { return strings.TrimLeft(strings.TrimSpace(key), "-") }

// AddSecrets adds to set the secrets in a value of the named setting.
func AddSecrets(set *secret.Set, name, value string) {
	switch {
	case name == "user":
		set.AddLogin(value)
	case name == "endpoints":
		entries := connstring.Entries(value)
		for _, e := range entries {
			set.AddEndpoint(e)
		}
		if isOneURL := strings.Count(value, "://") == 1; isOneURL || hasSplitLogin(entries) {
			set.AddEndpoint(value)
			set.AddEndpoint(strings.Join(entries, ",")) // This lacks the quotes of a copied command.
		}
	case slices.Contains(commandSettings, name):
		set.AddCommand(value)
	case slices.Contains(programSettings, name):
		set.AddProgram(value)
	}
}

// hasSplitLogin reports whether a list of endpoints seems to have been split at a comma in a
// password, as in nats://name:pass,word@host.
func hasSplitLogin(endpoints []string) bool {
	for i, e := range endpoints {
		_, rest, hasScheme := strings.Cut(e, "://")
		_, port, _ := strings.Cut(rest, ":")
		isAddress := !hasScheme || strings.ContainsAny(rest, "@[/") || strings.Trim(port, "0123456789 ") == ""
		if !isAddress && strings.Contains(strings.Join(endpoints[i+1:], ","), "@") {
			return true
		}
	}
	return false
}

// passwordOption matches the password in a connection string, such as Host=a;Password=b. Its group is the password.
var passwordOption = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`(?i)(?:^|[\s,;?&=])(?:password|passwd|pwd)\s*=\s*([^\s,;]+)`)
})

// maxKeyFile is the size limit of a key or credentials file.
const maxKeyFile = 1 << 20

// Secrets returns the secrets of a run: those in its settings, in its key and credentials files,
// and in environ, which its programs and its fault commands inherit.
func (c *Config) Secrets(environ []string) *secret.Set {
	set := new(secret.Set)
	for i := range serviceSettings {
		s := &serviceSettings[i]
		AddSecrets(set, s.Name, s.Value(c).String())
	}
	set.AddProgram(c.Exec)
	set.AddProgram(c.UpgradeTo)
	for _, path := range []string{c.Service.Key, c.Service.Credentials} {
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() { // a pipe can be read only once
			contents, _ := textfile.Read(path, maxKeyFile, "a key") // the driver reports errors
			set.AddFile(contents)
		}
	}
	set.AddEnvironment(environ)
	return set
}

// namesProgram reports whether an argument may be one of [programSettings], as a flag or in a side of a comparison.
func namesProgram(arg string) bool {
	return slices.ContainsFunc(programSettings, func(name string) bool {
		return arg == "--"+name || strings.Contains(arg, name+"=")
	})
}

// namesServer reports whether a command line has --server with the given value.
func namesServer(args []string, server string) bool {
	position := slices.Index(args, "--server")
	return slices.Contains(args, "--server="+server) || position >= 0 && position+1 < len(args) && args[position+1] == server
}

// SecretsIn returns the secrets in a command line, which need not be valid, and in the environment
// variables of settings.
func SecretsIn(args, environ []string) *secret.Set {
	set := new(secret.Set)
	if slices.ContainsFunc(args, namesProgram) { // The command may lack its quotes, so any argument may be a part of it.
		set.AddProgram(strings.Join(args, " "))
		set.AddEnvironment(environ)
	}
	add := func(name, value string) {
		isUserOfDatabase := name == "user" && secret.IsNameOfDatabase(value) && namesServer(args, value)
		if !isUserOfDatabase {
			AddSecrets(set, name, value)
		}
	}
	for i, arg := range args {
		for _, s := range serviceSettings {
			if arg == "--"+s.Name && i+1 < len(args) {
				add(s.Name, args[i+1])
			}
			if _, value, ok := strings.Cut(arg, s.Name+"="); ok { // a flag, a side of a comparison or an axis of a sweep
				add(s.Name, value)
				for one := range strings.SplitSeq(value, ",") {
					add(s.Name, one)
				}
			}
		}
		if i > 0 && args[i-1] == "--endpoints" {
			addInvalidEndpoints(set, arg)
		} else if before, value, ok := strings.Cut(arg, "endpoints="); ok {
			if before != "--" { // In a side of a comparison, other settings may follow.
				value, _, _ = strings.Cut(value, ",")
			}
			addInvalidEndpoints(set, value)
		}
		for _, match := range passwordOption().FindAllStringSubmatch(arg, -1) { // The shell may have split the string.
			set.Add(match[1])
		}
		if i >= 2 && args[i-2] == "--user" && !strings.HasPrefix(arg, "-") && !strings.Contains(args[i-1], ":") {
			set.Add(arg) // --user NAME PASSWORD
		}
		if strings.Contains(arg, "@") && strings.Contains(arg, ":") { // an endpoint after a space instead of a comma
			AddSecrets(set, "endpoints", arg[strings.IndexByte(arg, '=')+1:])
		}
	}
	for _, entry := range environ {
		variable, value, _ := strings.Cut(entry, "=")
		for _, s := range serviceSettings {
			if variable == Variable(s.Name) {
				AddSecrets(set, s.Name, value)
			}
		}
	}
	return set
}
