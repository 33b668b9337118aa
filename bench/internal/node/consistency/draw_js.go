package consistency

import (
	"errors"
	"io"
)

// Draw is not available in the browser build, which cannot write files.
func (m *Misfit) Draw(io.Writer) error { return errors.New("histories cannot be drawn in the browser") }

// search has nothing to do, because only the nodes of --exec leave values unreported.
func (h *History) search() bool { return true }
