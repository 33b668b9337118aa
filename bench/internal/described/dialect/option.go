package dialect

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// option is a row in the table of a dialect.
type option struct {
	names string // its spellings, with spaces between them
	apply setter
}

// A setter applies the value of an option. Its error follows the name of that option.
type setter func(o *protocol.Options, value string) error

// errProtective is the error of a setter whose value asks for a protection that consbench lacks.
var errProtective = errors.New("asks for a protection that consbench lacks")

func setUser(o *protocol.Options, value string) error     { o.User = value; return nil }
func setPassword(o *protocol.Options, value string) error { o.Password = value; return nil }
func setDatabase(o *protocol.Options, value string) error { o.Database = value; return nil }
func setCA(o *protocol.Options, value string) error       { o.CA = value; return nil }
func setCert(o *protocol.Options, value string) error     { o.Cert = value; return nil }
func setKey(o *protocol.Options, value string) error      { o.Key = value; return nil }

// setVariable returns a setter for a variable of the session.
func setVariable(name string) setter {
	return func(o *protocol.Options, value string) error {
		o.Settings = append(o.Settings, protocol.Setting{Name: name, Value: value})
		return nil
	}
}

// only returns a setter that accepts only the values which describe what consbench does anyway.
func only(values ...string) setter {
	return func(_ *protocol.Options, value string) error {
		if !slices.Contains(values, strings.ToLower(value)) {
			return fmt.Errorf("must be %s", strings.Join(values, " or "))
		}
		return nil
	}
}

// unprotected is like only for an option whose other values ask for a protection.
func unprotected(values ...string) setter {
	return func(o *protocol.Options, value string) error {
		if only(values...)(o, value) != nil {
			return errProtective
		}
		return nil
	}
}

// modes maps the values of an option, in lower case, to their use of TLS.
type modes map[string]protocol.TLSMode

// choose is the setter of an option that replaces the mode. [protocol.TLSUnstated] leaves it as it is.
func (m modes) choose(o *protocol.Options, value string) error {
	if mode := m[strings.ToLower(value)]; mode != protocol.TLSUnstated {
		o.TLSMode = mode
	}
	return m.check(o, value)
}

// raise is the setter of an option that can only make the mode stricter.
func (m modes) raise(o *protocol.Options, value string) error {
	o.TLSMode = max(o.TLSMode, m[strings.ToLower(value)])
	return m.check(o, value)
}

// lower is the setter of an option that can only reduce the verification, and does not turn on TLS.
func (m modes) lower(o *protocol.Options, value string) error {
	o.TLSMode = min(o.TLSMode, cmp.Or(m[strings.ToLower(value)], o.TLSMode))
	return m.check(o, value)
}

func (m modes) check(o *protocol.Options, value string) error {
	return only(slices.Sorted(maps.Keys(m))...)(o, value)
}

// or returns the modes of both.
func (m modes) or(other modes) modes {
	both := maps.Clone(m)
	maps.Copy(both, other)
	return both
}

// ifTrue returns the modes of a switch that has no effect if it is false.
func ifTrue(mode protocol.TLSMode) modes { return modes{"true": mode, "false": protocol.TLSUnstated} }

// checkName returns a setter with two values, which ask to verify the name of the server and not to.
func checkName(verify, skip string) setter {
	return func(o *protocol.Options, value string) error {
		isVerified := strings.EqualFold(value, verify) || o.ChecksName != nil && *o.ChecksName
		o.ChecksName = &isVerified
		return only(verify, skip)(o, value)
	}
}

// A timeFormat reads the value of a timeout. The result is 0 if that turns the timeout off.
type timeFormat func(value string) (time.Duration, error)

// longestTimeout keeps sums of timeouts from overflowing.
const longestTimeout = 365 * 24 * time.Hour

func seconds(value string) (time.Duration, error) { return number(value, time.Second, "seconds") }
func milliseconds(value string) (time.Duration, error) {
	return number(value, time.Millisecond, "milliseconds")
}

func number(value string, unit time.Duration, unitName string) (time.Duration, error) {
	count, err := strconv.ParseFloat(value, 64)
	isInRange := count >= 0 && count <= float64(longestTimeout/unit)
	if err != nil || !isInRange {
		return 0, errors.New("must be a number of " + unitName)
	}
	return time.Duration(count * float64(unit)), nil
}

func withUnit(value string) (time.Duration, error) {
	timeout, err := time.ParseDuration(value)
	if err != nil || timeout < 0 || timeout > longestTimeout {
		return 0, errors.New("must be a time with its unit, such as 5s")
	}
	return timeout, nil
}

func connectTimeout(parse timeFormat) setter {
	return func(o *protocol.Options, value string) (err error) {
		o.ConnectTimeout, err = parse(value)
		return err
	}
}

func requestTimeout(parse timeFormat) setter {
	return func(o *protocol.Options, value string) (err error) {
		o.RequestTimeout, err = parse(value)
		return err
	}
}
