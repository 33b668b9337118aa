package machine

import (
	"os"
	"runtime/debug"
	"strings"
	"sync"
	"syscall"
)

// hugeHeap is the size of the part of the heap that gets huge pages. Few simulations need more.
const hugeHeap = 256 << 20

// UseHugePages asks the kernel to back the next 256 MiB of the heap with transparent huge pages. A simulation
// allocates its cluster anew, and otherwise spends a fifth of its time in page faults. Only the first call has an effect.
// A process that also has live runs must not call it, because huge pages would change their figures.
//
// A huge page is resident as a whole even if little of it is used, so the function does nothing if memory is limited.
// It also does nothing with GODEBUG=disablethp=1, which turns huge pages off for any Go program.
func UseHugePages() { useHugePages() }

var useHugePages = sync.OnceFunc(func() {
	disabled := strings.Contains(os.Getenv("GODEBUG"), "disablethp=1")
	if disabled || !MemoryLimits().isAmple(debug.SetMemoryLimit(-1)) {
		return
	}
	// The slice is never touched. The next collection frees it, but its addresses keep the advice, and the runtime
	// uses them before it maps others.
	_ = syscall.Madvise(make([]byte, hugeHeap), syscall.MADV_HUGEPAGE) // It fails if the kernel has no huge pages.
})

// isAmple reports whether [hugeHeap] is small beside the limits, and beside that of GOMEMLIMIT.
func (m Memory) isAmple(softLimit int64) bool {
	return m.AddressSpace == 0 && min(m.Shared, softLimit) >= 4*hugeHeap
}
