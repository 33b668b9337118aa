package servers

import (
	"reflect"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// hangScript plays requests on two nodes. Its times are in seconds.
type hangScript struct{ hangLog }

func newHangScript() *hangScript {
	s := new(hangScript)
	s.setNodes(2)
	return s
}

func (s *hangScript) write(node smr.NodeID, at smr.Time) sentRequest {
	return s.begin(s.watchOf(node, false), at*hangTime)
}

func (s *hangScript) finish(r sentRequest, at smr.Time, how requestEnd) { s.end(r, at*hangTime, how) }

func (s *hangScript) serve(node smr.NodeID, at smr.Time) { s.finish(s.write(node, at), at, endServed) }

func TestWhetherGivingUpHasEndedAnOutage(t *testing.T) {
	const second = int64(hangTime)
	for name, tc := range map[string]struct {
		play func(s *hangScript, patient, other sentRequest) // both were sent to n1 at 1 s
		want *result.HungRequests                            // at 20 s
	}{
		"a crash": {func(s *hangScript, patient, other sentRequest) {
			s.finish(patient, 1, endFailed)
			s.finish(other, 1, endFailed)
			s.serve(2, 4)
		}, nil},
		"another node takes over from a frozen one": {func(s *hangScript, _, other sentRequest) {
			s.finish(other, 3, endAbandoned)
			s.serve(2, 4)
		}, &result.HungRequests{GivenUp: 1, Excess: 17 * second, Unanswered: true}},
		"the same without a request that was given up": {func(s *hangScript, _, _ sentRequest) {
			s.serve(2, 4)
		}, &result.HungRequests{Excess: 17 * second, Unanswered: true}},
		"the same if the patient request got no connection": {func(s *hangScript, patient, other sentRequest) {
			s.finish(other, 3, endAbandoned)
			s.finish(patient, 3, endUnsent)
			s.serve(1, 4)
		}, &result.HungRequests{GivenUp: 1, Excess: 17 * second, Unanswered: true}},
		"the same if the other one is not given up": {func(s *hangScript, patient, _ sentRequest) {
			s.finish(patient, 3, endUnsent)
			s.serve(2, 4)
		}, &result.HungRequests{Excess: 17 * second, Unanswered: true}},
		"the server resumes": {func(s *hangScript, patient, other sentRequest) {
			s.finish(other, 3, endAbandoned)
			late := s.write(1, 4)
			s.serve(1, 6)
			s.finish(patient, 6, endServed)
			s.finish(late, 6, endAbandoned)
			s.serve(1, 9)
		}, &result.HungRequests{GivenUp: 2}},
		"a proxy closes the connection later": {func(s *hangScript, patient, other sentRequest) {
			s.finish(other, 3, endAbandoned)
			s.serve(1, 4)
			s.finish(patient, 9, endFailed)
		}, &result.HungRequests{GivenUp: 1, Excess: 6 * second}},
		"only reads are served": {func(s *hangScript, patient, other sentRequest) {
			s.finish(s.begin(s.watchOf(1, true), 4*hangTime), 4, endServed)
			s.finish(patient, 9, endServed)
			s.finish(other, 9, endServed)
		}, nil},
		"the outage does not end": {func(s *hangScript, _, other sentRequest) {
			s.finish(other, 3, endAbandoned)
		}, &result.HungRequests{GivenUp: 1}},
		"the stated timeout passes": {func(s *hangScript, patient, other sentRequest) {
			s.finish(patient, 6, endTimedOut)
			s.finish(other, 6, endTimedOut)
			s.serve(2, 7)
		}, &result.HungRequests{GivenUp: 2}},
	} {
		s := newHangScript()
		patient := s.write(1, 1)
		tc.play(s, patient, s.write(1, 1))
		if got := s.summary(20 * hangTime); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

func TestWhetherReconnectingHasEndedAnOutage(t *testing.T) {
	const second = int64(hangTime)
	for name, tc := range map[string]struct {
		endsAt smr.Time // 0 if the kept connection still refuses at 20 s; other writes are served from 4 s on
		want   *result.StaleConnections
	}{
		"it stays open":   {0, &result.StaleConnections{Excess: 17 * second, StillOpen: true}},
		"it ends in time": {4, nil},
		"it ends later":   {9, &result.StaleConnections{Excess: 6 * second}},
	} {
		s := newHangScript()
		earlier := s.write(1, 1)
		s.beginStale(2 * hangTime)
		s.finish(earlier, 2, endServed)
		s.serve(1, 4)
		if tc.endsAt > 0 {
			s.endStale(tc.endsAt * hangTime)
		}
		if got := s.staleSummary(20 * hangTime); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

func TestRequestsWaitForOneThatHangs(t *testing.T) {
	s := newHangScript()
	wantBlocked := func(when string, node smr.NodeID, at smr.Time, want bool) {
		t.Helper()
		if w, _ := s.blocker(s.watchOf(node, false), at*hangTime); (w != nil) != want {
			t.Errorf("%s, a write to %v waits: %t", when, node, !want)
		}
	}
	patient := s.write(1, 1)
	wantBlocked("at first", 1, 1, false)
	wantBlocked("at first", 2, 1, true)
	s.serve(1, 3)
	wantBlocked("while the node is only slow", 1, 3, false)
	wantBlocked("once it has stopped", 1, 5, true)
	second, third := s.write(1, 4), s.write(1, 5)
	s.finish(patient, 6, endUnsent)
	wantBlocked("if the oldest got no connection, but others hang", 2, 6, true)
	s.finish(second, 9, endTimedOut)
	wantBlocked("after the first timeout", 2, 9, false)
	s.write(1, 9)
	s.finish(third, 10, endTimedOut)
	wantBlocked("while a later request hangs", 2, 10, true)
}
