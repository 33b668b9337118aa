// Package wasmpack compresses the WebAssembly module that a play page contains.
package wasmpack

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"slices"
)

// Parts of the binary format (WebAssembly Core Specification, chapter 5).
const (
	preambleSize = 8

	sectionData      = 11
	sectionDataCount = 12

	segmentActive = 0x00 // a data segment for memory 0, followed by its offset as an expression
	opConst       = 0x41 // i32.const
	opEnd         = 0x0b
)

// maxImage limits the size of the merged data segment.
const maxImage = 1 << 26

// Compress returns an equivalent module, compressed by gzip.
//
// Go's linker splits the initial memory into up to 100,000 segments in order to omit runs of zeros.
// The offsets of those segments compress much worse than the zeros would, so Compress merges them
// into one. If the module's data has another form than the linker's, it is left as it is.
func Compress(module []byte) []byte {
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // The level is valid.
	_, _ = z.Write(mergeData(module))                       // Writing to memory cannot fail.
	_ = z.Close()
	return out.Bytes()
}

// mergeData returns module with a single data segment, or unchanged if that is not possible.
func mergeData(module []byte) []byte {
	for at := preambleSize; at < len(module); {
		id := module[at]
		body, rest, ok := vector(module[at+1:])
		if !ok || id == sectionDataCount { // Code may refer to segments by number only with that section.
			break
		}
		if id != sectionData {
			at = len(module) - len(rest)
			continue
		}
		image, ok := memoryImage(body)
		if !ok {
			break
		}
		merged := binary.AppendUvarint([]byte{1, segmentActive, opConst, 0, opEnd}, uint64(len(image)))
		size := binary.AppendUvarint(nil, uint64(len(merged)+len(image)))
		return slices.Concat(module[:at+1], size, merged, image, rest)
	}
	return module
}

// memoryImage returns the memory from address 0 on that a data section initializes.
func memoryImage(section []byte) (image []byte, ok bool) {
	count, n := binary.Uvarint(section)
	if n <= 0 {
		return nil, false
	}
	for section = section[n:]; count > 0; count-- {
		if !bytes.HasPrefix(section, []byte{segmentActive, opConst}) {
			return nil, false
		}
		// The offset is signed. It reads the same as an unsigned number if its sign bit is clear.
		offset, n := binary.Uvarint(section[2:])
		if n <= 0 || section[1+n]&0x40 != 0 || offset > maxImage || !bytes.HasPrefix(section[2+n:], []byte{opEnd}) {
			return nil, false
		}
		var data []byte
		if data, section, ok = vector(section[3+n:]); !ok {
			return nil, false
		}
		image = append(image, make([]byte, max(0, int(offset)+len(data)-len(image)))...)
		copy(image[offset:], data)
	}
	return image, len(section) == 0
}

// vector splits off the bytes that follow a length prefix.
func vector(b []byte) (content, rest []byte, ok bool) {
	size, n := binary.Uvarint(b)
	if n <= 0 || size > uint64(len(b)-n) {
		return nil, nil, false
	}
	return b[n : n+int(size)], b[n+int(size):], true
}
