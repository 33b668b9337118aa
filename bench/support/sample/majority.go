package sample

import (
	"errors"
	"testing"
)

// attempts is the number of attempts that [Majority] judges.
const attempts = 5

// Majority fails the test unless most of five attempts succeed. It is for observations in real time that a busy
// machine can disturb. It makes no further attempt once the majority is decided.
//
// The attempt itself must fail the test for anything that a busy machine cannot explain.
func Majority(t testing.TB, attempt func() error) {
	t.Helper()
	var misses []error
	for successes := 0; successes <= attempts/2; {
		err := attempt()
		if err == nil {
			successes++
			continue
		}
		t.Log("an attempt missed:", err)
		misses = append(misses, err)
		if len(misses) > attempts/2 {
			t.Error("most attempts missed:", errors.Join(misses...))
			return
		}
	}
}
