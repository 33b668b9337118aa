package prefetch

// load prefetches each cache line that overlaps the size bytes at address. An invalid address causes no fault.
func load(address, size uintptr)
