package async

import (
	"io"
	"sync"
)

// Writer lets several goroutines write to one destination. Each write is passed on whole.
type Writer struct {
	To io.Writer
	mu sync.Mutex
}

func (w *Writer) Write(data []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.To.Write(data)
}
