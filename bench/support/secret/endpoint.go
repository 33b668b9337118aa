package secret

import (
	"regexp"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/support/connstring"
)

// The functions in this file take an entry of --endpoints: an address, a part of a URL, or a whole connection string
// in another [connstring.Form].

var (
	// secretOption matches an option of an address that holds a secret. Unlike in a text, only the next option ends it.
	secretOption = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`([?&][\w-]*` + names + `=)([^&]+)`) })

	// secretKeyword matches a keyword that holds a secret. It may be inside the value of another keyword, because
	// libpq reads "user= password=x" as one pair.
	secretKeyword = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`(?:` + names + `|(?i:pwd))\s*=`) })

	jdbcScheme = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^(?:[\w.-]+=)?jdbc:[\w:-]+$`) })
)

// AddEndpoint adds the user information of a server address, and the secrets in its options.
func (s *Set) AddEndpoint(endpoint string) {
	if form := connstring.FormOf(endpoint); form != connstring.List {
		s.add(endpoint, Endpoint(endpoint), true)
		if form == connstring.Keywords {
			s.addKeywords(endpoint)
			return
		}
	}
	for _, match := range secretOption().FindAllStringSubmatch(endpoint, -1) {
		s.Add(match[2])
		if decoded, err := unescape(match[2]); err == nil {
			s.Add(decoded)
		}
	}
	scheme, login, _ := Split(endpoint)
	if login == "" {
		return
	}
	s.add(login+"@", Mask+"@", true)
	if IsNameOfDatabase(login) && strings.Contains(scheme, login) {
		return
	}
	s.AddLogin(login)
	if decoded, err := unescape(login); err == nil {
		s.AddLogin(decoded)
	}
}

// IsNameOfDatabase reports whether credentials are only the name of an SQL server. At that server, they are a user without
// a password, and masking them would hide the name of the run.
func IsNameOfDatabase(login string) bool { return login == "postgres" || login == "mysql" }

func (s *Set) addKeywords(text string) {
	for _, p := range connstring.Pairs(text) {
		if isSecretPair(p) {
			s.Add(p.Value)
			s.Add(p.Decoded())
		}
	}
}

func isSecretPair(p connstring.Pair) bool {
	return p.Decoded() != "" && secretKeyword().MatchString(p.Name+"="+p.Value)
}

// Endpoint returns a server address with its user information and tokens replaced by [Mask]. It replaces the whole of a
// connection string that consbench cannot read, because any part of that may be a password.
func Endpoint(endpoint string) string {
	switch connstring.FormOf(endpoint) {
	case connstring.Keywords:
		return maskKeywords(endpoint)
	case connstring.ADO, connstring.StackExchange:
		return Mask
	}
	if scheme, login, address := Split(endpoint); login != "" {
		endpoint = scheme + Mask + "@" + address
	}
	return new(Set).Redact(secretOption().ReplaceAllString(endpoint, "${1}"+Mask))
}

func maskKeywords(text string) string {
	pairs := connstring.Pairs(text)
	if pairs == nil {
		return Mask
	}
	var masked []string
	for _, p := range pairs {
		if isSecretPair(p) {
			p.Value = Mask
		}
		masked = append(masked, p.Name+"="+p.Value)
	}
	return new(Set).Redact(strings.Join(masked, " "))
}

// WithoutLogin returns a server address without its user information and options.
func WithoutLogin(endpoint string) string {
	if connstring.FormOf(endpoint) == connstring.Keywords {
		address := connstring.Keyword(endpoint, "host") + ":" + connstring.Keyword(endpoint, "port")
		return strings.TrimSuffix(address, ":")
	}
	scheme, _, address := Split(endpoint)
	address, _, _ = strings.Cut(address, "?")
	return scheme + address
}

// Split divides an endpoint of the form [scheme://][login@]address. Unlike url.Parse, it accepts any
// character in the login, because an invalid endpoint appears in error messages.
func Split(endpoint string) (scheme, login, address string) {
	before, after, hasScheme := strings.Cut(endpoint, "://")
	hasScheme = hasScheme && connstring.FormOf(endpoint) != connstring.GoDSN
	if hasScheme && (!strings.Contains(before, ":") || jdbcScheme().MatchString(before)) {
		scheme, endpoint = before+"://", after
	}
	if login, host, found := strings.CutLast(endpoint, "@"); found {
		return scheme, login, host
	}
	return scheme, "", endpoint
}
