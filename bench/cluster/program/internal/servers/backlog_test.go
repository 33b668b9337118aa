package servers

import (
	"testing"
	"time"
)

func TestBacklogOutlastsTheFirstRequestToANewLeader(t *testing.T) {
	var b backlog
	failure := time.Now()
	b.begin(failure)
	b.noteIdleServer(failure.Add(time.Second))
	if !b.exists() {
		t.Error("the backlog ended before the clients could turn to the idle server")
	}
	b.noteIdleServer(failure.Add(3 * time.Second))
	if b.exists() {
		t.Error("the backlog did not end")
	}
}
