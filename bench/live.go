//go:build !js

package bench

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"fmt"
	"os"
	"runtime"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/library"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/cluster/remote/certs"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/inproc"
	"github.com/consbench/consbench/netsim/tcp"
)

// hasNetworks reports whether this build can reach other processes.
const hasNetworks = true

// startLibrary starts the replicas of a third-party library.
func startLibrary(r *runner) (cluster.System, error) {
	o := r.clusterOptions()
	launch, err := r.protocol.Library(smr.LibraryConfig{
		Config: o.Replica.Core, Network: r.cfg.Network, Dir: r.logs.path(),
		Groups: o.Replica.Groups.Count, ActiveGroups: o.Replica.Groups.Active, Loops: o.Replica.Groups.Loops, SeparateLogs: r.hardware().Storage.Separate,
	})
	if err != nil {
		return nil, err
	}
	return system(library.New(o, launch))
}

// startProcesses starts one process for each replica, on this machine or on others.
func startProcesses(r *runner) (cluster.System, error) {
	o, err := r.cfg.remoteOptions()
	if err != nil {
		return nil, err
	}
	o.Options, o.Hardware, o.Report = r.clusterOptions(), r.hardware(), r.shortage.report
	o.Notify, o.Interrupted = r.notify, r.caller.Done()
	o.Operations = o.Replica.Operations
	return system(remote.New(o))
}

// startInProcess starts a live cluster whose replicas all run in this process.
func startInProcess(r *runner) (cluster.System, error) {
	c := r.cfg
	s, err := system(local.NewLive(r.localOptions(), r.network))
	if err != nil && c.Listen != "" {
		err = fmt.Errorf("--listen %s: %w", c.Listen, err)
	}
	return s, err
}

// isExhausted reports whether a connection failed because the machine ran out of a resource.
func isExhausted(err error) bool { return tcp.Exhausted(err) }

// network returns the network of one worker loop of a live cluster in this process.
func (r *runner) network(loop int) (netsim.Network, error) {
	seed := r.cfg.Seed + uint64(loop)<<32
	if r.cfg.Network == NetworkInproc {
		return inproc.New(inproc.Options{Seed: seed, Link: r.cfg.link()}), nil
	}
	opts, err := r.cfg.tcpOptions(&r.protocol)
	if err != nil {
		return nil, err
	}
	opts.Seed, opts.Report = seed, r.shortage.report
	return tcp.New(opts)
}

// listen returns the address of the first replica. The others use the following ports.
func (c plan) listen() string {
	if c.Listen == "" {
		return tcp.Loopback()
	}
	return c.Listen
}

// tcpOptions gives every replica its own address. The cluster name keeps apart runs that happen to
// use neighbouring ports.
func (c plan) tcpOptions(p *smr.Protocol) (tcp.Options, error) {
	addrs, err := tcp.Addresses(c.listen(), c.coreConfig().Peers)
	return tcp.Options{
		Cluster: fmt.Sprintf("consbench-%d-%d", os.Getpid(), c.Seed), Protocol: p.Name,
		Addrs: addrs, Seed: c.Seed, Link: c.link(), MaxFrame: c.MaxMessage(),
	}, err
}

// remoteOptions returns the options for replicas in separate processes. The cluster name is random,
// so that other programs cannot complete a handshake.
func (c plan) remoteOptions() (remote.Options, error) {
	o := remote.Options{
		Cluster: fmt.Sprintf("consbench-%d-%d-%s", os.Getpid(), c.Seed, rand.Text()), Listen: c.listen(), GOGC: c.GOGC,
		Hosts: c.Hosts(), Load: c.Generators,
	}
	if len(c.Cluster) == 0 {
		o.Processors = runtime.GOMAXPROCS(0) // see [plan.processors]
		if c.Storage == StorageDisk {
			o.Processors++
		}
	}
	if len(c.Cluster) == 0 && len(c.Generators) == 0 {
		return o, nil
	}
	var identity *certs.Identity
	if c.Certs != "" {
		var err error
		if identity, err = certs.Load(c.Certs); err != nil {
			return o, &FieldError{Flag: "certs", Msg: err.Error()}
		}
		if !identity.Has(certs.Control) {
			return o, &FieldError{Flag: "certs", Msg: "the certificate in " + c.Certs + " is not a control certificate: use the control directory that consbench certs creates"}
		}
		o.TLS = remote.TLS(identity)
	}
	host, _ := os.Hostname()
	hello := control.Hello{Version: ProgramVersion(), Run: fmt.Sprintf("process %d on %s", os.Getpid(), host)}
	o.Call = func(purpose, addr string, heard func(control.Kind, []byte) error) (*control.Conn, control.Welcome, error) {
		hello := hello
		hello.Purpose = purpose
		var secure *tls.Config
		if identity != nil {
			secure = identity.Client(certs.Node, addr)
		}
		return control.Dial(context.Background(), addr, secure, hello, heard)
	}
	return o, nil
}
