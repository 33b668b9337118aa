package smr

import (
	"context"
	"errors"
	"slices"
)

// Service is a client of an external cluster, such as etcd. Unlike a [Library], the cluster
// does not run in the benchmark's process.
//
// Its methods must be safe for concurrent use. Except for List and Remove, each method
// makes a single attempt and must return when its context ends, if not earlier. The caller
// decides whether to retry, so the underlying client must not retry automatically. Once the
// context has ended, a request that has not been sent yet must never be sent.
//
// A run creates several clients: one for all endpoints, and others for single endpoints.
type Service interface {
	// Create writes a new key and returns its revision, which is the version number that the
	// cluster gave the write. It returns once the cluster has acknowledged the write. It must
	// rely on that acknowledgement alone, and take no extra steps to make the write more
	// durable. If the key already exists, an earlier attempt wrote it and the response was
	// lost. Create then leaves the key unchanged and returns its revision.
	//
	// An error that wraps [ErrNotApplied] means that this attempt had no effect and never
	// will. After any other error the outcome is unknown.
	Create(ctx context.Context, key string, value []byte) (revision uint64, err error)
	// Read returns a key and its value. The consistency argument names one of the kinds of
	// read that are listed in [ServiceType.Reads]. A missing key is not an error; it has
	// revision 0.
	Read(ctx context.Context, key, consistency string) (Item, error)
	// Members returns one Member for each endpoint of the [ServiceConfig], in the same order.
	// The result includes servers that do not respond.
	Members(ctx context.Context) []Member
	// List invokes the callback once for each key with the given prefix. The items carry no
	// values. List must include every write that was acknowledged before the call. It retries
	// until its context ends.
	List(ctx context.Context, prefix string, visit func(Item)) error
	// Remove deletes all keys with the given prefix. It is idempotent, and retries until
	// its context ends.
	Remove(ctx context.Context, prefix string) error
	// Close closes all connections.
	Close() error
}

// Register is an optional interface for a [Service] whose keys can be overwritten. Runs
// with --keys require it. Each operation returns the previous value, which makes the
// linearizability check fast.
type Register interface {
	// Write stores a value under a key and returns the previous value, or nil if there was
	// none. Its errors have the same meaning as those of [Service.Create].
	Write(ctx context.Context, key string, value []byte) (before []byte, err error)
	// Swap is a compare-and-swap. If the current value equals the expected value, Swap acts
	// like Write. Otherwise it only returns the current value. An expected value of nil
	// matches a missing key.
	Swap(ctx context.Context, key string, expected, value []byte) (before []byte, err error)
}

// Updater is an optional interface for a [Service] that can overwrite a key, but cannot return its
// previous value. A key-value workload with writes requires it or [Register], and prefers Register,
// without which the history cannot be checked for linearizability.
type Updater interface {
	// Update replaces the value of a key that Service.Create has written, and returns the new
	// revision. The revisions of a key must increase. Its errors have the same meaning as those of
	// [Service.Create]. Service.List may visit an updated key once for each revision.
	Update(ctx context.Context, key string, value []byte) (revision uint64, err error)
}

// Auditor is an optional interface for a [Service] that can compare the contents of its
// servers.
type Auditor interface {
	// Digests returns one hash per server, computed from its contents. The hashes are in the
	// same order as Service.Members. All hashes are taken at the same revision. It returns an
	// error if the servers cannot be compared.
	Digests(ctx context.Context) (digests []uint64, revision uint64, err error)
}

// LeaderMover is an optional interface for a [Service] whose cluster can transfer its leadership. Its
// protocol must set Protocol.Transfers. There is no interface for membership changes, because a run
// never changes the membership of an external cluster.
type LeaderMover interface {
	// MoveLeader asks the leader to hand over to the target, and returns the target's status as
	// soon as it serves as the leader. The time of the return is reported as the end of the
	// transfer. Both arguments come from Service.Members or [Surveyor.Survey].
	MoveLeader(ctx context.Context, leader, target Member) (Member, error)
}

// ErrNotApplied is wrapped by a [Service] error when the operation definitely had no effect
// and never will.
var ErrNotApplied = errors.New("not applied")

// Item is a key stored in a [Service].
type Item struct {
	Key      string
	Value    []byte
	Revision uint64 // the revision of the last write
	Writes   uint64 // the number of writes to the key, including the one that created it
}

// Member describes one server of an external cluster.
type Member struct {
	// Name is the server's name in the cluster, or its endpoint if it has none.
	Name string

	// ID identifies the server in the cluster, however its endpoint is spelled. It is empty if
	// the identity is unknown.
	ID string

	// Endpoint is the client address that the server advertises, or empty if it is unknown. Only
	// [Surveyor.Survey] needs to set it.
	Endpoint string

	// Err is set if the server did not respond. The remaining fields are then zero, except
	// that NonVoter may be known from the cluster's list of members.
	Err error

	// NonVoter is true if the server does not count towards the quorum for the run's writes, such
	// as an etcd learner or a ZooKeeper observer.
	NonVoter bool

	// Leader is true if the server considers itself the leader.
	Leader bool

	// Term is the term of the server's leader, or 0 if the server does not report it.
	Term uint64

	// Applied is the index of the last log entry that the server applied, or 0 if the
	// server does not report it.
	Applied uint64

	// Lag is the number of log entries that the server lacks according to its leader. A driver that
	// sets Applied need not set it.
	Lag uint64

	// Version is the version of the server software.
	Version string

	// Problem describes what is wrong with a server that responds, such as an alarm, and Repair
	// holds the commands that correct it, one per line. Both are empty for a healthy server. Only
	// [Surveyor.Survey] needs to set them.
	Problem, Repair string

	// Permanent is true if Problem lasts until someone repairs it, so that waiting cannot help.
	Permanent bool
}

// Consistency describes a consistency level for reads.
type Consistency struct {
	// Name is the system's own name for the level.
	Name string

	// Linearizable is true if a read reflects every write that was acknowledged before the
	// read began.
	Linearizable bool
}

// ServiceType describes a kind of external cluster and how to connect to it.
type ServiceType struct {
	// Connect creates a client. It must succeed even if no server responds yet.
	Connect func(ServiceConfig) (Service, error)

	// The Reads field lists the supported consistency levels, with the default first.
	Reads []Consistency
	// Server returns the command that starts one local server for a run. It is nil if
	// starting servers is not supported.
	Server func(ServerConfig) Server

	// NoProxy is empty if those servers can use ServerConfig.Advertised. Otherwise it gives the reason, as a
	// clause that can follow "because".
	NoProxy string

	// ElectionTimeouts returns the range of the election timeouts that those servers use if ServerConfig.ElectionMin
	// has the given value. It may be nil.
	ElectionTimeouts func(electionMin Time) (shortest, longest Time)

	// PreVote is true if those servers follow ServerConfig.PreVote.
	PreVote bool

	// RetryWindow is how long after its first attempt a call of Service.Create can be repeated
	// without taking effect twice. Zero means that there is no limit.
	RetryWindow Time

	// ReadModes maps each read mode that the system has to the name of a level in Reads. In
	// [ReadIndex] mode, reads are sent to the leader's endpoint. The map may be nil.
	ReadModes map[ReadMode]string
}

// Consistency returns the level at which a key-value workload reads in the given mode. For the zero
// ReadMode, that is the first linearizable level, or else the default one.
func (t *ServiceType) Consistency(mode ReadMode) (level Consistency, ok bool) {
	i := slices.IndexFunc(t.Reads, func(c Consistency) bool {
		return mode == "" && c.Linearizable || mode != "" && c.Name == t.ReadModes[mode]
	})
	switch {
	case i >= 0:
		return t.Reads[i], true
	case mode == "" && len(t.Reads) > 0:
		return t.Reads[0], true
	}
	return Consistency{}, false
}

// ServiceConfig configures the client of an external cluster.
type ServiceConfig struct {
	// Endpoints lists the servers, in the format that the system's own tools accept.
	Endpoints []string

	// Inflight is the maximum number of concurrent operations.
	Inflight int

	// CA, Cert and Key are optional paths of PEM files. CA holds the authority that signs the
	// servers' certificates. Cert and Key hold the client's certificate and private key.
	CA, Cert, Key string

	// SkipVerify turns off verification of the servers' certificates.
	SkipVerify bool

	// User and Password are the client's credentials. They may be empty.
	User     string
	Password string

	// AllowsPlainLogin is true if the client may log in without TLS at an address other than loopback.
	// The benchmark checks Endpoints, and the driver must check the addresses that it learns from the cluster.
	AllowsPlainLogin bool

	// Credentials is the optional path of a credentials file in the system's own format.
	Credentials string

	// Pinned is true if the client must use only the given endpoints, and none that it learns
	// from the cluster. The benchmark sets it to measure a single endpoint.
	Pinned bool

	// ValueSize is the size in bytes of the values that the run writes, or the largest one if they differ.
	ValueSize int

	// Consistency names the level at which the clients read. It is empty if they only write.
	Consistency string

	// StorageLimit is how many bytes each server can hold, according to the user, or 0. It replaces
	// the default that [Limited.Space] assumes for a limit that the cluster does not reveal.
	StorageLimit uint64
}

// ServerConfig configures one server of a cluster that is started on this machine.
type ServerConfig struct {
	// ID identifies this server. IDs start at 1.
	ID NodeID

	// Clients lists the host:port on which each server listens for clients, in ID order.
	Clients []string

	// Peers lists the host:port on which each server listens for other servers.
	Peers []string

	// Advertised lists the host:port that the other servers must dial to reach each server, if a proxy
	// carries their connections. It is nil if they connect directly. See [ServerConfig.Dialed].
	Advertised []string

	// Votes lists the host:port on which each server listens for election traffic. Only
	// systems with a separate election port use it.
	Votes []string

	// Dir is an empty directory for this server's exclusive use.
	Dir string

	// ElectionMin is the minimum election timeout.
	ElectionMin Time

	// Heartbeat is the interval between the leader's heartbeats.
	Heartbeat Time

	// Explore is set if the run searches for bugs. Such a run has only a few hundred writes, so the server should
	// take and send snapshots every few entries. It should also log its elections.
	Explore bool

	// PreVote says whether a server holds a pre-vote before it starts an election.
	PreVote bool
}

// Dialed returns the host:port at which the other servers reach each server. A server must dial and announce
// no other address.
func (c ServerConfig) Dialed() []string {
	if c.Advertised != nil {
		return c.Advertised
	}
	return c.Peers
}

// Server describes how to start one server process.
type Server struct {
	// Program is the name of the executable, which is looked up in PATH.
	Program string

	// Args holds the command-line arguments.
	Args []string

	// Unset lists the environment variables that the server must not inherit, because they would select
	// another configuration or files outside ServerConfig.Dir. They are patterns in the syntax of
	// [path.Match]. The run warns about those that are set.
	Unset []string

	// Env holds variables in the form NAME=value that are added to the server's environment.
	Env []string

	// Endpoint is the server's client address, in the format of ServiceConfig.Endpoints.
	Endpoint string

	// Files maps file names to contents. The files are written to ServerConfig.Dir before
	// the server starts. The map may be nil.
	Files map[string]string

	// Setup describes the server's timers and durability settings, for reports.
	Setup string
}
