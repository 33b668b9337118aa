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

// SilentHostWait returns how long the application's driver waits for a silent host before it tries the next one. It
// returns 0 unless the addresses are a connection string whose driver tries them in turn.
func (d *Description) SilentHostWait() time.Duration {
	const kernelLimit = 127 * time.Second // Linux retries a connection for this long.
	c := d.flags().connection
	if c.protocol == nil || !c.protocol.IsSQL {
		return 0
	}
	wait := cmp.Or(c.ConnectTimeout, c.driver.DefaultConnectTimeout, kernelLimit)
	if c.driver.LoginIsRequest {
		wait = max(wait, cmp.Or(c.RequestTimeout, kernelLimit))
	}
	return wait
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
	return "add --cacert FILE, or put tls:// before the address if this machine trusts its authority"
}
