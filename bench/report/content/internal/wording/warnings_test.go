package wording

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestSampleProblemHasNoLineBreaks(t *testing.T) {
	sample := result.Sample{Status: result.Failed, Detail: "n1 exited:\n  first\n\nsecond\n"}
	if _, reason := SampleProblem(&sample); reason != "n1 exited: first; second" {
		t.Errorf("the reason is %q", reason)
	}
}
