package page

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/play/lessons"
	"github.com/consbench/consbench/bench/play/program"
	"github.com/consbench/consbench/bench/smr"
)

// Precompute simulates the run with the flags args and makes the page open with it, so that the page can
// show it before the simulator has loaded. topic names its lesson, if any. If around is positive, the page
// opens at that time of the measured period. The run may use only p.Protocols and [lessons.FirstValue],
// which every simulator includes.
func (p *Page) Precompute(protocols []smr.Protocol, args []string, topic string, around smr.Time) error {
	for {
		var first struct {
			Traces []play.Trace
			Error  string
		}
		flags, err := json.Marshal(args)
		if err != nil {
			return err
		}
		text := program.New(protocols).Run(string(flags), topic)
		if err := json.Unmarshal([]byte(text), &first); err != nil {
			return err
		}
		if first.Error != "" {
			return errors.New(first.Error)
		}
		for _, trace := range first.Traces {
			if !slices.Contains(p.Protocols, trace.Protocol) && trace.Protocol != lessons.FirstValue.Name {
				return fmt.Errorf("the page's simulator does not include %s; use consbench run --transcript to see its messages", trace.Protocol)
			}
		}
		at := smr.Time(0)
		if around > 0 {
			at = first.Traces[0].From + around
		}
		if first.Traces[0].Cut && around > 0 && !slices.ContainsFunc(args, func(a string) bool { return strings.HasPrefix(a, "--around=") }) {
			args = append(args, fmt.Sprintf("--around=%v", around))
			continue
		}
		p.Start = Link(args, at)
		if topic != "" {
			p.Start = "topic=" + topic
		}
		if size, err := compressedSize(text); err != nil || size > maxReadySize {
			return err // the page will simulate the run itself
		}
		p.Ready = []Ready{{Args: args, Topic: topic, Result: json.RawMessage(text)}}
		return nil
	}
}

// maxReadySize limits the compressed size of the precomputed run, to keep the page small.
const maxReadySize = 64 << 10

func compressedSize(text string) (int, error) {
	var out bytes.Buffer
	z := gzip.NewWriter(&out)
	_, err := io.WriteString(z, text)
	err = errors.Join(err, z.Close())
	return out.Len(), err
}
