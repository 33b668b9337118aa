package options

import (
	"fmt"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/service/servers"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/workload"
)

// Running are the options of described servers that consbench does not start.
type Running struct {
	Pace float64 // see [config.Config.Pace]
	Plan string  // says what the run will write

	Hooks    map[cluster.FaultKind]servers.Hook // the commands for the faults of the schedule
	Announce func(text string)                  // is told the ID of the run before the first request; may be nil

	// Endpoints is set by [Options.LoadDescriptions].
	Endpoints []described.Endpoint

	addresses []string
	access    described.Access
}

// RunningOf returns the options that follow from a configuration, or nil unless it has a running cluster.
func RunningOf(c *config.Config) *Running {
	if !c.IsRunning() {
		return nil
	}
	s, plan := &c.Service, c.PlannedWrites()
	r := &Running{Pace: c.Pace(), addresses: c.Endpoints}
	r.access = described.Access{CA: s.CACert, Cert: s.Cert, Key: s.Key, SkipVerify: s.SkipVerify}
	r.access.User, r.access.Password, _ = strings.Cut(s.User, ":")
	r.Plan = fmt.Sprintf("it writes up to about %s to %s keys", plan.Size(), workload.Count(plan.Keys))
	if c.AllowLostWrites {
		readBack := time.Duration(float64(plan.Keys)/r.Pace+1) * time.Second
		r.Plan += ",\nand then needs about " + workload.FormatDuration(readBack) + " to read all of them back"
	}
	return r
}

// load reads the description that a value of --server names. r is nil if consbench is to start the servers.
func (r *Running) load(name string) (d *described.Description, err error) {
	var endpoints []described.Endpoint
	if r == nil {
		d, err = described.Load(name)
	} else if endpoints, err = described.ParseEndpoints(r.addresses); err != nil {
		return nil, &config.FieldError{Flag: "endpoints", Msg: err.Error()}
	} else {
		r.Endpoints = endpoints
		d, err = described.LoadRunning(name, endpoints, r.access)
	}
	if err != nil {
		return nil, err
	}
	if err := d.CheckEndpoints(endpoints); err != nil {
		return nil, &config.FieldError{Flag: "endpoints", Msg: err.Error()}
	}
	return d, nil
}
