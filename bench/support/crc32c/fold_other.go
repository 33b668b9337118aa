//go:build !amd64

package crc32c

const vectors = false

func fold(uint32, *byte, []byte) uint32 {
	panic("crc32c: no vector implementation on this architecture")
}
