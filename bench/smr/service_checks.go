package smr

import (
	"context"
	"errors"
	"fmt"
)

// This file has the optional interfaces with which a [Service] lets a run check the cluster before
// it starts, protect the cluster while it runs, and verify the data afterwards.

// ErrRefused is wrapped by a [Service] error when the cluster has refused an operation and will
// refuse it again, for example because a permission is missing. It wraps [ErrNotApplied]. The
// error's text should include the server's own message.
var ErrRefused = fmt.Errorf("%w: refused", ErrNotApplied)

// ErrTooLarge is wrapped by a [Service] error when a request exceeds a size limit of the cluster. It
// wraps [ErrRefused]. The request is never repeated, and the run ends with the error.
var ErrTooLarge = fmt.Errorf("%w because of its size", ErrRefused)

// ErrGone is wrapped by the error of [Scanner.Scan] or Service.List when the cluster responds, but
// the container that held the run's keys, such as a stream, no longer exists. All writes are lost.
var ErrGone = errors.New("the data of the run no longer exists")

// Surveyor is an optional interface for a [Service] that can list the members of its cluster.
// Without it, each endpoint is assumed to be a different member, and a run uses a single client.
//
// With it, a run connects several clients, possibly at the same time: two for each endpoint (see
// [ServiceConfig.Pinned]), and new ones for the checks before and after the load. Each must see what
// the others wrote, and closing one must not affect the others.
type Surveyor interface {
	// Survey returns every member of the cluster once, in a stable order, whether or not it is
	// among the endpoints. It sets Member.ID and Member.Endpoint, and checks the health of each
	// member that it can reach. It returns an error, with the server's own message, if no
	// endpoint can list the members.
	Survey(ctx context.Context) ([]Member, error)
}

// Preparer is an optional interface for a [Service] that needs to set something up before it can
// write keys with a prefix. Service.Remove undoes it. Other clients of the same cluster can use
// the prefix afterwards, and must not set it up again if it disappears.
type Preparer interface {
	// Prepare makes one attempt and is idempotent. bytes is the total size of the values that
	// the run plans to write, or 0 if it is unknown.
	Prepare(ctx context.Context, prefix string, bytes uint64) error
}

// Limited is an optional interface for a [Service] whose cluster may have a storage quota.
type Limited interface {
	// Space returns the storage use of the member or account that is closest to its quota.
	Space(ctx context.Context) (Space, error)
}

// MaxProbeSize is the most bytes that the value of a probe may have.
const MaxProbeSize = 64

// Space describes how much of a storage quota is in use. Sizes are in bytes.
type Space struct {
	// Used is the size that the cluster compares with Quota.
	Used uint64

	// Reserved is the part of Used that is set aside for the servers' copies of recent writes.
	Reserved uint64

	// Quota is the limit, or 0 if there is none.
	Quota uint64

	// Assumed is true if the cluster did not reveal its quota, and Quota is
	// [ServiceConfig.StorageLimit] or else a conservative default.
	Assumed bool

	// Basis says what the default of an assumed quota is, such as "etcd's default quota". It may
	// be empty.
	Basis string

	// PerWrite is an upper estimate of how much one write of the run adds to Used, for values
	// of ServiceConfig.ValueSize bytes.
	PerWrite uint64

	// PerProbe is like PerWrite, for the small values of the probes, which have at most
	// [MaxProbeSize] bytes. If it is 0, a probe counts as PerWrite.
	PerProbe uint64

	// InPlace is true if overwriting a key with a value of the same size adds nothing to Used.
	InPlace bool

	// Setting names the server's setting for the quota, such as "--quota-backend-bytes".
	Setting string

	// Memory is a second limit, for a system whose quota does not bound what a server keeps for a
	// member that is silent, slow or catching up. It may be zero.
	Memory Memory
}

// Memory estimates the memory use of the busiest server. Sizes are in bytes.
type Memory struct {
	// Limit is the memory that a server is assumed to have, or 0 if it need not be guarded.
	Limit uint64

	// Basis says where Limit comes from, such as "from --storage-limit".
	Basis string

	// Base is what is in use or reserved before the run.
	Base uint64

	// PerStored is the memory for each write that adds to [Space.Used].
	PerStored uint64

	// PerPending is the memory for each write in progress, of which the servers accept MaxPending.
	PerPending, MaxPending uint64

	// PerQueued is the memory for each write that some member does not have yet.
	PerQueued uint64

	// DropAfter is the longest time for which a leader keeps writes for a silent member. It is
	// assumed to keep none for a member whose [Member.Err] wraps syscall.ECONNREFUSED.
	DropAfter Time

	// MaxReplayed is the most writes that a leader reads from its log into memory at once, for a
	// member that returns after it was down or dropped. Each takes PerQueued.
	MaxReplayed uint64
}

// Scanner is an optional interface for a [Service] that can read back values. Without it, only
// the keys and their revisions are verified.
type Scanner interface {
	// Scan is like Service.List, but the items carry their values. A value is valid only during
	// the call of visit.
	Scan(ctx context.Context, prefix string, visit func(Item)) error
}
