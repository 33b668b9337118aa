package monotonic

import (
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/windows"
)

var (
	started   = time.Now()
	kernel32  = windows.NewLazySystemDLL("kernel32.dll")
	counter   = kernel32.NewProc("QueryPerformanceCounter").Addr()
	frequency = query(kernel32.NewProc("QueryPerformanceFrequency").Addr())
)

// Now returns the time since an arbitrary origin. On Windows, all processes of a machine have the same origin.
func Now() time.Duration {
	// The fake time of testing/synctest lies in the past. It must replace this clock, as it does on other systems.
	if fake := time.Since(started); fake < 0 {
		return fake
	}
	return fromTicks(query(counter), frequency)
}

// query calls one of the two functions of the performance counter, which cannot fail. It avoids
// [windows.LazyProc.Call], which allocates.
func query(function uintptr) (value int64) {
	_, _, _ = syscall.SyscallN(function, uintptr(unsafe.Pointer(&value)))
	return value
}
