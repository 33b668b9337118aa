package proxy

import (
	"sync"
	"sync/atomic"
	"testing"
)

// TestSharedScanIsNeverStale checks that each caller sees the socket that it opened before its call.
func TestSharedScanIsNeverStale(t *testing.T) {
	var scans sharedScan[int64]
	var opened atomic.Int64
	var callers sync.WaitGroup
	for range 8 {
		callers.Go(func() {
			for range 1000 {
				socket := opened.Add(1)
				if newest := scans.get(opened.Load); newest < socket {
					t.Errorf("the caller with socket %d got a scan that ends at %d", socket, newest)
					return
				}
			}
		})
	}
	callers.Wait()
}
