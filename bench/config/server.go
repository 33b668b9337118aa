package config

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/bench/workload"
)

// LikeEtcd is the [Config.Like] value that supplies the defaults of etcd.
const LikeEtcd = "etcd"

// etcdBatchInterval is the default of etcd's --backend-batch-interval.
const etcdBatchInterval = 100 * time.Millisecond

// GroupServer is the help heading of the settings that model a real server.
const GroupServer = "Simulated server"

// serverSettings make a simulation resemble a real deployment. The defaults of the read mode, the storage and the
// timers depend on them.
var serverSettings = Settings{
	{
		Name: "like", Group: GroupServer, Key: "cluster.like",
		Help: "take the defaults of the syncs, the elections, the cut links and the read mode from a real server. " +
			"This does not model its CPU time or capacity",
		Kind: LikeEtcd, Example: LikeEtcd, DefaultHelp: "-", Choices: []string{LikeEtcd},
		Field: func(c *Config) any { return &c.Like },
		Needs: needs(capability.ServerModels),
	},
	{
		Name: "blocking-sync", Group: GroupServer, Key: "storage.blocking-sync",
		Help:    "make a replica handle no input and no timer while its log syncs",
		Example: "true",
		Field:   func(c *Config) any { return &c.BlockingSync },
		Needs:   needsModel(func(c *Config) bool { return c.BlockingSync }),
		Derive:  func(c *Config, _ IsSet) { c.BlockingSync = c.Like == LikeEtcd },
		Unused:  withInstantSyncs,
	},
	{
		Name: "db-sync-interval", Group: GroupServer, Key: "storage.db-sync-interval",
		Help: "give the state machine a database on the log's disk, which commits its changes at this interval. " +
			"A commit takes two syncs, during which nothing is applied or read",
		Example: "100ms", Default: "0s", DefaultHelp: "0s, which means no database",
		Field:  func(c *Config) any { return &c.DatabaseSync },
		Needs:  needsModel(func(c *Config) bool { return c.DatabaseSync != 0 }),
		Derive: defaultDatabaseSync,
		Unused: withInstantSyncs,
		Except: except(idleTrials),
	},
	{
		Name: "single-vote-request", Group: GroupServer, Key: "timers.single-vote-request",
		Help:    "make a candidate ask for each vote once per election timeout, instead of once per heartbeat interval",
		Example: "true",
		Field:   func(c *Config) any { return &c.SingleVoteRequest },
		Needs:   needsModel(func(c *Config) bool { return c.SingleVoteRequest }),
		Derive:  func(c *Config, _ IsSet) { c.SingleVoteRequest = c.Like == LikeEtcd },
	},
	{
		Name: "advance-first-timeout", Group: GroupServer, Key: "timers.advance-first-timeout",
		Help:    "start a replica with its election timer advanced to two heartbeat intervals before the shortest timeout",
		Example: "true",
		Field:   func(c *Config) any { return &c.AdvanceFirstTimeout },
		Needs:   needsModel(func(c *Config) bool { return c.AdvanceFirstTimeout }),
		Derive:  func(c *Config, _ IsSet) { c.AdvanceFirstTimeout = c.Like == LikeEtcd },
		Unused:  withLeases,
	},
	{
		Name: "hold-during-cuts", Group: GroupServer, Key: "network.hold-during-cuts",
		Help:    "make a cut link deliver its messages when it heals, instead of dropping them",
		Example: "true",
		Field:   func(c *Config) any { return &c.HoldDuringCuts },
		Needs:   needsModel(func(c *Config) bool { return c.HoldDuringCuts }),
		Derive:  func(c *Config, _ IsSet) { c.HoldDuringCuts = c.Like == LikeEtcd },
		Unused:  withPackets,
		Except:  except(simpleTrials),
	},
	{
		Name: "disk-bandwidth", Group: GroupServer, Key: "storage.bandwidth",
		Help:    "write bandwidth of each replica's disk, such as 125MB/s; it selects --storage disk",
		Example: "125MB/s", Default: "0", DefaultHelp: "unlimited",
		Field:  func(c *Config) any { return byteRate{(*workload.Bandwidth)(&c.DiskBandwidth)} },
		Needs:  needs(capability.ServerModels),
		Except: except(idleTrials),
	},
	{
		Name: "client-delay", Group: GroupServer, Key: "network.client-delay",
		Help:    "one-way delay between a client and a replica in its own region, or any replica without --topology",
		Example: "150us", DefaultHelp: "none, or the topology's delay within the region",
		Field:  func(c *Config) any { return optionalDuration{&c.ClientDelay} },
		Needs:  needs(capability.ServerModels),
		Except: except(idleTrials),
	},
}

// needsModel declares the need of a setting that --like also sets. With that flag, only the flag itself is refused.
func needsModel(isUsed func(*Config) bool) []Need {
	return []Need{{Capability: capability.ServerModels, When: func(c *Config) bool { return c.Like == "" && isUsed(c) }}}
}

func defaultDatabaseSync(c *Config, _ IsSet) {
	if c.Like == LikeEtcd {
		c.DatabaseSync = etcdBatchInterval
	}
}

// defaultReadMode selects etcd's linearizable reads if the workload has reads.
func defaultReadMode(c *Config, isSet IsSet) {
	if c.Like != LikeEtcd {
		return
	}
	completed := *c
	if !isSet("read-ratio") {
		defaultReadRatio(&completed, isSet)
	}
	if completed.Operations().HasReads() {
		c.ReadMode = smr.ReadIndex
	}
}

// likeSettings are the settings whose defaults --like supplies.
var likeSettings = []string{
	"blocking-sync", "db-sync-interval", "heartbeat", "election-timeout", "pre-vote", "read-mode",
	"single-vote-request", "advance-first-timeout", "hold-during-cuts",
}

// LikeFlags returns the settings that have the value that --like gives them.
func (c *Config) LikeFlags() (flags []Flag) {
	if c.Like == "" {
		return nil
	}
	supplied, _ := NewInput(RunSettings).With("like", c.Like, "read-ratio", "100%").Resolve()
	for _, name := range likeSettings {
		s := RunSettings.Find(name)
		if value := s.Value(c).String(); value == s.Value(&supplied).String() {
			flags = append(flags, Flag{s, value})
		}
	}
	return flags
}

// SyncsTakeTime reports whether a setting or a fault gives the simulated syncs a duration.
func (c *Config) SyncsTakeTime() bool {
	return c.Durable() && (c.SyncLatency > 0 || c.DiskBandwidth > 0 || c.SlowsDisks())
}

// SlowsDisks reports whether a fault slows down or stalls a disk.
func (c *Config) SlowsDisks() bool {
	return slices.ContainsFunc(c.parsedFaults(), func(f fault.Fault) bool { return f.Verb.Needs() == capability.SlowDisks })
}

func withInstantSyncs(c *Config) string {
	switch {
	case !c.Durable():
		return "with --fsync off"
	case !c.SyncsTakeTime():
		return "on response times without --sync-latency, --disk-bandwidth or a slow disk"
	}
	return ""
}

func withLeases(c *Config) string {
	if c.ReadMode == smr.ReadLease {
		return "with --read-mode lease, because a lease relies on the whole timeout"
	}
	return ""
}

func withPackets(c *Config) string {
	if c.Packets != "" {
		return "with --packets, because TCP retransmits the messages"
	}
	return ""
}

// LocalTrip returns the round-trip time that --client-delay sets, or 0.
func (c *Config) LocalTrip() time.Duration {
	if c.ClientDelay == nil {
		return 0
	}
	return 2 * *c.ClientDelay
}

// ClientTrip returns the round-trip time between a client and a replica, which are in the given regions of m.
func (c *Config) ClientTrip(m *topology.Matrix, client, replica int) smr.Time {
	if client == replica && c.ClientDelay != nil {
		return smr.Time(c.LocalTrip())
	}
	return m.OneWay(client, replica) + m.OneWay(replica, client)
}

// ExtraWait returns how much the model of the server, a batch wait and a limited pipeline can add to the response time
// of a cluster that keeps up.
func (c *Config) ExtraWait() time.Duration {
	wait := c.LocalTrip() + c.BatchWait
	if c.Pipeline > 0 { // The command waits for the response to an earlier request.
		wait += c.Trip() + c.SlowSync()
	}
	if c.BlockingSync { // The command waits for the previous sync, and its acknowledgements wait for the next one.
		wait += 2 * c.SlowSync()
	}
	if c.DatabaseSync > 0 { // A commit takes two syncs.
		wait += 2 * c.SlowSync()
	}
	return wait
}

// leastDiskBandwidth keeps the time for the largest write far from an overflow, in bytes per second.
const leastDiskBandwidth = 1000

// CheckLike returns an error if Like names a server that has no model.
func (c *Config) CheckLike() error {
	if c.Like == "" || c.Like == LikeEtcd {
		return nil
	}
	return wrong("like", "%q is not %s, the only server that has a model", c.Like, LikeEtcd)
}

func (c *Config) validateServer(v *validation) {
	*v = append(*v, Flatten(c.CheckLike())...)
	v.refuseRange(c.DatabaseSync != 0 && (c.DatabaseSync < time.Millisecond || c.DatabaseSync > time.Hour),
		"db-sync-interval", "%v is out of range: use 1ms to 1h, or 0s for no database", workload.FormatDuration(c.DatabaseSync))
	v.refuse(c.DatabaseSync > 0 && c.OutOfOrder, "out-of-order",
		"cannot be combined with a database, because early responses would not wait for its commits; use --db-sync-interval 0s")
	v.refuseRange(c.DiskBandwidth != 0 && c.DiskBandwidth < leastDiskBandwidth,
		"disk-bandwidth", "%d bytes per second is out of range: use at least 1kB/s, or 0 for no limit", c.DiskBandwidth)
	v.refuse(c.DiskBandwidth > 0 && c.Storage == StorageMemory, "disk-bandwidth", "applies only to logs on disk; use --storage disk")
	v.refuse(c.DiskBandwidth > 0 && !c.Durable(),
		"disk-bandwidth", "cannot be combined with --fsync off, because nothing would wait for the disk; remove one of them")
	if d := c.ClientDelay; d != nil {
		v.refuseRange(*d < 0 || *d > time.Minute, "client-delay", "%v is out of range: use 0s to 1m", workload.FormatDuration(*d))
	}
}

// byteRate is a bandwidth that is printed in bytes, as is usual for disks.
type byteRate struct{ *workload.Bandwidth }

func (v byteRate) String() string {
	if *v.Bandwidth == 0 {
		return "0"
	}
	return workload.Size(*v.Bandwidth).String() + "/s"
}

// optionalDuration is a duration for which 0s differs from no value.
type optionalDuration struct{ p **time.Duration }

func (v optionalDuration) Set(s string) error {
	d := new(time.Duration)
	err := valueOf(d).Set(s)
	if err == nil {
		*v.p = d
	}
	return err
}

func (v optionalDuration) String() string {
	if *v.p == nil {
		return ""
	}
	return valueOf(*v.p).String()
}
func (optionalDuration) Type() string { return "duration" }
