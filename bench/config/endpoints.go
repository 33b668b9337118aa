package config

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/connstring"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

// This file has the rules for the addresses of --endpoints. An entry that is not valid may contain a password in a form
// that nothing recognizes, so errors give only its number.

// endpointsValue is the value of --endpoints.
type endpointsValue struct{ *list }

func (v endpointsValue) Set(s string) error {
	entries := connstring.Entries(s)
	for i, entry := range entries {
		switch {
		case entry == "":
			return fmt.Errorf("entry %d is an empty name", i+1)
		case slices.Contains(entries[:i], entry):
			return fmt.Errorf("entry %d is given twice", i+1)
		}
	}
	*v.list = entries
	return nil
}

// driverAddress matches an address of an external cluster without its scheme, its login and its query: a host, and
// optionally a port and a path.
var driverAddress = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(\[[\w:.%]+\]|[\w.-]*)(:\d+)?(/[\w./:-]*)?$`)
})

// describedParts matches what only an address of --server has: the name of its node, and the numbers of further ports.
var describedParts = sync.OnceValues(func() (name, port *regexp.Regexp) {
	return regexp.MustCompile(`^\w[\w.-]*=([^=]*:\d)`), regexp.MustCompile(`/\w+=\d+`)
})

// optionsOfURL matches a query whose parts all have the form NAME=VALUE.
var optionsOfURL = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\?[\w.-]+=[^&]+(&[\w.-]+=[^&]+)*$`)
})

// addInvalidEndpoints adds to set each entry of a value of --endpoints that is not an address. Errors about other flags
// may repeat the whole command line.
func addInvalidEndpoints(set *secret.Set, value string) {
	name, port := describedParts()
	for _, entry := range connstring.Entries(value) {
		_, _, address := secret.Split(port.ReplaceAllString(name.ReplaceAllString(entry, "$1"), ""))
		address = optionsOfURL().ReplaceAllString(address, "") // The secrets among them are recognized by their names.
		if !driverAddress().MatchString(address) && !isUnixSocket(entry) {
			set.Add(entry)
			set.Add(value) // The next entry may be the rest of a password with a comma.
		}
	}
}

// isUnixSocket reports whether an endpoint of an external cluster names a socket of this machine.
func isUnixSocket(endpoint string) bool {
	return strings.HasPrefix(endpoint, "unix:") || strings.HasPrefix(endpoint, "unixs:")
}

// validateDriverEndpoints checks the addresses of an existing external cluster, and that they get no password in plain
// text.
func (c *Config) validateDriverEndpoints(v *validation) {
	s := &c.Service
	hasTLSFlag := s.CACert != "" || s.Cert != "" || s.SkipVerify
	var unencrypted, unverified []string
	for i, endpoint := range c.Endpoints {
		if isUnixSocket(endpoint) {
			continue
		}
		scheme, login, address := secret.Split(endpoint)
		address, _, _ = strings.Cut(address, "?")
		if !driverAddress().MatchString(address) {
			v.refuse(true, "endpoints", "entry %d is not an address; give only HOST:PORT, and the credentials with --user", i+1)
			return
		}
		usesTLS := slices.Contains([]string{"https://", "tls://", "wss://"}, scheme) || hasTLSFlag && scheme != "http://"
		address, _, _ = strings.Cut(address, "/")
		switch hasLogin := s.User != "" || login != ""; {
		case hasLogin && !usesTLS:
			unencrypted = append(unencrypted, address)
		case hasLogin && s.SkipVerify:
			unverified = append(unverified, address)
		}
	}
	const fix = "begin the address with https:// for etcd or with tls:// for the others, and add --cacert FILE for a private CA"
	if err := cmp.Or(c.CheckPlainLogin(unencrypted, fix), c.CheckUnverifiedLogin(unverified)); err != nil {
		*v = append(*v, err)
	}
}

// AllowsPlainLogin reports whether a password may go in clear text to an unverified address of --endpoints other than
// loopback. A variable that was set for consbench's own nodes does not allow that.
func (c *Config) AllowsPlainLogin() bool { return c.Insecure && !c.Service.InsecureIsVariable }

// CheckPlainLogin takes the addresses that would get a password without TLS, and returns an error unless that is allowed.
// toEncrypt says how to turn on TLS.
func (c *Config) CheckPlainLogin(addresses []string, toEncrypt string) error {
	return c.refuseExposedLogin(addresses, "without TLS; "+toEncrypt)
}

// CheckUnverifiedLogin is like [Config.CheckPlainLogin] for addresses whose names TLS does not verify.
func (c *Config) CheckUnverifiedLogin(addresses []string) error {
	return c.refuseExposedLogin(addresses, "although TLS does not verify that server; remove the flag or the option that "+
		"turns off the verification, and add --cacert FILE for a private CA")
}

// refuseExposedLogin implements those two. why continues the message after the addresses.
func (c *Config) refuseExposedLogin(addresses []string, why string) error {
	remote := lists.Filter(addresses, func(address string) bool { return !IsLocalHost(address) })
	if len(remote) == 0 || c.AllowsPlainLogin() {
		return nil
	}
	ignored := ""
	if c.Insecure {
		ignored = "; " + Variable("insecure") + " does not allow that"
	}
	return wrong("endpoints", "the credentials would go to %s %s (--insecure would expose them to anybody on the path%s)",
		strings.Join(remote, ", "), why, ignored)
}

// IsLocalHost is like [IsLocal], but the port is optional.
func IsLocalHost(address string) bool { return IsLocal(address) || IsLocal(address+":1") }

// saturatesExistingCluster reports whether a closed loop would load an external cluster that consbench has not started.
func (c *Config) saturatesExistingCluster() bool {
	return c.Elsewhere() && c.Start == "" && len(c.Endpoints) > 0 && c.Rate == 0 && c.Clients > 0
}

// checkExistingLoad returns an error unless the user has chosen the load of an existing external cluster. A closed loop
// sends as fast as the cluster allows, so only a flag can ask for one.
func (in *Input) checkExistingLoad(c *Config, known []smr.Protocol) error {
	isService := func(name string) bool {
		p := Find(known, name)
		return p != nil && p.Service != nil
	}
	if !c.saturatesExistingCluster() || in.HasFlag("clients") || !slices.ContainsFunc(c.Protocols, isService) {
		return nil
	}
	return errors.New(rateIsRequired + ", or add --clients N to send as fast as the cluster allows")
}
