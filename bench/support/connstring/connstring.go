// Package connstring recognizes the form of a value of --endpoints, and divides it into entries. The settings and the
// removal of secrets need that much. Package dialect gives a connection string its meaning.
package connstring

import (
	"regexp"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/support/lists"
)

// Form is the syntax of a value of --endpoints.
type Form int

// The forms. Only in a List does a comma separate entries.
const (
	List          Form = iota // addresses, or a URL with one or more hosts
	Keywords                  // libpq's, as in host=a,b port=5432 dbname=app
	GoDSN                     // that of go-sql-driver/mysql, as in name:password@tcp(a:3306)/app
	ADO                       // that of ADO.NET, as in Host=a;Database=app
	StackExchange             // that of StackExchange.Redis, as in a:6380,password=x,ssl=true
)

func pattern(text string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })
}

var (
	twoKeywords   = pattern(`(?s)^\w+\s*=.*[^,\s]\s+\w+\s*=`)
	libpqKeyword  = pattern(`(?:^|\s)(?:host|hostaddr|service|dbname)\s*=\s*[^\s;]+(?:\s|$)`)
	goAddress     = pattern(`(?:^|@)(?:tcp[46]?|unix)\(.*\)/`)
	urlScheme     = pattern(`^(?:[\w.-]+=)?(?:jdbc:[\w:-]+|[\w+-]+)://`)
	adoHost       = pattern(`(?i)^(?:host|server|data source)\s*=[^;]*;|;\s*(?:host|server|data source)\s*=`)
	redisSettings = pattern(`(?i)^[\w.:,\[\] -]+,\s*(?:password|ssl|abortConnect|serviceName|defaultDatabase)=`)

	// quoted matches a value that was copied together with a psql command or the assignment of a variable.
	quoted = pattern(`^(?:psql\s+|(?:export\s+)?[A-Z][A-Z_0-9]*=)?(?:'([^']+)'|"([^"\\]+)")$`)
)

// FormOf returns the form of a value, which need not be valid.
func FormOf(value string) Form {
	isDSN := goAddress().MatchString(value) && !strings.HasPrefix(value, "mysql://") // Its password may begin with //.
	switch {
	case urlScheme().MatchString(value) && !isDSN:
		return List
	case twoKeywords().MatchString(value) && libpqKeyword().MatchString(value):
		return Keywords
	case isDSN:
		return GoDSN
	case adoHost().MatchString(value):
		return ADO
	case redisSettings().MatchString(value):
		return StackExchange
	}
	return List
}

// Entries divides a value at the commas between its entries. It removes the quotes and the start of psql '...' and
// DATABASE_URL="...", as the consoles of providers show them.
func Entries(value string) []string {
	value = strings.TrimSpace(value)
	if match := quoted().FindStringSubmatch(value); match != nil {
		value = strings.TrimSpace(match[1] + match[2])
	}
	if FormOf(value) != List {
		return []string{value}
	}
	return lists.Map(strings.Split(value, ","), strings.TrimSpace)
}

// CountHosts returns the number of addresses in the entries of a value.
func CountHosts(entries []string) int {
	if len(entries) == 1 && FormOf(entries[0]) == Keywords {
		return strings.Count(Keyword(entries[0], "host"), ",") + 1
	}
	return len(entries)
}

// Pair is a keyword with its value, as they were written.
type Pair struct {
	Name  string
	Value string // with its quotes and backslashes
}

var (
	pair = pattern(`(?s)^[\s\v]*([^\s\v=]+)[\s\v]*=[\s\v]*` +
		`('(?:\\.|[^'\\])*'|(?:\\.?|[^\s\v'\\])(?:\\.?|[^\s\v\\])*|$)`)
	escaped = pattern(`(?s)\\(.?)`)
)

// Pairs divides a text in the form [Keywords]. It returns nil if its syntax is wrong.
func Pairs(text string) (all []Pair) {
	for strings.TrimSpace(text) != "" {
		match := pair().FindStringSubmatch(text)
		if match == nil {
			return nil
		}
		all = append(all, Pair{Name: match[1], Value: match[2]})
		text = text[len(match[0]):]
	}
	return all
}

// Decoded returns the value without its quotes and backslashes.
func (p Pair) Decoded() string {
	value := p.Value
	if strings.HasPrefix(value, "'") {
		value = value[1 : len(value)-1]
	}
	return escaped().ReplaceAllString(value, "$1")
}

// Keyword returns the last value of a keyword in a text in the form [Keywords], or "".
func Keyword(text, name string) (value string) {
	for _, p := range Pairs(text) {
		if p.Name == name {
			value = p.Decoded()
		}
	}
	return value
}
