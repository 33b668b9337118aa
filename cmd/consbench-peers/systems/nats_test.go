package systems

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// lossyStream is an empty stream that does not answer its first requests.
type lossyStream struct {
	jetstream.Stream
	lose int
}

func (s *lossyStream) Info(ctx context.Context, _ ...jetstream.StreamInfoOpt) (*jetstream.StreamInfo, error) {
	if s.lose--; s.lose >= 0 {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	return &jetstream.StreamInfo{}, nil
}

// TestListRepeatsLostRequests: servers drop requests while they elect a leader.
func TestListRepeatsLostRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := (&stream{here: &lossyStream{lose: 3}}).List(ctx, "", nil); err != nil {
			t.Error(err)
		}
	})
}
