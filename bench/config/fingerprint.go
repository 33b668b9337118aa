//go:build !js

package config

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/consbench/consbench/bench/smr"
)

// Fingerprint returns a hash that is equal for comparable runs. It covers the protocol and the
// whole configuration, except for the fields that only say where and how the run executes.
func (c *Config) Fingerprint(protocol string) string {
	return c.fingerprint(protocol, Config.MarshalJSON)
}

// StoredFingerprint returns the fingerprint that a run has in the file from which c was read.
func (c Config) StoredFingerprint(protocol string) string {
	if c.FormerFaults == nil {
		return c.Fingerprint(protocol)
	}
	c.Faults = c.FormerFaults
	return c.fingerprint(protocol, Config.encode)
}

func (c *Config) fingerprint(protocol string, encode func(Config) ([]byte, error)) string {
	comparable := c.WithClientsOf(protocol)
	comparable.Protocols = []string{protocol}
	comparable.Repeat = 0                                                   // each run has its own seed
	comparable.Check = ""                                                   // a run with keys is checked in either case
	comparable.System, comparable.Start, comparable.Endpoints = "", "", nil // the protocol name identifies the system
	comparable.Dir, comparable.Keep, comparable.Listen, comparable.GOGC = "", false, "", 0
	comparable.VerifyAll = c.VerifyAll && c.Network != NetworkSim // it changes nothing in a simulation
	comparable.Exec = ""                                          // a program stays comparable when its path changes
	if c.UpgradeTo != "" {
		comparable.UpgradeTo = "another version" // the same holds for its path; this text is part of the hash
	}
	comparable.SyncFile = ""
	comparable.forgetTraceSource()
	comparable.Certs, comparable.Insecure = "", false
	if c.ReadMode == smr.ReadLog && c.KeyDistribution != "" { // the default mode, and not what selects the workload
		comparable.ReadMode = ""
	}
	if len(c.Cluster) > 0 {
		comparable.Cluster = []string{"other machines"} // the addresses do not matter; this text is part of the hash
	}
	if n := len(c.Generators); n > 0 {
		comparable.Generators = make([]string, n) // only the number matters
	}
	raw, err := encode(comparable)
	if err != nil {
		panic(err) // every field of a Config can be encoded
	}
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:8])
}
