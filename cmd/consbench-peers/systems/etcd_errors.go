package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/consbench/consbench/bench/smr"
)

var errEtcdLearner = errors.New("the member is a learner, which serves only serializable reads")

// etcdUntranslated lists the errors that version 3.4 returns from some methods without a gRPC code.
var etcdUntranslated = map[string]error{
	"auth: user name is empty":        rpctypes.ErrUserEmpty,
	"auth: permission denied":         rpctypes.ErrPermissionDenied,
	"auth: invalid auth token":        rpctypes.ErrInvalidAuthToken,
	"auth: revision in header is old": rpctypes.ErrAuthOldRevision,
}

// etcdFailure translates the error of a request, and wraps [smr.ErrNotApplied] or [smr.ErrRefused] if
// the request certainly had no effect.
//
// Every other error leaves the outcome unknown. A server that timed out or lost its connection may
// have passed the write on, and one that exceeds its quota applies the write before it reports that.
func etcdFailure(err error, sent bool) error {
	code, message := status.Code(err), rpctypes.ErrorDesc(err)
	err = cmp.Or(etcdUntranslated[message], err)
	known, isKnown := errors.AsType[rpctypes.EtcdError](rpctypes.Error(err))
	switch {
	case isKnown:
		code, err = known.Code(), known // status.Code cannot decode an EtcdError
	case code == codes.DeadlineExceeded:
		err = fmt.Errorf("no response: %w", context.DeadlineExceeded)
	case code == codes.Canceled:
		err = context.Canceled
	case code != codes.Unknown:
		err = errors.New(etcdConnectionProblem(message))
	}
	switch {
	case !sent:
		return notApplied(err)
	case message == rpctypes.ErrorDesc(rpctypes.ErrGRPCNotSupportedForLearner):
		return notApplied(errEtcdLearner)
	case errors.Is(err, rpctypes.ErrUserEmpty):
		return fmt.Errorf("%w: %w (the cluster requires --user)", smr.ErrRefused, err)
	case message == "raft proposal dropped", message == rpctypes.ErrorDesc(rpctypes.ErrGRPCRequestTooManyRequests),
		errors.Is(err, rpctypes.ErrNotCapable), etcdNeedsToken(err): // these conditions are temporary
		return notApplied(err)
	case errors.Is(err, rpctypes.ErrRequestTooLarge), code == codes.ResourceExhausted && strings.Contains(message, "received message larger than max"):
		return fmt.Errorf("%w: %w; the limit is the server's --max-request-bytes", smr.ErrTooLarge, err)
	case code == codes.InvalidArgument, code == codes.PermissionDenied, code == codes.Unauthenticated,
		code == codes.FailedPrecondition, code == codes.Unimplemented, errors.Is(err, rpctypes.ErrCorrupt):
		return refused(err)
	}
	return err
}

// etcdNeedsToken reports whether a server rejected a request because its token was missing or out of
// date.
func etcdNeedsToken(err error) bool {
	return errors.Is(err, rpctypes.ErrUserEmpty) || errors.Is(err, rpctypes.ErrInvalidAuthToken) || errors.Is(err, rpctypes.ErrAuthOldRevision)
}

// etcdConnectionProblem removes gRPC's wrapping from the message of a failed connection, and names
// the usual cause if the message does not.
func etcdConnectionProblem(message string) string {
	if _, inner, ok := strings.Cut(message, `connection error: desc = "`); ok {
		message = strings.ReplaceAll(strings.TrimSuffix(inner, `"`), `\"`, `"`)
	}
	message = strings.TrimPrefix(strings.TrimPrefix(message, "transport: "), "Error while dialing: ")
	switch connecting := strings.HasPrefix(message, "error reading server preface"); {
	case connecting && strings.HasSuffix(message, "use of closed network connection"):
		return "the server accepted the connection but did not respond"
	case connecting && (strings.HasSuffix(message, "EOF") || strings.HasSuffix(message, "reset by peer")):
		return "the server closed the connection (an endpoint that uses TLS must begin with https://)"
	case connecting && strings.Contains(message, "http2:"):
		return "the server does not speak gRPC (use etcd's client port, usually 2379, and not its peer port)"
	}
	return message
}
