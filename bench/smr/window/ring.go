package window

// Pages are small because each of thousands of groups has at least one. A long ring allocates
// several at once.
const (
	ringPage    = 16
	pagesAtOnce = 16
	firstPages  = 4 // the initial length of the page table
)

// ring is a circular array whose length is a power of two. Its pages are allocated on first
// use, and do not move when the ring grows.
type ring[T any] struct {
	pages []*[ringPage]T // a nil page stands for a page of zeros
	spare []*[ringPage]T // zeroed
	mask  uint64         // the length of the ring minus 1
}

func newRing[T any](pages int) ring[T] {
	return ring[T]{pages: make([]*[ringPage]T, pages), mask: uint64(pages*ringPage - 1)}
}

// page returns the address of the pointer to the page that holds position i. That pointer
// is nil until the page is used.
func (r *ring[T]) page(i uint64) **[ringPage]T { return &r.pages[i&r.mask/ringPage] }

// at returns position i, which must have been added.
func (r *ring[T]) at(i uint64) *T { return &(*r.page(i))[i%ringPage] }

// add makes position i usable. The positions from first to i-1 must be in use.
func (r *ring[T]) add(first, i uint64) {
	if i/ringPage-first/ringPage == uint64(len(r.pages)) {
		grown := newRing[T](2 * len(r.pages))
		for j := first; j < i; j += ringPage {
			*grown.page(j) = *r.page(j)
		}
		r.pages = grown.pages
		r.mask = grown.mask
	}
	page := r.page(i)
	if *page != nil {
		return
	}
	if len(r.spare) == 0 {
		more := make([][ringPage]T, min(len(r.pages)/firstPages, pagesAtOnce))
		for j := range more {
			r.spare = append(r.spare, &more[j])
		}
	}
	last := len(r.spare) - 1
	*page = r.spare[last]
	r.spare = r.spare[:last]
}

// left records that all positions up to i are zero. If a page ends at i, it is recycled
// immediately, while it is still in the CPU cache.
func (r *ring[T]) left(i uint64) {
	if i%ringPage == ringPage-1 {
		page := r.page(i)
		r.spare = append(r.spare, *page)
		*page = nil
	}
}
