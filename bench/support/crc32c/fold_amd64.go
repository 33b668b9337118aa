package crc32c

import "golang.org/x/sys/cpu"

// vectors is set if the CPU has the instructions that fold needs.
var vectors = cpu.X86.HasAVX512F && cpu.X86.HasAVX512VL && cpu.X86.HasAVX512VPCLMULQDQ && cpu.X86.HasPCLMULQDQ && cpu.X86.HasSSE42

// fold is [Update] in assembly. It also copies data to dst, unless dst is nil.
//
//go:noescape
func fold(crc uint32, dst *byte, data []byte) uint32
