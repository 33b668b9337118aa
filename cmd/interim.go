//go:build !js

package cmd

import (
	"fmt"
	"io"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fallback"
)

// The functions in this file save a result before its command has ended, because the program may be killed.

// savesInterim reports whether the result goes to a file that can be replaced.
func (ex *execution) savesInterim() bool { return ex.target != nil && !ex.target.direct }

// saveInterim writes an unfinished result. After a failure, it keeps this and the later ones in one file of the fallback.
func (ex *execution) saveInterim(file any) {
	if measuredNothing(file) {
		return
	}
	content := func(w io.Writer) error { return result.Write(w, file) }
	if ex.interimFallback != "" {
		_ = atomicfile.Replace(ex.interimFallback, content) // After an error, the previous result stays.
		return
	}
	err := ex.target.explain(ex.target.replace(content))
	if err == nil {
		return
	}
	if path, lost := fallback.Write("unfinished.json", content); lost == nil { // Otherwise the final save reports it.
		ex.interimFallback = path
		ex.progress.notice(fmt.Sprintf("--output: %v\nUntil the command ends, its unfinished result is in %s", err, path))
	}
}

// dropInterim removes the unfinished result from the fallback, if the final one has been saved.
func (ex *execution) dropInterim() {
	if ex.interimFallback != "" && ex.target.isKept {
		fallback.Remove(ex.interimFallback)
	}
}

// interimSaver returns the function for [bench.Options.Interim], or nil. complete adds what the command knows about
// the result.
func (ex *execution) interimSaver(complete func(*result.File)) func(*result.File) {
	if !ex.savesInterim() {
		return nil
	}
	return func(file *result.File) {
		complete(file)
		ex.saveInterim(file)
	}
}

// simulatedInterimPause is the shortest time between two interim results of a simulated experiment. Its runs may take
// less time than judging and saving them.
const simulatedInterimPause = 10 * time.Second

// experimentSaver returns the option Interim of an experiment on the given network, or nil. complete returns the file
// for the unfinished result.
func experimentSaver[T any](ex *execution, network string, complete func(*T) any) func(soFar func() *T) {
	if !ex.savesInterim() {
		return nil
	}
	return func(soFar func() *T) {
		if network != bench.NetworkSim || time.Since(ex.lastInterim) >= simulatedInterimPause {
			ex.saveInterim(complete(soFar()))
			ex.lastInterim = time.Now()
		}
	}
}
