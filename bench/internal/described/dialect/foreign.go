package dialect

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// This file refuses the dialects that have no table, and names the URL to write instead. That URL has no credentials. A
// part of the string gets into it only if it looks like a host or a name.

var (
	hostAndPort = regexp.MustCompile(`^(?:\w[\w.-]*|\[[\w:.]+\])(:\d+)?$`)
	plainWord   = regexp.MustCompile(`^[\w.-]+$`)
)

// suggestion is the URL to write.
type suggestion struct {
	hosts          []string
	port, database string // the port is for the hosts that have none
}

// url returns it in quotes. Empty options are left out.
func (s suggestion) url(scheme string, options ...string) string {
	hosts := lists.Map(s.hosts, func(host string) string {
		match := hostAndPort.FindStringSubmatch(strings.TrimSpace(host))
		switch {
		case match == nil:
			return "HOST:PORT"
		case match[1] == "" && plainWord.MatchString(s.port):
			return match[0] + ":" + s.port
		}
		return match[0]
	})
	text := scheme + "://" + strings.Join(hosts, ",")
	if plainWord.MatchString(s.database) {
		text += "/" + s.database
	} else if s.database != "" {
		text += "/DATABASE"
	}
	if options = lists.Filter(options, func(option string) bool { return option != "" }); options != nil {
		text += "?" + strings.Join(options, "&")
	}
	return "'" + text + "'"
}

func refuseWith(what, url string) error {
	return fmt.Errorf("%s, which consbench does not read; write this URL instead:\n  %s\n"+
		"give the credentials with --user NAME:PASSWORD and your application's timeout\n"+
		"with --timeout, and check that the URL verifies the server as your driver does", what, url)
}

// adoPair matches a key and its value, which may be in either kind of quotes.
var adoPair = regexp.MustCompile(`([^=;]+)=\s*((?:"[^"]*")+|(?:'[^']*')+|[^;]*)`)

func refuseADO(text string) error {
	values := map[string]string{}
	for _, match := range adoPair.FindAllStringSubmatch(text, -1) {
		values[simplify(match[1])] = strings.TrimSpace(match[2])
	}
	s := suggestion{
		hosts: strings.Split(cmp.Or(values["host"], values["server"], values["datasource"]), ","),
		port:  values["port"], database: cmp.Or(values["database"], values["initialcatalog"]),
	}
	mode := simplify(values["sslmode"])
	postgresMode := map[string]string{
		"disable": "sslmode=disable", "require": "sslmode=require", "verifyca": "sslmode=verify-ca", "verifyfull": libpq.VerifyOption,
	}[mode]
	mysqlMode := map[string]string{
		"none": "ssl-mode=DISABLED", "required": "ssl-mode=REQUIRED", "verifyca": "ssl-mode=VERIFY_CA", "verifyfull": mysqlURL.VerifyOption,
	}[mode]
	var target string
	if isAmong(simplify(values["targetsessionattributes"]), "primary readwrite") {
		target = libpq.PrimaryOption
	}
	url := s.url("postgresql", postgresMode, target)
	if isNpgsql := values["host"] != "" && values["username"] != ""; !isNpgsql {
		url += "\n  " + s.url("mysql", mysqlMode) + " (for MySQL)"
	}
	return refuseWith("is in the form of ADO.NET drivers such as Npgsql", url)
}

func refuseStackExchange(text string) error {
	var s suggestion
	values := map[string]string{}
	for part := range strings.SplitSeq(text, ",") {
		if name, value, isOption := strings.Cut(part, "="); isOption {
			values[simplify(name)] = strings.TrimSpace(value)
		} else if len(values) == 0 { // A later part may be the rest of a password.
			s.hosts = append(s.hosts, part)
		}
	}
	scheme := "redis"
	if strings.EqualFold(values["ssl"], "true") {
		scheme, s.port = "rediss", "6380"
	}
	s.database = values["defaultdatabase"]
	if primary := values["servicename"]; primary != "" {
		scheme, s.port, s.database = scheme+"+sentinel", "", primary
	}
	return refuseWith("is in the form of StackExchange.Redis", s.url(scheme))
}

// wrappedScheme matches the scheme of a JDBC driver that wraps a known one or has a mode for several hosts.
var wrappedScheme = regexp.MustCompile(`^jdbc:(?:[\w-]+:)*(postgresql|mysql|mariadb)(?::[\w-]+)*://$`)

// RefuseScheme takes the entries of a URL with an unknown scheme. It returns an error with the URL to write if that is
// a variant of a known scheme, and otherwise nil. Such a driver finds the primary in its own way.
func RefuseScheme(entries []string) error {
	scheme, login, rest := secret.Split(strings.Join(entries, ","))
	match := wrappedScheme.FindStringSubmatch(scheme)
	if match == nil {
		return nil
	}
	if strings.Contains(login, "?") { // The @ may be inside the value of an option.
		rest = ""
	}
	rest, _, _ = strings.Cut(rest, "?")
	hosts, database, _ := strings.Cut(rest, "/")
	s := suggestion{hosts: strings.Split(hosts, ","), database: database}
	return refuseWith("has the scheme "+scheme, s.url("jdbc:"+match[1]))
}
