package remote

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"sync"

	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/support/async"
)

// process is the part that a replica process and a load generator process have in common.
type process struct {
	place    Place
	driver   *driver.Live // runs one actor
	watch    *measure.Watch
	devices  []io.Closer   // closed after the scheduler has stopped
	finished chan struct{} // closed on shutdown
	died     chan error    // receives the error that ends the process

	out   sync.Mutex // serializes outgoing messages and guards the following fields
	w     io.Writer
	buf   []byte
	usage measure.Usage
}

// role is the part in which they differ.
type role interface {
	// open acts on the configuration, and returns the reply to [control.Start].
	open() (reply any, err error)
	// handle executes any later control request.
	handle(kind control.Kind, body []byte) (reply []byte, err error)
}

// serve reads the configuration from in and the [Place] from the environment variable env. It then
// runs the process until in is closed.
func (p *process) serve(as role, configuration any, env string, in io.Reader, out io.Writer) error {
	out, stop := control.WithHeartbeats(out)
	defer stop()
	p.w, p.finished, p.died = out, make(chan struct{}), make(chan error, 1)
	in = bufio.NewReader(in)
	first, err := readConfig(in, configuration)
	if err != nil {
		return err
	}
	if p.place, err = placeOf(env); err != nil {
		return err
	}
	reply, err := as.open()
	defer p.close()
	if err := errors.Join(err, p.write(control.Answer(first, control.Encode(reply), err))); err != nil {
		return err
	}
	return p.serveRequests(as, in)
}

func (p *process) close() {
	close(p.finished)
	if p.watch != nil {
		p.watch.End()
	}
	if p.driver != nil {
		p.driver.Stop()
	}
	for _, d := range p.devices {
		_ = d.Close() // the run is over
	}
}

// die ends the process.
func (p *process) die(why error) {
	select {
	case p.died <- why:
	default: // it is already exiting
	}
}

func (p *process) write(m control.Message) error {
	p.out.Lock()
	defer p.out.Unlock()
	return control.Write(p.w, m)
}

// readConfig reads the first control request, which carries the process's configuration. It returns
// the request ID for the reply.
func readConfig(r io.Reader, configuration any) (id uint32, err error) {
	first, err := control.Read(r, nil)
	if err != nil {
		return 0, fmt.Errorf("could not read the configuration: %w", err)
	}
	if first.Kind != control.Start {
		return 0, fmt.Errorf("%w: the first message must be a configuration", control.ErrMessage)
	}
	if err := json.Unmarshal(first.Body, configuration); err != nil {
		return 0, fmt.Errorf("configuration: %w", err)
	}
	return first.ID, nil
}

// serveRequests executes and answers control requests until the input ends or the process dies.
func (p *process) serveRequests(as role, r io.Reader) error {
	requests := make(chan request)
	go readRequests(r, requests)
	for {
		select {
		case err := <-p.died:
			return err
		case o := <-requests:
			if errors.Is(o.err, io.EOF) {
				return nil
			}
			if o.err != nil {
				return o.err
			}
			reply, err := as.handle(o.Kind, o.Body)
			if err := p.write(control.Answer(o.ID, reply, err)); err != nil {
				return err
			}
		}
	}
}

// request is a control message from the run.
type request struct {
	control.Message
	err error // the read error, which only the last request has
}

// readRequests reads requests until a read fails or the process exits.
func readRequests(r io.Reader, requests chan<- request) {
	for {
		m, err := control.Read(r, nil)
		requests <- request{m, err}
		if err != nil {
			return
		}
	}
}

// keepReporting calls report periodically until done is closed. It also returns if report fails,
// which means that the run has ended and this process is about to exit.
func keepReporting(done <-chan struct{}, report func(full bool) error) {
	for range async.Ticks(done, reportEvery) {
		if report(false) != nil {
			return
		}
	}
}
