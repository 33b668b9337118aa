package result

import "testing"

func TestReasonNamesTheEvidence(t *testing.T) {
	for detail, want := range map[string]string{
		"n1 hangs":                        "a: n1 hangs; the evidence is in dir",
		"n1 ended\nIts output was empty.": "a: n1 ended\nIts output was empty.\nThe evidence is in dir",
	} {
		r := Run{Verdict: Verdict{Checks: []Check{{Name: "a", Undecided: true, Detail: detail}}, Evidence: "dir"}}
		if got := r.Reason(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
