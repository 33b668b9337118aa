//go:build !js

package cmd

import (
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/live"
	"github.com/consbench/consbench/bench/support/fallback"
	"github.com/consbench/consbench/bench/support/fserr"
)

// liveOutput says where the figures of a run go while it lasts.
type liveOutput struct {
	path    string // --live
	address string // --metrics-listen
}

const exampleLiveFile, exampleMetricsAddress = "live.jsonl", "127.0.0.1:9464"

func (o *liveOutput) settings() config.Settings {
	return config.Settings{{
		Name: "live", Group: "Output", FlagOnly: true, Aside: true,
		Help: "write a line of JSON to this file for each second and each event, while the run lasts",
		Kind: "file", Example: exampleLiveFile, Writes: true, Var: &o.path,
	}, {
		Name: "metrics-listen", Group: "Output", FlagOnly: true, Aside: true,
		Help: "serve the metrics to Prometheus at this address, while the run lasts",
		Kind: "address", Example: exampleMetricsAddress, Var: &o.address,
	}}
}

// check returns the mistakes in the two flags. It completes a port without a host.
func (o *liveOutput) check(in *config.Input) error {
	return errors.Join(o.checkFile(in), o.checkAddress(in))
}

func (o *liveOutput) checkFile(in *config.Input) error {
	if !in.IsSet("live") {
		return nil
	}
	if strings.HasPrefix(o.path, "--") { // It has taken the next flag as its value.
		return wrongFlag("live", "needs a value, such as --live %s%s", exampleLiveFile, otherMeanings["live"])
	}
	if o.path == "" || o.path == "-" {
		return wrongFlag("live", "needs a file or a named pipe, such as %s, because standard output has the report", exampleLiveFile)
	}
	return checkOwnFile(in, "live", o.path)
}

func (o *liveOutput) checkAddress(in *config.Input) error {
	if !in.IsSet("metrics-listen") {
		return nil
	}
	if _, err := strconv.Atoi(o.address); err == nil {
		o.address = net.JoinHostPort("127.0.0.1", o.address)
	}
	_, portText, _ := net.SplitHostPort(o.address)
	if port, err := strconv.ParseUint(portText, 10, 16); err != nil || port == 0 {
		return wrongFlag("metrics-listen", "needs a host and a port from 1 to 65535, such as %s", exampleMetricsAddress)
	}
	if cfg, _ := in.Resolve(); cfg.Network == bench.NetworkSim {
		return wrongFlag("metrics-listen", "needs a run in real time, because Prometheus cannot follow a simulated clock; "+
			"add --network tcp, or use --live %s", exampleLiveFile)
	}
	return nil
}

// start opens the outputs. The follower is nil if there are none. stop closes them, and warns of missing lines.
func (o *liveOutput) start(warn func(string)) (follower bench.Follower, stop func(), err error) {
	file, err := openOutput("live", o.path, exampleLiveFile)
	if err != nil {
		return nil, nil, err
	}
	var all live.All
	stopServing := func() {}
	if o.address != "" {
		listener, err := net.Listen("tcp", o.address)
		if err != nil {
			return nil, nil, failedFlag("metrics-listen", errors.New(err.Error()+"; choose another address"))
		}
		metrics := live.NewMetrics()
		stopServing = metrics.Serve(listener)
		all = append(all, metrics)
	}
	var lines *live.Lines
	if file != nil {
		lines = live.WriteLines(o.open)
		all = append(all, lines)
	}
	if len(all) > 0 {
		follower = all
	}
	return follower, func() {
		stopServing()
		if lines == nil {
			return
		}
		if err := lines.Close(); err != nil {
			warn("--live: " + err.Error())
		}
	}, nil
}

// open opens the file only for writing, so that a named pipe waits for its reader.
func (o *liveOutput) open() (io.WriteCloser, error) {
	file, err := os.OpenFile(o.path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o666)
	if err != nil {
		return nil, fserr.Cause(err)
	}
	info, err := file.Stat()
	if err != nil || info.Mode().Type() == fs.ModeNamedPipe { // Its reader may leave once it has seen enough.
		return file, nil
	}
	var partial string
	if info.Mode().IsRegular() {
		partial = o.path
	}
	return liveFile{fallback.NewStream(o.path, file, partial), file}, nil
}

// liveFile is the file of --live with its fallback.
type liveFile struct {
	*fallback.Stream
	file *os.File
}

func (f liveFile) Close() error {
	defer f.file.Close()
	return f.Finish(f.file.Close)
}
