package fallback

import (
	"io"
	"os"
)

// Stream is an output that is written while a run lasts. Its writes never fail, so that they cannot end the run. After an
// error of the destination, it continues in the folder.
type Stream struct {
	name    string
	to      io.Writer
	partial string

	failure *Error   // nil as long as the destination works
	spare   *os.File // in the folder
}

// NewStream returns a stream that writes to w. If w is a regular file, partial is its path, and the fallback then gets a
// copy of what is already there. Otherwise, partial is empty, and the fallback gets only the rest.
func NewStream(name string, w io.Writer, partial string) *Stream {
	return &Stream{name: name, to: w, partial: partial}
}

func (s *Stream) Write(data []byte) (int, error) {
	rest := data
	if s.failure == nil {
		n, err := s.to.Write(data)
		if err == nil {
			return n, nil
		}
		rest = data[n:]
		s.divert(err)
	}
	if s.failure.Lost == nil {
		_, s.failure.Lost = s.spare.Write(rest)
	}
	return len(data), nil
}

// divert begins the file in the folder.
func (s *Stream) divert(cause error) {
	s.failure = &Error{Cause: cause}
	s.spare, s.failure.Lost = create(s.name)
	if s.failure.Lost != nil || s.partial == "" {
		return
	}
	written, err := os.Open(s.partial)
	if err == nil {
		_, err = io.Copy(s.spare, written)
		written.Close()
	}
	s.failure.Lost = err
}

// Finish ends the stream. If all writes have reached the destination, it calls commit, which completes that.
// It returns nil or an [*Error].
func (s *Stream) Finish(commit func() error) error {
	if s.failure == nil {
		err := commit()
		if err == nil {
			return nil
		}
		s.divert(err)
	}
	if s.spare != nil {
		s.failure.Lost = finish(s.spare, s.failure.Lost)
	}
	if s.failure.Lost == nil {
		s.failure.Path = s.spare.Name()
	}
	return s.failure
}
