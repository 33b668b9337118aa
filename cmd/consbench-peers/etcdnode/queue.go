package etcdnode

import "sync"

// queue passes items in batches to one goroutine, and never blocks their senders.
type queue[T any] struct {
	limit int // further items are dropped

	mu     sync.Mutex
	more   sync.Cond
	items  []T
	closed bool
}

func newQueue[T any](limit int) *queue[T] {
	q := &queue[T]{limit: limit}
	q.more.L = &q.mu
	return q
}

func (q *queue[T]) put(item T) {
	q.mu.Lock()
	if len(q.items) < q.limit {
		q.items = append(q.items, item)
	}
	q.mu.Unlock()
	q.more.Signal()
}

// batches repeatedly waits for items and yields all of them, until the queue is closed.
func (q *queue[T]) batches(yield func([]T) bool) {
	for {
		q.mu.Lock()
		for len(q.items) == 0 && !q.closed {
			q.more.Wait()
		}
		items, closed := q.items, q.closed
		q.items = nil
		q.mu.Unlock()
		if closed || !yield(items) {
			return
		}
	}
}

// close ends batches. The items that are still waiting are lost.
func (q *queue[T]) close() {
	q.mu.Lock()
	q.closed = true
	q.mu.Unlock()
	q.more.Signal()
}
