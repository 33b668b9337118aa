package described

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/described/dialect"
	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// connectionString is what the entries of --endpoints say about the whole cluster.
type connectionString struct {
	protocol.Options
	protocol *protocol.Protocol // of the scheme; nil if there is none, or if it is tcp or tls
	driver   dialect.Dialect    // zero if protocol is nil
	isMasked bool               // it is from a saved result, which lacks the login

	bareLogin string // a login without a colon, which is also in User; see [protocol.Protocol.BareLoginIsPassword]

	ofSentinels bool   // its scheme is that of Redis Sentinels, and its path begins with the name of their primary
	primary     string // that name, if it is given

	// These are collected until the last entry.
	candidates []*dialect.Dialect
	keepsPlus  bool
	parameters []dialect.Parameter
}

const sentinelPort = "26379"

// agree sets *shared to a value that is not empty, and reports whether it had no other one.
func agree(shared *string, value string) bool {
	*shared = cmp.Or(*shared, value)
	return value == "" || *shared == value
}

var errUnknownScheme = errors.New("has an unknown scheme; use HOST:PORT, tls://HOST:PORT for TLS, or a URL such as " +
	"postgresql://HOST/DATABASE")

// addScheme takes a text such as postgresql://, or "".
func (c *connectionString) addScheme(prefix string) error {
	if prefix == "tls://" {
		c.TLSMode = protocol.TLSVerifyFull
	}
	if prefix == "" || prefix == "tcp://" || prefix == "tls://" {
		return nil
	}
	scheme, isKnown := dialect.FindScheme(strings.TrimSuffix(prefix, "://"))
	if !isKnown {
		return errUnknownScheme
	}
	if c.candidates != nil {
		scheme.Dialects = lists.Filter(scheme.Dialects, func(d *dialect.Dialect) bool { return slices.Contains(c.candidates, d) })
	}
	if scheme.Dialects == nil {
		return errors.New("has the scheme of another protocol or driver than an earlier entry; use the same one")
	}
	c.candidates, c.protocol, c.keepsPlus = scheme.Dialects, scheme.Dialects[0].Protocol, scheme.KeepsPlus
	c.TLSMode, c.ofSentinels = max(c.TLSMode, scheme.TLSMode), c.ofSentinels || scheme.OfSentinels
	return nil
}

// addLogin takes the text before the @, or "".
func (c *connectionString) addLogin(login string) error {
	if login == secret.Mask {
		c.isMasked = true
		return nil
	}
	encodedUser, encodedPassword, hasColon := strings.Cut(login, ":")
	user, userErr := url.PathUnescape(encodedUser)
	password, passwordErr := url.PathUnescape(encodedPassword)
	if userErr != nil || passwordErr != nil {
		return errors.New("has a % in its credentials that encodes no character; write it as %25")
	}
	if !agree(&c.User, user) || !agree(&c.Password, password) {
		return errors.New("has other credentials than an earlier entry; use the same ones for all")
	}
	if !hasColon && user != "" {
		c.bareLogin = user
	}
	return nil
}

// addQuery takes the text after the question mark.
func (c *connectionString) addQuery(query string) error {
	if c.keepsPlus {
		query = strings.ReplaceAll(query, "+", "%2B")
	}
	values, err := url.ParseQuery(query)
	if err != nil {
		return errors.New("has invalid options; separate them with &, and write % as %25 and ; as %3B")
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		all := values[name]
		c.parameters = append(c.parameters, dialect.Parameter{Name: name, Value: all[len(all)-1]})
	}
	return nil
}

// addWhole takes a connection string that is not a URL, and returns its addresses.
func (c *connectionString) addWhole(text string) (addresses []string, _ error) {
	s, err := dialect.Parse(text)
	if err != nil {
		return nil, err
	}
	c.candidates, c.protocol = []*dialect.Dialect{s.Dialect}, s.Dialect.Protocol
	c.Options, c.parameters = s.Options, s.Parameters
	if c.User == secret.Mask {
		c.User, c.isMasked = "", true
	}
	return s.Addresses, c.addQuery(s.Query)
}

// applyOptions is called after the last entry.
func (c *connectionString) applyOptions() error {
	if c.candidates == nil && c.parameters != nil {
		return errors.New("options need the scheme of their driver; begin the address with one, such as postgresql://")
	}
	if c.candidates == nil {
		return nil
	}
	c.driver = *dialect.Choose(c.candidates, c.parameters)
	c.isMasked = c.isMasked || slices.ContainsFunc(c.parameters, func(p dialect.Parameter) bool { return p.Value == secret.Mask })
	err := c.driver.Apply(&c.Options, c.parameters)
	c.primary = cmp.Or(c.PrimaryName, c.primary)
	return err
}
