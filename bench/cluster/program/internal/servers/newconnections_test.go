package servers

import (
	"reflect"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestNewConnectionsAreComparedWithTheOpenOnes(t *testing.T) {
	const outage = 8 * connectInterval
	var log connectLog
	log.add(1, outage, described.AdmissionTimedOut, "")
	o := new(cluster.Outcome)
	log.report(o, &result.Run{Running: new(result.Running), Unavailable: int64(outage)}, 0, outage)
	if len(o.Warnings) > 0 {
		t.Errorf("got the warnings %v, although the clients waited for as long", o.Warnings)
	}
}

// A driver that waits for a silent host before it reaches the primary gets no error.
func TestSlowConnectionsCount(t *testing.T) {
	const wait = 12 * hangTime
	for _, hasEnded := range []bool{true, false} {
		var log connectLog
		log.add(hangTime, hangTime, described.Admitted, "")
		log.begin(2 * hangTime)
		if hasEnded {
			log.add(2*hangTime, 2*hangTime+wait, described.Admitted, "")
		}
		run := &result.Run{Running: new(result.Running)}
		log.report(new(cluster.Outcome), run, 0, 2*hangTime+wait)
		if got := run.Running.NewConnections; got.Unavailable != int64(wait) || got.AtLeast == hasEnded {
			t.Errorf("if the attempt has ended (%t), the result is %+v", hasEnded, got)
		}
	}
}

// After the last timeout, only the end of the clients' outage lets the probe go on.
func TestTheProbeResumesWithTheClients(t *testing.T) {
	r := recovery{signal: make(chan struct{}, 1)}
	for i, step := range []struct{ hasFailed, wasSlow, resumes bool }{
		{}, {hasFailed: true}, {hasFailed: true, wasSlow: true}, {resumes: true}, {}, {wasSlow: true, resumes: true},
	} {
		r.forget()
		r.note(step.hasFailed, step.wasSlow)
		if resumes := len(r.signal) > 0; resumes != step.resumes {
			t.Errorf("request %d: the probe resumes: %t", i, resumes)
		}
	}

	var log connectLog
	log.add(connectInterval, 2*connectInterval, described.AdmissionTimedOut, "")
	log.extendFailure(30 * connectInterval)
	log.add(30*connectInterval, 30*connectInterval, described.Admitted, "")
	if got := log.figures; got.AtLeast || got.Unavailable != int64(29*connectInterval) {
		t.Errorf("the figures are %+v", got)
	}
}

func TestFailuresOfNewConnections(t *testing.T) {
	const half = int64(connectInterval)
	// Each letter is half a second: a success, a failure, a timeout, a rejected login, or a pause.
	admissions := map[rune]described.Admission{
		'+': described.Admitted, 'f': described.NotAdmitted, 't': described.AdmissionTimedOut, 'r': described.LoginRejected,
	}
	for _, tc := range []struct {
		attempts    string
		outage      int64
		want        *result.NewConnections
		isMentioned bool
	}{
		{"+++", 0, &result.NewConnections{Attempts: 3}, false},
		{"+f+ffff+", half, &result.NewConnections{Attempts: 8, Failed: 5, From: 3 * half, Unavailable: 4 * half}, false},
		{"+ffffff+", half, &result.NewConnections{Attempts: 8, Failed: 6, From: half, Unavailable: 6 * half}, true},
		{"+ffffff+", 5 * half, &result.NewConnections{Attempts: 8, Failed: 6, From: half, Unavailable: 6 * half}, false},
		{"+fff", 0, &result.NewConnections{Attempts: 4, Failed: 3, From: half, Unavailable: 2 * half, AtLeast: true}, false},
		{"+t t   +", 0, &result.NewConnections{Attempts: 4, Failed: 2, From: half, Unavailable: 2 * half, AtLeast: true}, false},
		{"+fffffr", 0, nil, false},
		{"", 0, nil, false},
	} {
		const start = 10 * connectInterval
		var log connectLog
		for i, letter := range tc.attempts {
			if admission, isAttempt := admissions[letter]; isAttempt {
				at := start + smr.Time(i)*connectInterval
				log.add(at, at, admission, map[rune]string{'r': "denied"}[letter])
			}
		}
		o, run := new(cluster.Outcome), &result.Run{Running: new(result.Running), Unavailable: tc.outage}
		log.report(o, run, start, smr.Never)
		isMentioned := slices.ContainsFunc(o.Warnings, func(w result.Warning) bool { return w.Code == result.WarnNewConnections })
		if got := run.Running.NewConnections; !reflect.DeepEqual(got, tc.want) || isMentioned != tc.isMentioned {
			t.Errorf("%q: got %+v and the warnings %v, want %+v", tc.attempts, got, o.Warnings, tc.want)
		}
	}
}
