//go:build !js

package launch

import (
	"errors"
	"math"
	"runtime"
	"runtime/debug"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/service"
	"github.com/consbench/consbench/bench/cluster/service/servers"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// External connects the clients to an external cluster. With --start, it starts the cluster's
// servers first.
func External(run *Setup) (_ cluster.System, err error) {
	c, p := run.Plan, &run.Protocol
	o := service.Options{Options: run.clusterOptions(), Prefix: c.Service.RunPrefix(), Reads: p.Service.Reads}
	o.Read = lists.Find(o.Reads, func(r smr.Consistency) bool { return r.Name == c.Read })
	consistency := c.Read
	if c.KeyValue() {
		o.Gets, _ = p.Service.Consistency(c.ReadMode) // Validate has checked the mode
		o.MustLinearize, consistency = c.Check == config.CheckLinearizable, o.Gets.Name
	}
	endpoints := c.Endpoints
	if c.Start != "" {
		local, err := servers.Start(p.Service.Server, servers.Options{
			Nodes: c.Nodes, Dir: c.Dir, ElectionMin: o.Replica.Core.ElectionMin, Heartbeat: o.Replica.Core.Heartbeat,
			PreVote: c.PreVote, Network: run.serverNetwork(&o.Options), Disks: run.diskControl(), Explore: run.Explore,
		})
		if err != nil {
			return nil, err
		}
		endpoints, o.Servers, o.Setup = local.Endpoints(), local, local.Setup()
		if network := local.Network(); network != nil {
			o.Network = network
		}
		o.Trip, o.Distance, o.Leader = c.Trip(), c.Distances(), c.FirstLeader()
		takesTime := c.Topology != "" || c.Delay > 0 || c.Bandwidth > 0
		o.ToLeader = takesTime && !run.Explore // A search for bugs must also use the followers.
		o.NearestReads = c.ReadMode.AnyReplica() || c.Read != "" && c.Read == p.Service.ReadModes[smr.ReadStale]
	}
	defer func() {
		if err != nil && o.Servers != nil {
			err = errors.Join(err, o.Servers.Close())
		}
	}()
	user, password, _ := strings.Cut(c.Service.User, ":")
	connection := smr.ServiceConfig{
		Endpoints: endpoints, Inflight: o.Clients.Sessions * o.Clients.Inflight,
		CA: c.Service.CACert, Cert: c.Service.Cert, Key: c.Service.Key, SkipVerify: c.Service.SkipVerify, User: user, Password: password,
		Credentials: c.Service.Credentials, ValueSize: c.Size, Consistency: consistency, StorageLimit: uint64(c.Service.StorageLimit),
		AllowsPlainLogin: c.AllowsPlainLogin(),
	}
	o.Safety = run.safety()
	o.ProbeInterval, o.Faults = smr.Time(c.ProbeInterval), len(run.Schedule) > 0
	o.Service, err = p.Service.Connect(connection)
	if err != nil {
		return nil, err
	}
	o.Endpoints, o.RetryWindow = endpoints, p.Service.RetryWindow
	if _, ok := o.Service.(smr.Surveyor); ok { // other drivers may rely on being the only client
		o.Safety.Fresh = func() (smr.Service, error) { return p.Service.Connect(connection) }
		o.Connect = func(endpoint string) (smr.Service, error) {
			one := connection
			one.Endpoints, one.Pinned = []string{endpoint}, true
			return p.Service.Connect(one)
		}
	}
	if c.Start != "" {
		o.Roster = service.OnePerEndpoint(endpoints)
	} else {
		if o.Roster, err = service.Discover(o.Service, endpoints); err == nil {
			err = c.ValidateFaults(run.Schedule, o.Roster.Size())
		}
		if err == nil {
			err = o.Roster.CheckTargets(run.Schedule)
		}
		if err != nil {
			return nil, errors.Join(err, o.Service.Close())
		}
		o.Servers = hooks.NewCommands(run.Checks, &c.Service, o.Roster.Addresses())
	}
	s, err := service.New(o)
	if err != nil {
		return nil, errors.Join(err, o.Service.Close())
	}
	runtime.GC()
	var heap runtime.MemStats
	runtime.ReadMemStats(&heap)
	debug.SetGCPercent(clientGCPercent(c.GOGC, heap.HeapAlloc)) // bench.Run restores it
	return s, nil
}

// serverNetwork returns the network between the servers of --start, or nil if they can connect directly.
func (run *Setup) serverNetwork(common *cluster.Options) *servers.NetworkOptions {
	c := run.Plan
	o := &servers.NetworkOptions{Run: common, Link: c.Link(), Links: c.Links(), LinksDiffer: run.linksDiffer()}
	if !o.LinksDiffer && o.Link.Perfect() && !c.RealPackets() {
		return nil
	}
	return o
}

// clientGCPercent returns the GOGC value for the client of an external cluster whose heap holds live
// bytes before the load. Most of a large heap is the empty history, which produces no garbage, so gogc
// applies only to the rest. Otherwise the client library's garbage would spread over hundreds of MB,
// and page faults and cache misses would double the CPU time of a request.
func clientGCPercent(gogc int, live uint64) int {
	const rest, least = 6 << 20, 25
	return min(gogc, max(least, int(float64(gogc)*rest/float64(max(live, rest)))))
}

// safety returns the options with which the run protects its cluster.
func (run *Setup) safety() service.Safety {
	c := run.Plan
	s := service.Safety{
		Abort: run.Abort, Checks: run.Checks,
		Duration: c.Duration, Starting: c.Start != "", StorageLimit: uint64(c.Service.StorageLimit),
	}
	if c.Rate > 0 {
		s.Commands = uint64(math.Ceil(c.PlannedCommands()))
	}
	if !c.LoadVaries() {
		s.Rate = c.Rate
	}
	for _, f := range run.Schedule {
		if f.Verb.Impact() != fault.Suspends || f.Target.Role != fault.Follower || f.UntilHealed {
			continue
		}
		length := c.Duration - time.Duration(f.At+f.Jitter)
		if f.For > 0 {
			length = min(length, time.Duration(f.For))
		}
		s.FollowerPause = max(s.FollowerPause, length)
	}
	return s
}
