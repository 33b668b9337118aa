package options

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Running are the options of described servers that consbench does not start.
type Running struct {
	Pace    float64       // see [config.Config.Pace]
	Timeout time.Duration // see [config.Config.ApplicationTimeout]

	NoFailover        bool // see [config.Config.NoFailover]
	AwaitsNodes       bool // see [config.Service.AwaitsNodes]
	ProbesConnections bool // see [config.Config.NoConnectProbe]

	Writes          config.WritePlan
	HasStorageLimit bool // the user has said how much the run may write

	Abort    func(reason error) // ends the load, to protect the cluster
	Checks   context.Context    // ends when the final checks must give way to the cleanup
	Announce func(text string)  // is told the ID of the run before the first request; may be nil

	// Nodes are the addresses other than those of the Sentinels. Both are nil until the addresses have been asked.
	Nodes     []described.Endpoint
	Sentinels *described.Sentinels

	// Endpoints is set by [Options.LoadDescriptions], to Nodes if those are known.
	Endpoints []described.Endpoint

	addresses []string
	access    described.Access
	config    *config.Config
}

// RunningOf returns the options that follow from a configuration, or nil unless it has a running cluster.
func RunningOf(c *config.Config) *Running {
	if !c.IsRunning() {
		return nil
	}
	s := &c.Service
	r := &Running{Pace: c.Pace(), NoFailover: c.NoFailover, addresses: c.Endpoints, config: c}
	r.Writes, r.HasStorageLimit = c.PlannedWrites(), s.StorageLimit > 0
	r.Timeout = c.ApplicationTimeout()
	r.ProbesConnections, r.AwaitsNodes = !c.NoConnectProbe, s.AwaitsNodes
	r.access = described.Access{CA: s.CACert, Cert: s.Cert, Key: s.Key, SkipVerify: s.SkipVerify}
	r.access.IsLocal, r.access.Insecure = config.IsLocalHost, c.AllowsPlainLogin()
	r.access.User, r.access.Password, _ = strings.Cut(s.User, ":")
	return r
}

// Plan says what the run will write to the servers of a description.
func (r *Running) Plan(d *described.Description) string {
	plan := r.Writes
	text := fmt.Sprintf("it writes up to about %s to %s keys", plan.Size(), workload.Count(plan.Keys))
	if r.config.AllowLostWrites {
		keysPerSecond := r.Pace * float64(d.BatchSize(r.config.Size))
		readBack := time.Duration(float64(plan.Keys)/keysPerSecond+1) * time.Second
		text += ",\nand then needs about " + workload.FormatDuration(readBack) + " to read all of them back"
	}
	return text
}

// load reads the description that a value of --server names. r is nil if consbench is to start the servers.
func (r *Running) load(name string) (d *described.Description, err error) {
	var endpoints []described.Endpoint
	if r == nil {
		d, err = described.Load(name)
	} else if endpoints, err = described.ParseEndpoints(r.addresses); err != nil {
		return nil, &config.FieldError{Flag: "endpoints", Msg: err.Error()}
	} else {
		if r.Nodes != nil {
			endpoints = r.Nodes
		}
		r.Endpoints = endpoints
		d, err = described.LoadRunning(name, endpoints, r.access)
	}
	if err != nil {
		return nil, err
	}
	if err := d.CheckEndpoints(endpoints); err != nil {
		return nil, &config.FieldError{Flag: "endpoints", Msg: err.Error()}
	}
	if r == nil {
		return d, nil
	}
	return d, r.checkLogins(d)
}

// checkLogins returns an error if the requests would log in as an administrator whom nobody has named, or would reveal a
// password on the network.
func (r *Running) checkLogins(d *described.Description) error {
	if d.LacksSQLUser {
		text := "is required for a running database; add --user NAME:PASSWORD, or set " + config.Variable("user")
		if os.Getenv("PGUSER") != "" || os.Getenv("PGPASSWORD") != "" {
			text += "; consbench ignores PGUSER and PGPASSWORD"
		}
		return &config.FieldError{Flag: "user", Msg: text}
	}
	exposure, err := d.Exposure(r.Endpoints)
	if err != nil {
		return err
	}
	toEncrypt := d.EncryptionAdvice()
	return cmp.Or(r.config.CheckPlainLogin(exposure.Unencrypted, toEncrypt), r.config.CheckUnverifiedLogin(exposure.Unverified))
}

// Commands returns the commands for the faults of the schedule. The descriptions must have been loaded.
func (r *Running) Commands() *hooks.Commands {
	return hooks.NewCommands(r.Checks, &r.config.Service, lists.Map(r.Endpoints, described.Endpoint.Address))
}
