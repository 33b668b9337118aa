package systems

import (
	"cmp"
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

// TestPersistKeepsTheReason: that time has run out says less than why each attempt failed.
func TestPersistKeepsTheReason(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 1010*time.Millisecond)
		defer cancel()
		if err := persist(ctx, func(ctx context.Context) error { return cmp.Or(ctx.Err(), os.ErrPermission) }); err != os.ErrPermission {
			t.Error(err)
		}
	})
}
