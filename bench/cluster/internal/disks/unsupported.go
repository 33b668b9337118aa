//go:build !linux || !(amd64 || arm64)

package disks

import (
	"errors"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
)

var errPlatform = errors.New("that needs Linux on amd64 or arm64")

// group is never created on this system, because [New] calls available first.
type group struct{ owner *processes.Owner }

func available() error { return errPlatform }

func startGroup(processes.Spec, *disk) (*group, error) { return nil, errPlatform }

func (*group) serve()      {}
func (*group) stop() error { return errPlatform }
func (*group) close()      {}

// tracker is never created either.
type tracker struct{ used inexactSyncs }

func newTracker(string, *sync.Map, bool) *tracker { return nil }

func (*tracker) recordSync(*call, bool)                     {}
func (*tracker) copyUnknown()                               {}
func (*tracker) copyDurable(string) ([]string, error)       { return nil, errPlatform }
func (*tracker) listDiscarded(string, time.Time) []lostFile { return nil }
func (*tracker) close()                                     {}
