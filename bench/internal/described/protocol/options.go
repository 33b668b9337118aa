package protocol

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// TLSMode says how a connection is protected. Each mode from TLSPreferred on is stricter than the one before.
type TLSMode uint8

// The modes.
const (
	TLSUnstated   TLSMode = iota
	TLSDisabled           // plain text
	TLSPreferred          // like TLSRequired, but in plain text if the server has no TLS
	TLSRequired           // it verifies the server only if an authority is given, and then like TLSVerifyCA
	TLSVerifyCA           // it verifies the authority of the server's certificate, but not its name
	TLSVerifyFull         // it verifies both
)

// Options are what a connection string says, apart from its addresses.
type Options struct {
	Login          // without TLS
	TLSMode        TLSMode
	ChecksName     *bool         // whether the name of the server is verified, if an option other than the mode says so
	CA, Cert, Key  string        // the paths of PEM files
	ConnectTimeout time.Duration // 0 if it is not given
	RequestTimeout time.Duration // how long the application's driver waits for a reply; 0 if it is not given
	SeeksPrimary   bool          // the application's driver skips the hosts that are not the primary
}

// An Option applies the value of an option in a connection string. Its error follows the name of that option, and does
// not repeat the value.
type Option func(o *Options, value string) error

// These options set the field of the same name.
var (
	UserOption     Option = func(o *Options, value string) error { o.User = value; return nil }
	PasswordOption Option = func(o *Options, value string) error { o.Password = value; return nil }
	CAOption       Option = func(o *Options, value string) error { o.CA = value; return nil }
	CertOption     Option = func(o *Options, value string) error { o.Cert = value; return nil }
	KeyOption      Option = func(o *Options, value string) error { o.Key = value; return nil }
)

// Harmless is an [Option] that affects neither the result of a run nor its security.
func Harmless(*Options, string) error { return nil }

// Only returns an [Option] that accepts only the values which describe what consbench does anyway.
func Only(values ...string) Option {
	return func(_ *Options, value string) error {
		if !slices.Contains(values, strings.ToLower(value)) {
			return fmt.Errorf("must be %s", strings.Join(values, " or "))
		}
		return nil
	}
}

// NameOption returns an [Option] with two values, which ask to verify the name of the server and not to.
func NameOption(verify, skip string) Option {
	return func(o *Options, value string) error {
		isVerified := strings.EqualFold(value, verify) || o.ChecksName != nil && *o.ChecksName
		o.ChecksName = &isVerified
		return Only(verify, skip)(o, value)
	}
}

// ErrProtective is the error of an [Option] whose value asks for a protection that consbench lacks.
var ErrProtective = errors.New("asks for a protection that consbench lacks")

// ModeOption returns an [Option] that chooses the mode by its name, which has the given spelling in lower case.
func ModeOption(modes map[string]TLSMode) Option {
	isKnown := Only(slices.Sorted(maps.Keys(modes))...)
	return func(o *Options, value string) error {
		o.TLSMode = modes[strings.ToLower(value)]
		return isKnown(o, value)
	}
}
