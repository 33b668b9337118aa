package postgresclient

import (
	"errors"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// options are those of libpq, and the most common ones of JDBC and Prisma.
var options = map[string]protocol.Option{
	"user": protocol.UserOption, "password": protocol.PasswordOption,
	"sslrootcert": setAuthority, "sslcert": protocol.CertOption, "sslkey": protocol.KeyOption,
	"ssl": protocol.ModeOption(map[string]protocol.TLSMode{"false": protocol.TLSDisabled, "true": protocol.TLSVerifyFull}),
	"sslmode": protocol.ModeOption(map[string]protocol.TLSMode{
		"disable": protocol.TLSDisabled, "allow": protocol.TLSPreferred, "prefer": protocol.TLSPreferred,
		"require": protocol.TLSRequired, "verify-ca": protocol.TLSVerifyCA, "verify-full": protocol.TLSVerifyFull,
	}),
	"sslaccept":      protocol.NameOption("strict", "accept_invalid_certs"),
	"channelbinding": setChannelBinding, "connecttimeout": setConnectTimeout, "options": setServerOptions,

	"targetsessionattrs": setTarget("read-write", "primary"),
	"targetservertype":   setTarget("primary", "master"),
	"gssencmode":         refuseGSSAPI,

	"applicationname": protocol.Harmless, "fallbackapplicationname": protocol.Harmless,
	"clientencoding": protocol.Harmless, "pgbouncer": protocol.Harmless,
}

func setAuthority(o *protocol.Options, path string) error {
	if path == "system" {
		o.TLSMode = protocol.TLSVerifyFull
		return nil
	}
	return protocol.CAOption(o, path)
}

func refuseGSSAPI(_ *protocol.Options, value string) error {
	if strings.EqualFold(value, "disable") {
		return nil
	}
	return protocol.ErrProtective
}

// setTarget returns the option that chooses among several hosts. It accepts any, and the given names of the primary.
func setTarget(primary ...string) protocol.Option {
	return func(o *protocol.Options, value string) error {
		o.SeeksPrimary = !strings.EqualFold(value, "any")
		return protocol.Only(append(primary, "any")...)(o, value)
	}
}

func setChannelBinding(o *protocol.Options, value string) error {
	o.NeedsChannelBinding = strings.EqualFold(value, "require")
	return protocol.Only("prefer", "require")(o, value)
}

func setConnectTimeout(o *protocol.Options, value string) error {
	seconds, err := strconv.ParseUint(value, 10, 16)
	if err != nil {
		return errors.New("must be a number of seconds")
	}
	o.ConnectTimeout = time.Duration(seconds) * time.Second
	return nil
}

// setServerOptions passes on arguments such as -c search_path=app, which the server parses itself.
func setServerOptions(o *protocol.Options, value string) error {
	o.Settings = append(o.Settings, protocol.Setting{Name: "options", Value: value})
	return nil
}
