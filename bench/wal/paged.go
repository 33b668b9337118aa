package wal

import "slices"

// filePage is the size of a page of a [pagedFile], in bytes. A page needs few allocations for a busy log, and
// still fits the processor's cache while it is cleared and filled.
const filePage = 256 << 10

// zeroPage extends files. A temporary slice would be allocated in builds with the race detector.
var zeroPage [filePage]byte

// pagedFile holds the bytes of a simulated file. A single slice would be copied several times as it grows to
// the size of a segment. The zero value is an empty file.
type pagedFile struct {
	pages      []page // all but the last have filePage bytes
	size       int64
	dictionary *Dictionary // nil if no page is ever compressed
}

// page is a part of a file. At most one of its fields is not empty.
type page struct{ bytes, compressed []byte }

// expanded returns page i, which is then no longer compressed.
func (f *pagedFile) expanded(i int64) *page {
	p := &f.pages[i]
	if len(p.compressed) > 0 {
		f.dictionary.expand(p)
	}
	return p
}

// compress compresses the pages whose last byte is in the range [from, to).
func (f *pagedFile) compress(from, to int64) {
	for i := from / filePage; i < to/filePage; i++ {
		f.dictionary.compress(f.expanded(i))
	}
}

// resize truncates the file, or extends it with zeros.
func (f *pagedFile) resize(size int64) {
	for f.size < size {
		i := f.size / filePage
		if i == int64(len(f.pages)) {
			f.pages = append(f.pages, page{})
			if i > 0 { // The first page grows on demand, because most files of a short simulation are small.
				f.pages[i].bytes = f.dictionary.emptyPage()
			}
		}
		added := min(size, (i+1)*filePage) - f.size
		f.pages[i].bytes = append(f.pages[i].bytes, zeroPage[:added]...)
		f.size += added
	}
	if size < f.size {
		last := size / filePage
		f.pages = slices.Delete(f.pages, int(last)+1, len(f.pages))
		p := f.expanded(last)
		p.bytes = p.bytes[:size%filePage]
		f.size = size
	}
}

// restOfPage returns the bytes from off, which is in the file, to the end of their page.
func (f *pagedFile) restOfPage(off int64) []byte {
	return f.expanded(off / filePage).bytes[off%filePage:]
}

// write copies data to an offset, and extends the file with zeros as needed.
func (f *pagedFile) write(off int64, data []byte) {
	f.resize(max(f.size, off+int64(len(data))))
	for done := 0; done < len(data); {
		done += copy(f.restOfPage(off+int64(done)), data[done:])
	}
}

// appendRange appends to dst those bytes of the range [from, to) that the file has.
func (f *pagedFile) appendRange(dst []byte, from, to int64) []byte {
	for to = min(to, f.size); from < to; {
		part := f.restOfPage(from)
		n := min(int64(len(part)), to-from)
		dst = append(slices.Grow(dst, int(to-from)), part[:n]...)
		from += n
	}
	return dst
}

// read returns those bytes of the range [from, to) that the file has. It copies them only if they are
// in several pages.
func (f *pagedFile) read(from, to int64) []byte {
	to = min(to, f.size)
	if from < to && from/filePage == (to-1)/filePage {
		return slices.Clip(f.restOfPage(from)[:to-from])
	}
	return f.appendRange(nil, from, to)
}

func (f *pagedFile) clone() pagedFile {
	other := pagedFile{size: f.size, dictionary: f.dictionary}
	for _, p := range f.pages {
		other.pages = append(other.pages, page{slices.Clone(p.bytes), slices.Clone(p.compressed)})
	}
	return other
}
