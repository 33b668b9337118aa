package bench_test

import "testing"

// knownFailures lists the subtests in which a slow replica still does more harm than it should, with
// the cause. Remove an entry together with its cause.
var knownFailures = map[string]string{
	"TestLongSlowDisksAndLinks/every_sync_outlasts_the_election_timeout/paxos": "timeouts ignore the sync time, so clients leave a healthy proposer and the proposers then compete",
}

// failUnlessKnown fails the test if err is not nil. For a known failure, it fails the test if err is nil.
func failUnlessKnown(t *testing.T, err error) {
	t.Helper()
	switch cause, known := knownFailures[t.Name()]; {
	case known && err == nil:
		t.Error("this test no longer fails; remove it from knownFailures")
	case known:
		t.Logf("known failure: %v: %s", err, cause)
	case err != nil:
		t.Error(err)
	}
}
