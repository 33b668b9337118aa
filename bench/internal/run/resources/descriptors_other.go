//go:build !unix

package resources

// DescriptorLimit returns 0, because the limit is unknown on this platform.
func DescriptorLimit() uint64 { return 0 }
