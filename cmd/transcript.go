//go:build !js

package cmd

import (
	"io"

	"github.com/consbench/consbench/bench/support/fallback"
	"github.com/consbench/consbench/bench/support/secret"
)

// withTranscript calls run with the writer for the value of --transcript, or with nil if that is empty. exec is the
// command of the nodes, or "".
func withTranscript(path string, stdout io.Writer, exec string, run func(io.Writer)) error {
	write := func(w io.Writer) { withoutSecrets(w, exec, run) }
	switch path {
	case "":
		run(nil)
		return nil
	case "-":
		s := fallback.NewStream("transcript.txt", untilClosed{stdout}, "")
		return failedFlag("transcript", streamTo(s, write, func() error { return nil }))
	}
	return failedFlag("transcript", targetAt("", path).stream(write))
}

// withoutSecrets calls write with a writer for w that removes the secrets of a program, whose messages may repeat them.
func withoutSecrets(w io.Writer, exec string, write func(io.Writer)) {
	if exec == "" {
		write(w)
		return
	}
	redacting := secret.NewWriter(w, secret.OfPrograms(exec).RedactKnown)
	write(redacting)
	redacting.Flush()
}
