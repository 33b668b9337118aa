//go:build !linux

package machine

// UseHugePages does nothing, because only Linux has transparent huge pages.
func UseHugePages() {}
