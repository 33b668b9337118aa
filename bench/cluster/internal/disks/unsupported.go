//go:build !linux || !(amd64 || arm64)

package disks

import (
	"errors"
	"os/exec"
	"sync"
	"time"
)

var errPlatform = errors.New("that needs Linux on amd64 or arm64")

// group is never created on this system, because [New] calls available first.
type group struct{}

func available() error { return errPlatform }

func startGroup(*exec.Cmd, *disk) (*group, <-chan struct{}, error) { return nil, nil, errPlatform }

func (*group) serve()       {}
func (*group) stop() error  { return errPlatform }
func (*group) resume()      {}
func (*group) close() error { return errPlatform }

// tracker is never created either.
type tracker struct{ used inexactSyncs }

func newTracker(string, *sync.Map, bool) *tracker { return nil }

func (*tracker) recordSync(*call, bool)                     {}
func (*tracker) copyUnknown()                               {}
func (*tracker) copyDurable(string) ([]string, error)       { return nil, errPlatform }
func (*tracker) listDiscarded(string, time.Time) []lostFile { return nil }
func (*tracker) close()                                     {}
