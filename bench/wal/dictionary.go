package wal

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Dictionary compresses the pages of simulated files that repeat parts of one text, such as the pool of
// payloads. A log behind a slow disk has hundreds of megabytes, and their page faults would take most of the
// time of a simulation. Sectors are compared byte for byte, so a file still returns exactly what was written
// to it. The logs of one simulation can share a Dictionary. It is not safe for concurrent use.
//
// A compressed sector consists of its first word, which [mask] has changed, and the 32-bit offset of its
// rest in Text. If that offset is 0, the rest itself follows.
type Dictionary struct {
	Text []byte // must not change; only parts that start at a multiple of 8 are found

	offsets map[uint64]int // of the words of Text; nil until the first page is compressed
	spare   [][]byte       // the memory that compressed pages have given up
	scratch []byte
}

const (
	word       = 8
	sectorRest = sector - word

	// MinRepeat is the length from which a part of the text always covers a whole sector. Logs with shorter
	// parts are not worth compressing.
	MinRepeat = 2 * sector
)

// compress replaces the bytes of a full page with their compressed form.
func (d *Dictionary) compress(p *page) {
	le := binary.LittleEndian
	if d.offsets == nil {
		d.offsets = make(map[uint64]int, len(d.Text)/word)
		for at := 0; at+sectorRest <= len(d.Text); at += word {
			d.offsets[le.Uint64(d.Text[at:])] = at
		}
	}
	out := d.scratch[:0]
	at := 0
	for s := range slices.Chunk(p.bytes, sector) {
		at = d.find(s[word:], at+sector)
		out = le.AppendUint32(append(out, s[:word]...), uint32(at))
		if at == 0 {
			out = append(out, s[word:]...)
		}
	}
	d.scratch = out
	d.spare = append(d.spare, p.bytes[:0])
	p.compressed = append(p.compressed[:0], out...)
	p.bytes = nil
}

// find returns the offset of part in Text, or 0. Trying the likely offset first saves most lookups.
func (d *Dictionary) find(part []byte, likely int) int {
	if likely < len(d.Text) && bytes.HasPrefix(d.Text[likely:], part) {
		return likely
	}
	if at := d.offsets[binary.LittleEndian.Uint64(part)]; bytes.HasPrefix(d.Text[at:], part) {
		return at
	}
	return 0
}

// expand undoes compress.
func (d *Dictionary) expand(p *page) {
	p.bytes = d.emptyPage()
	for in := p.compressed; len(in) > 0; {
		p.bytes = append(p.bytes, in[:word]...)
		at := binary.LittleEndian.Uint32(in[word:])
		in = in[word+4:]
		source := d.Text[at:]
		if at == 0 {
			source, in = in, in[sectorRest:]
		}
		p.bytes = append(p.bytes, source[:sectorRest]...)
	}
	p.compressed = p.compressed[:0]
}

// emptyPage returns an empty slice with room for a page. d may be nil.
func (d *Dictionary) emptyPage() []byte {
	if d == nil || len(d.spare) == 0 {
		return make([]byte, 0, filePage)
	}
	last := len(d.spare) - 1
	b := d.spare[last]
	d.spare = slices.Delete(d.spare, last, last+1)
	return b
}
