package config

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/connstring"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/workload"
)

// GroupService is the help heading of the settings for external clusters.
const GroupService = "External clusters"

// Service holds the settings for an external cluster that are never stored in a result:
// credentials, and shell commands, which must not be run just because a file contains them.
type Service struct {
	Kill, Restart         string // shell commands that inject and undo faults
	Pause, Resume         string
	Disconnect, Reconnect string

	CACert, Cert, Key string // paths of PEM files
	SkipVerify        bool
	User              string // name:password
	Credentials       string // path of a credentials file

	InsecureIsVariable bool // no flag has set [Config.Insecure]; see [Config.AllowsPlainLogin]

	// AwaitsNodes gives a running node that refuses connections the whole time to return, because the end state will be judged.
	AwaitsNodes bool

	KeyPrefix string // the run writes below this prefix; if empty, it uses defaultKeyPrefix

	StorageLimit int // how many bytes each server can hold; 0 leaves the limit to the cluster or the driver
}

// defaultKeyPrefix is the default of --key-prefix.
const defaultKeyPrefix = "consbench/"

// keyPrefixSyntax matches the prefixes that are valid as etcd keys, ZooKeeper paths and NATS
// subjects. It excludes wildcards and relative paths.
var keyPrefixSyntax = regexp.MustCompile(`^/?[A-Za-z0-9_-]+(/[A-Za-z0-9_-]+)*/?$`)

// maxKeyPrefix is the maximum length of --key-prefix in bytes.
const maxKeyPrefix = 128

// RunPrefix returns a new prefix for the keys of one run. It ends in a random component, so a run
// never reads or deletes keys that it did not write.
func (s *Service) RunPrefix() string {
	// The operating system seeds this generator. crypto/rand would enlarge the page of consbench play.
	const alphabet = "abcdefghijklmnopqrstuvwxyz234567"
	var name [10]byte
	for i := range name {
		name[i] = alphabet[rand.N(len(alphabet))]
	}
	return strings.TrimSuffix(cmp.Or(s.KeyPrefix, defaultKeyPrefix), "/") + "/" + string(name[:]) + "/"
}

// suffix is appended to a system's name to form its protocol name, because etcd is also the name of
// a library.
const suffix = "-server"

// SystemName returns the name by which --system and --start select an external system.
func SystemName(p *smr.Protocol) string { return strings.TrimSuffix(p.Name, suffix) }

// Elsewhere reports whether the run involves an external cluster, which needs a driver. See also [Config.IsRunning].
func (c *Config) Elsewhere() bool {
	return c.System != "" || c.Start != "" || len(c.Endpoints) > 0 && !c.IsDescribed()
}

// serviceSettings are the settings for external clusters. Many other defaults depend on them.
var serviceSettings = Settings{
	{
		Name: "start", Help: "start this many local servers for the run, using the program found on PATH",
		Kind: "name:number", Example: "etcd:3", FlagOnly: true, // consbench elections has the variable
		Field:  func(c *Config) any { return startValue{c} },
		Needs:  needsNothing,
		Except: except(onlySimulated),
	},
	{
		Name: "system", Help: "benchmark an external cluster of this system, in addition to any protocols in --protocol",
		Kind: "name", Example: "etcd",
		Field: func(c *Config) any { return &c.System },
		Needs: needsNothing,
		Derive: func(c *Config, _ IsSet) {
			if c.Start != "" {
				c.System, _, _ = strings.Cut(c.Start, ":")
			}
		},
		Except: except(simpleTrials, onlySimulated),
	},
	{
		Name: "endpoints", Help: "addresses of a cluster that is already running. With --server, give an application's " +
			"connection string, one HOST:PORT[/DATABASE], or one for each node (see docs/guides/running.md). With --system, give those of all servers, " +
			"in the format of the system's own tools",
		Kind: "list", Example: "10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379",
		Field:  func(c *Config) any { return endpointsValue{(*list)(&c.Endpoints)} },
		Needs:  needsNothing,
		Except: except(simpleTrials, onlySimulated),
	},
	{
		Name: "read", Help: "send reads with this consistency instead of writes, such as linearizable or serializable for etcd; see also --read-mode",
		Kind: "consistency", Example: "serializable",
		Field:  func(c *Config) any { return &c.Read },
		Needs:  needs(capability.NamedReads),
		Except: except(idleTrials, onlySimulated),
	},
	{
		Name: "key-prefix", Help: "write all keys below this prefix; each run adds a random component and deletes only its own keys",
		Kind: "prefix", Example: "team/bench/", DefaultHelp: defaultKeyPrefix,
		Field:  func(c *Config) any { return &c.Service.KeyPrefix },
		Needs:  needs(capability.DriverOptions),
		Except: except(simpleTrials, onlySimulated),
	},
	{
		Name: "probe-interval", Help: "shortest time between the small requests that detect outages when the load does not",
		Kind: "duration", Example: "50ms", DefaultHelp: "10ms with faults; otherwise at most one per second or 1% of the load",
		Field:  func(c *Config) any { return &c.ProbeInterval },
		Needs:  needs(capability.DriverOptions),
		Except: except(simpleTrials, onlySimulated),
	},
	{
		Name: "no-connect-probe", Help: "with --server, do not open two new connections per second; connect.unavailable is then unknown",
		Example: "true",
		Field:   func(c *Config) any { return &c.NoConnectProbe },
		Needs:   needs(capability.Drills),
		Except:  except(simpleTrials, onlySimulated),
	},
	{
		Name: "storage-limit", Help: "with --server, the most that a run may plan to write. " +
			"With --system, how much each server can hold; the load stops at 80% of it; replaces the limit that is assumed for a cluster that reports none",
		Example: "4GiB", DefaultHelp: workload.Size(defaultWriteLimit).String() + " with --server; with --system, the cluster's limit",
		Field:  func(c *Config) any { return (*workload.Size)(&c.Service.StorageLimit) },
		Needs:  needs(capability.StorageLimits),
		Except: except(simpleTrials, onlySimulated),
	},
	hook("kill", "crash", "kills a server; {node} is the server's name and {host} is the host of its endpoint", "docker kill {node}", func(c *Config) *string { return &c.Service.Kill }),
	hook("restart", "crash", "restarts a killed server", "docker start {node}", func(c *Config) *string { return &c.Service.Restart }),
	hook("pause", "pause", "pauses a server", "docker pause {node}", func(c *Config) *string { return &c.Service.Pause }),
	hook("resume", "pause", "resumes a paused server", "docker unpause {node}", func(c *Config) *string { return &c.Service.Resume }),
	hook("disconnect", "isolate", "disconnects a server from the network", "docker network disconnect db {node}", func(c *Config) *string { return &c.Service.Disconnect }),
	hook("reconnect", "isolate", "reconnects a server to the network", "docker network connect db {node}", func(c *Config) *string { return &c.Service.Reconnect }),
	{
		Name: "cacert", Help: "PEM file with the CA certificate that signed the server certificates",
		Kind: "file", Example: "ca.crt",
		Field:  func(c *Config) any { return &c.Service.CACert },
		Needs:  needs(capability.Authentication),
		Except: except(simpleTrials),
	},
	{
		Name: "cert", Help: "PEM file with the client certificate",
		Kind: "file", Example: "client.crt",
		Field:  func(c *Config) any { return &c.Service.Cert },
		Needs:  needs(capability.Authentication),
		Except: except(simpleTrials),
	},
	{
		Name: "key", Help: "PEM file with the private key of the client certificate",
		Kind: "file", Example: "client.key",
		Field:  func(c *Config) any { return &c.Service.Key },
		Needs:  needs(capability.Authentication),
		Except: except(simpleTrials),
	},
	{
		Name: "insecure-skip-tls-verify", Help: "do not verify the server certificates",
		Example: "true",
		Field:   func(c *Config) any { return &c.Service.SkipVerify },
		Needs:   needs(capability.Authentication),
		Except:  except(simpleTrials),
	},
	{
		Name: "user", Help: "user name and password for authentication; set CONSBENCH_USER instead to keep the password out of the process list",
		Kind: "name:password", Example: "bench:secret", Aside: true,
		Field:  func(c *Config) any { return &c.Service.User },
		Needs:  needs(capability.Authentication),
		Except: except(simpleTrials),
	},
	{
		Name: "credentials", Help: "NATS credentials file, which holds a user JWT and its seed",
		Kind: "file", Example: "bench.creds",
		Field:  func(c *Config) any { return &c.Service.Credentials },
		Needs:  needs(capability.DriverOptions),
		Except: except(simpleTrials, onlySimulated),
	},
}.With(func(s *Setting) { s.Group, s.DefaultHelp = GroupService, cmp.Or(s.DefaultHelp, "-") })

// hook returns the setting for a shell command that injects or undoes a fault.
func hook(name, verb, does, example string, field func(*Config) *string) Setting {
	return Setting{
		Name: name, Help: "shell command for " + verb + " faults that " + does,
		Kind: "command", Example: example, FlagOnly: true,
		Field:  func(c *Config) any { return field(c) },
		Needs:  needs(capability.FaultCommands),
		Except: except(simpleTrials),
	}
}

// startValue is the value of --start, such as etcd:3. The number defaults to 3.
type startValue struct{ c *Config }

func (v startValue) Set(s string) error {
	if s == "" {
		v.c.Start = ""
		return nil
	}
	name, number, ok := strings.Cut(s, ":")
	n := 3
	if ok {
		var err error
		n, err = strconv.Atoi(number)
		if err != nil || n < 1 || n > MaxServers {
			return fmt.Errorf("%q is not a number of servers from 1 to %d, such as etcd:3", number, MaxServers)
		}
	}
	if name == "" {
		return errors.New("needs the name of a system, such as etcd:3")
	}
	v.c.Start = fmt.Sprintf("%s:%d", name, n)
	return nil
}
func (v startValue) String() string { return v.c.Start }
func (startValue) Type() string     { return "name:number" }

// MaxServers is the maximum number of servers that a run starts.
const MaxServers = 9

// servers returns the size of the external cluster, or 0 if there is none.
func (c *Config) servers() int {
	if _, number, ok := strings.Cut(c.Start, ":"); ok {
		n, _ := strconv.Atoi(number) // startValue has validated it
		return n
	}
	return connstring.CountHosts(c.Endpoints)
}

// The default timers of etcd. They are the defaults for any run with an external cluster, so that
// both sides of a comparison use the same timers.
const (
	serviceElectionMin = time.Second
	serviceHeartbeat   = 100 * time.Millisecond
	serviceHeartbeats  = 5 // etcd refuses an election timeout of fewer heartbeat intervals
)

// defaultStorage selects disk storage in a run with an external cluster, to match its durability, and
// in one that limits the bandwidth of the disk.
func defaultStorage(c *Config, _ IsSet) {
	if c.Elsewhere() || c.DiskBandwidth > 0 {
		c.Storage = StorageDisk
	}
}

// systems returns the names of the external systems that this program can benchmark.
func systems(known []smr.Protocol) (names []string) {
	for _, p := range known {
		if p.Service != nil {
			names = append(names, SystemName(&p))
		}
	}
	return names
}

// validateService checks the settings for an external cluster. It returns false if the system or its
// servers are unknown.
func (c *Config) validateService(v *validation, known []smr.Protocol) bool {
	if c.IsRunning() {
		return true // See [Config.validateRunning].
	}
	asked := "endpoints"
	if c.Start != "" {
		asked = "start"
	} else if c.System != "" {
		asked = "system"
	}
	names := systems(known)
	if c.Elsewhere() && (!hasNetworks || len(names) == 0) {
		text := "this binary has no drivers for external clusters; use consbench-peers (see docs/your-system/etcd-zookeeper-nats.md)"
		if asked == "endpoints" && hasNetworks {
			text = "needs --server, such as --server postgres (see docs/guides/running.md); otherwise " + text
		}
		v.refuse(true, asked, "%s", text)
		return false
	}
	if c.System != "" && !slices.Contains(names, c.System) {
		v.refuse(true, asked, "%q is not one of %s%s", c.System, strings.Join(names, ", "), suggest.Hint(c.System, names))
		return false
	}
	var service *smr.ServiceType
	for _, name := range c.Protocols {
		if p := Find(known, name); p != nil && p.Service != nil {
			v.refuse(service != nil, "protocol", "a run can include only one external cluster")
			service = p.Service
		}
	}
	if !hasNetworks || service == nil {
		v.refuse(c.Endpoints != nil, "endpoints", "needs the name of the external system; add --system %s", cmp.Or(strings.Join(names, "|"), "etcd"))
		return true
	}
	v.refuse(c.ProbeInterval != 0 && c.ProbeInterval < time.Millisecond, "probe-interval", "%v is too short; use at least 1ms", c.ProbeInterval)
	v.refuse(c.servers() == 0, "endpoints", "the server addresses are missing; give them, such as --endpoints 127.0.0.1:2379, or start local servers with --start %s:3", names[0])
	v.refuse(c.Start != "" && len(c.Endpoints) > 0, "start", "%s starts new servers, but --endpoints names running ones; use only one of the two", c.Start)
	v.refuse(c.Start != "" && service.Server == nil, "start", "consbench cannot start servers of this system; start them yourself and use --endpoints")
	if c.servers() == 0 {
		return false // the remaining checks depend on the servers
	}
	v.refuse(c.Nodes != c.servers(), "nodes", "the external cluster has %d servers; remove this setting", c.servers())
	v.refuse(c.Read != "" && c.Keys > 0 && !c.KeyValue(), "read", "cannot be combined with --keys, whose workload already reads in 3 of 8 commands; remove one of them")
	c.validateRead(v, service)
	c.validateServiceKeyValue(v, service)
	c.validatePairs(v)
	if hasSplitLogin(c.Endpoints) {
		v.refuse(true, "endpoints", "a password seems to contain a comma; write it as %%2C, or use --user")
	} else {
		c.validateDriverEndpoints(v)
	}
	v.refuse(strings.Contains(strings.Join(c.Endpoints, ","), "://"+secret.Mask+"@"), "endpoints", "%s stands for credentials that were not saved; replace it with the real ones", secret.Mask)
	v.refuse(c.Service.Credentials != "" && c.Service.User != "", "credentials", "cannot be combined with --user; use only one of the two")
	if prefix := c.Service.KeyPrefix; prefix != "" {
		v.refuse(len(prefix) > maxKeyPrefix, "key-prefix", "is %d bytes long; use at most %d", len(prefix), maxKeyPrefix)
		v.refuse(!keyPrefixSyntax.MatchString(prefix), "key-prefix", "%q is not a valid prefix; use letters, digits, - and _, with single slashes between the parts, such as team/bench/", prefix)
	}
	return true
}

// validatePairs checks the settings that need each other.
func (c *Config) validatePairs(v *validation) {
	for _, pair := range [][4]string{{"kill", c.Service.Kill, "restart", c.Service.Restart}, {"pause", c.Service.Pause, "resume", c.Service.Resume}, {"disconnect", c.Service.Disconnect, "reconnect", c.Service.Reconnect}} {
		v.refuse(pair[1] != "" && pair[3] == "", pair[0], "needs --%s to undo the fault", pair[2])
		v.refuse(pair[1] == "" && pair[3] != "", pair[2], "undoes --%s, which is not set", pair[0])
	}
	v.refuse((c.Service.Cert == "") != (c.Service.Key == ""), "cert", "a client certificate needs both --cert FILE and --key FILE")
}

func (c *Config) validateRead(v *validation, service *smr.ServiceType) {
	if c.Read == "" {
		return
	}
	names := lists.Map(service.Reads, func(r smr.Consistency) string { return r.Name })
	v.refuse(!slices.Contains(names, c.Read), "read", "%q is not one of %s%s", c.Read, strings.Join(names, ", "), suggest.Hint(c.Read, names))
}

// leastServiceValue is the smallest --size of a key-value workload on an external cluster. A stored
// value begins with the ID of the command that wrote it.
const leastServiceValue = 8

// validateServiceKeyValue checks a key-value workload against what the external system has.
func (c *Config) validateServiceKeyValue(v *validation, service *smr.ServiceType) {
	if !c.KeyValue() {
		return
	}
	v.refuse(c.Read != "", "read", "cannot be combined with --%s; remove --read, and choose the consistency with --read-mode", c.keyValueFlag())
	v.refuse(c.SmallestSize() < leastServiceValue, "size", "a key-value workload on an external cluster needs at least %dB, to store the version of each value", leastServiceValue)
	v.refuse(len(service.Reads) == 0, c.keyValueFlag(), "the external system has no reads; remove this setting")
}
