package described

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/secret"
)

// connectionString is what the entries of --endpoints say about the whole cluster.
type connectionString struct {
	protocol.Options
	protocol *protocol.Protocol // of the scheme; nil if there is none, or if it is tcp or tls
	isMasked bool               // it is from a saved result, which lacks the login
	query    map[string]option  // by the keys of [protocol.Protocol.Options]

	driver    string // as in mysql+pymysql://
	bareLogin string // a login without a colon, which is also in User; see [protocol.Protocol.BareLoginIsPassword]

	ofSentinels bool   // its scheme is that of Redis Sentinels, and its path begins with the name of their primary
	primary     string // that name, if it is given
}

// sentinelSchemes maps the schemes that drivers have for Redis Sentinel to those of Redis.
var sentinelSchemes = map[string]string{
	"sentinel://": "redis://", "redis+sentinel://": "redis://", "rediss+sentinel://": "rediss://",
	"redis-sentinel://": "redis://", "rediss-sentinel://": "rediss://",
}

const sentinelPort = "26379"

// option is an option as it was written.
type option struct{ name, value string }

// agree sets *shared to a value that is not empty, and reports whether it had no other one.
func agree(shared *string, value string) bool {
	*shared = cmp.Or(*shared, value)
	return value == "" || *shared == value
}

// addScheme takes a text such as postgresql://, or "". The name of a driver may follow a plus sign, as in SQLAlchemy.
func (c *connectionString) addScheme(prefix string) error {
	if plain, ok := sentinelSchemes[prefix]; ok {
		prefix, c.ofSentinels = plain, true
	}
	scheme, driver, _ := strings.Cut(strings.TrimSuffix(prefix, "://"), "+")
	c.driver = cmp.Or(c.driver, driver)
	if scheme == "tls" {
		c.TLSMode = protocol.TLSVerifyFull
	}
	if prefix == "" || prefix == "tcp://" || prefix == "tls://" {
		return nil
	}
	for _, p := range protocols {
		mode, isKnown := p.Schemes[scheme]
		if !isKnown || prefix != scheme+"://" && !p.IsSQL {
			continue
		}
		if c.protocol != nil && c.protocol != p {
			return errors.New("has the scheme of another protocol than an earlier entry; use the same one")
		}
		c.protocol, c.TLSMode = p, max(c.TLSMode, mode)
		return nil
	}
	return errors.New("has an unknown scheme; use HOST:PORT, tls://HOST:PORT for TLS, or a URL such as postgresql://HOST/DATABASE")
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
		return errors.New("has a % in its login that encodes no character; write it as %25")
	}
	if !agree(&c.User, user) || !agree(&c.Password, password) {
		return errors.New("has another login than an earlier entry; give only one")
	}
	if !hasColon && user != "" {
		c.bareLogin = user
	}
	return nil
}

var optionName = regexp.MustCompile(`^[A-Za-z][\w.-]*$`)

// addQuery takes the text after the question mark.
func (c *connectionString) addQuery(query string) error {
	values, err := url.ParseQuery(query)
	if err != nil {
		return errors.New("has invalid options; separate them with &, and write % as %25 and ; as %3B")
	}
	for name, all := range values {
		value, key := all[len(all)-1], strings.NewReplacer("-", "", "_", "").Replace(strings.ToLower(name))
		if !optionName.MatchString(name) || value == "" { // It may be the rest of a password.
			return errors.New("has an option that is not NAME=VALUE; write an & in a value as %26")
		}
		if earlier, isRepeated := c.query[key]; isRepeated && earlier.value != value {
			return fmt.Errorf("gives the option %s a second value; give only one", name)
		}
		c.query[key] = option{name, value}
	}
	return nil
}

// MissingPrimaryOption returns the option that the connection string needs so that the application's driver looks for the
// primary, as consbench does. It returns "" if the string has it, or if the addresses are no connection string.
func (d *Description) MissingPrimaryOption() string {
	c := d.flags().connection
	if c.protocol == nil || c.SeeksPrimary {
		return ""
	}
	return c.protocol.PrimaryOption
}

// SilentHostWait returns how long the application's driver waits for a silent host before it tries the next one. It
// returns 0 unless the addresses are a connection string whose driver tries them in turn.
func (d *Description) SilentHostWait() time.Duration {
	const kernelLimit = 127 * time.Second // Linux retries a connection for this long.
	c := d.flags().connection
	if c.protocol == nil || c.protocol.PrimaryOption == "" {
		return 0
	}
	return cmp.Or(c.ConnectTimeout, kernelLimit)
}

// TimeoutOptions returns the names that the application's driver has for the options that limit a new connection and a
// request. A name is "" if that driver has no such option, or if the addresses are no connection string.
func (d *Description) TimeoutOptions() (connect, request string) {
	if c := d.flags().connection; c.protocol != nil && c.protocol.PrimaryOption != "" {
		return "connect_timeout", ""
	}
	return "", ""
}

// applyOptions is called after the last entry. It refuses an unknown option, which might change the result or the
// security of the application's connections.
func (c *connectionString) applyOptions() error {
	if tls, mode := c.query["tls"], c.query["sslmode"]; tls.name != "" && mode.name != "" { // No driver has both.
		return fmt.Errorf("the options %s and %s both choose the use of TLS; give only one", tls.name, mode.name)
	}
	for _, key := range slices.Sorted(maps.Keys(c.query)) {
		o := c.query[key]
		switch {
		case c.protocol == nil:
			return fmt.Errorf("the option %s needs the scheme of its driver; begin the address with one, such as postgresql://", o.name)
		case c.protocol.Options[key] == nil && protective.MatchString(key):
			return c.refuseProtective(o.name)
		case c.protocol.Options[key] == nil:
			return fmt.Errorf("consbench cannot apply the option %s; remove it if the run may differ from your application in that "+
				"(see %s)", o.name, runningGuide)
		case o.value == secret.Mask:
			c.isMasked = true
		default:
			err := c.protocol.Options[key](&c.Options, o.value)
			if errors.Is(err, protocol.ErrProtective) {
				return c.refuseProtective(o.name)
			}
			if err != nil {
				return fmt.Errorf("the option %s %w", o.name, err)
			}
		}
	}
	if c.verifiesName() {
		c.TLSMode = protocol.TLSVerifyFull
	}
	return nil
}

// verifiesName reports whether the driver verifies the name of the server although its mode may not say so.
func (c *connectionString) verifiesName() bool {
	switch {
	case c.protocol == nil, c.TLSMode == protocol.TLSDisabled:
		return false
	case c.ChecksName != nil:
		return *c.ChecksName
	}
	return c.CA != "" && slices.Contains(c.protocol.NameCheckers, c.driver)
}

// protective matches the keys of options that may protect a connection or its login, in any driver.
var protective = regexp.MustCompile(
	`ssl|tls|cert|verif|auth|crypt|secur|trust|cipher|crl|key|pass|peer|sasl|scram|gss|krb|kerberos|token|binding`)

// refuseProtective returns the error for such an option. It must not advise to remove the option, because the login
// might then go to a server that the application would not trust.
func (c *connectionString) refuseProtective(name string) error {
	strictest := cmp.Or(c.protocol.VerifyOption, "the scheme https://")
	return fmt.Errorf("consbench cannot apply the option %s, which may protect the connection; the strictest protection "+
		"that it has is %s, which verifies the server's certificate and name (see %s)", name, strictest, runningGuide)
}
