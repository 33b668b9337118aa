package described

import (
	"cmp"
	"time"
)

// This file says how the application's driver acts, as far as the connection string shows that.

// HostChoice says which of several hosts the application's driver would use. It is zero if the driver looks for the
// primary, as consbench does, or if the addresses are no connection string.
type HostChoice struct {
	TakesFirst    bool   // it takes the first host that answers
	NeedsFirst    bool   // it can write only at the first host of the list
	PrimaryOption string // the option that makes it look for the primary, if it has one
}

// HostChoice returns that of the connection string.
func (d *Description) HostChoice() HostChoice {
	c := d.flags().connection
	if c.protocol == nil || !c.protocol.IsSQL || c.SeeksPrimary {
		return HostChoice{}
	}
	return HostChoice{TakesFirst: true, NeedsFirst: c.driver.NeedsFirstHost, PrimaryOption: c.driver.PrimaryOption}
}

// RequestTimeout returns how long the connection string lets the application wait for a reply, or 0 if it does not say.
func (d *Description) RequestTimeout() time.Duration { return d.flags().connection.RequestTimeout }

// ConnectLimit returns how long a running server may take to accept a connection and a login.
func (d *Description) ConnectLimit() time.Duration {
	return cmp.Or(d.flags().connection.ConnectTimeout, connectLimit)
}

// TriesHostsInOrder reports whether the addresses are a connection string whose driver begins each new connection at the
// first host. wait is how long that driver waits for a silent host. It is 0 if the wait has no bound, because the kernel
// of a frozen server still completes the TCP handshake.
func (d *Description) TriesHostsInOrder() (wait time.Duration, inOrder bool) {
	c := d.flags().connection
	if c.protocol == nil || !c.protocol.IsSQL {
		return 0, false
	}
	wait = cmp.Or(c.ConnectTimeout, c.driver.DefaultConnectTimeout)
	switch {
	case !c.driver.LoginIsRequest:
		return wait, true
	case c.RequestTimeout == 0:
		return 0, true
	}
	return max(wait, c.RequestTimeout), true
}

// TimeoutOptions returns the names that the application's driver has for the options that limit a new connection and a
// request. A name is "" if that driver has no such option, or if the addresses do not show the driver.
func (d *Description) TimeoutOptions() (connect, request string) {
	driver := d.flags().connection.driver
	return driver.ConnectOption, driver.RequestOption
}

// EncryptionAdvice says how to turn on TLS for a running cluster.
func (d *Description) EncryptionAdvice() string {
	if option := d.flags().connection.driver.VerifyOption; option != "" {
		return "use " + option + ", and add --cacert FILE for a private CA"
	}
	return "add --cacert FILE, or put tls:// before the address if this machine trusts its CA"
}
