package remote

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/support/async"
)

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

// serveRequests executes and answers control requests until the input ends or died delivers an
// error.
func serveRequests(r io.Reader, died <-chan error, execute func(control.Kind, []byte) ([]byte, error), write func(control.Message) error) error {
	requests := make(chan request)
	go readRequests(r, requests)
	for {
		select {
		case err := <-died:
			return err
		case o := <-requests:
			if errors.Is(o.err, io.EOF) {
				return nil
			}
			if o.err != nil {
				return o.err
			}
			reply, err := execute(o.Kind, o.Body)
			if err := write(control.Answer(o.ID, reply, err)); err != nil {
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

// encode returns the body of a control request: nothing for nil, a byte slice as it is, and
// anything else as JSON.
func encode(v any) []byte {
	if body, ok := v.([]byte); ok || v == nil {
		return body
	}
	body, err := json.Marshal(v)
	if err != nil {
		panic(err) // our own types always marshal
	}
	return body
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
