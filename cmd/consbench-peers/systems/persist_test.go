package systems

import (
	"cmp"
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// TestPersistKeepsTheReason checks that the error says why the attempts failed, and not only that
// the time ran out.
func TestPersistKeepsTheReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 1010*time.Millisecond)
		defer cancel()
		if err := persist(ctx, func(ctx context.Context) error { return cmp.Or(ctx.Err(), os.ErrPermission) }); err != os.ErrPermission {
			t.Error(err)
		}
	})
}
