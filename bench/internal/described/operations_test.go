package described

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

const withOperations = minimal + `
status: {http: GET /status, leads: yes}
lists: {all: "{name}"}
operations:
  members: {http: GET /members, each: ".+", is: "^{target.name} ", id: " (\\S+)", learner: learner}
  add: {http: "POST /add/{target.name}"}
  start: s --peers {all} --leader {first.name}
  promote: {http: "POST /promote/{target.member_id}"}
  remove: {http: "POST /remove/{target.member_id}"}
  transfer: {http: "POST /transfer/{target.member_id}"}
  retry: later
`

func TestAddedNodeGetsTheCurrentMembers(t *testing.T) {
	l := testLayout("/2")
	l.Members, l.First, l.Adds = []smr.NodeID{2, 3}, 2, true
	_, s := mustServer(t, withOperations, l, 3)
	if want := []string{"s --peers n2,n3 --leader n2"}; !slices.Equal(s.Start, want) || !slices.Equal(s.Restart, want) {
		t.Errorf("n3 starts with %q and restarts with %q, want %q", s.Start, s.Restart, want)
	}
}

func TestOperate(t *testing.T) {
	const usual = "n1 a1\nn2 b2 learner"
	for _, c := range []struct {
		step              Step
		target            smr.NodeID
		list, reply       string // a reply is an error unless it is empty
		wantSent, wantEnd string
	}{
		{Add, 3, usual, "", "/add/n3", "accepted"},
		{Add, 2, usual, "exists", "", "accepted"}, // The reply to an earlier attempt was lost.
		{Promote, 2, usual, "try later", "/promote/b2", "passing"},
		{Promote, 1, usual, "is a voter", "", "accepted"},
		{Remove, 2, usual, "forbidden", "/remove/b2", "final"},
		{Transfer, 2, usual, "not leader", "/transfer/b2", "passing"}, // Its status says so too.
		{Remove, 3, usual, "unknown", "", "accepted"},
		{Transfer, 1, usual, "", "/transfer/a1", "accepted"},
		{Remove, 2, "", "", "", "passing"},            // A list without a voter does not show a removal.
		{Remove, 2, "n1 a1\nx b2", "", "", "passing"}, // Nor does an entry that is not understood.
		{Remove, 1, "n1 $(x)", "", "", "passing"},
	} {
		sent := make(chan string, 1)
		address := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/members" {
				io.WriteString(w, c.list)
				return
			}
			if r.URL.Path == "/status" {
				io.WriteString(w, map[bool]string{true: "yes", false: "no"}[c.reply != "not leader"])
				return
			}
			sent <- r.URL.Path
			if c.reply != "" {
				http.Error(w, c.reply, http.StatusBadRequest)
			}
		})
		_, s := mustServer(t, withOperations, at(address, address, address), 1)
		end := "accepted"
		if failure := s.Operate(t.Context(), c.step, c.target); failure != nil {
			end = map[bool]string{true: "passing", false: "final"}[failure.Passing]
		}
		close(sent)
		if got := <-sent; got != c.wantSent || end != c.wantEnd {
			t.Errorf("%+v: sent %q and was %s", c, got, end)
		}
	}
}

func TestMissingStepsAreRefused(t *testing.T) {
	for _, c := range []struct{ removed, schedule, want string }{
		{"", "replace leader at 1s; drain leader at 2s; add learner 5 at 3s", ""},
		{"  transfer:", "restart all in turn at 1s; remove leader at 2s", ""},
		{"  transfer:", "drain leader at 1s", "lacks the key operations.transfer"},
		{"  promote:", "add learner 4 at 1s", ""},
		{"  promote:", "add node 4 at 1s", "lacks the key operations.promote"},
		{"  remove:", "replace follower at 1s", "lacks the key operations.remove"},
		{"status:", "remove node 2 at 1s", "lacks the key status.leads"},
		{"", "remove node 2 at 1s; add node 2 at 2s", "cannot join again"},
	} {
		text := withOperations
		if c.removed != "" {
			text = strings.Replace(text, "\n"+c.removed, "\n#", 1)
		}
		d, _ := mustServer(t, text, testLayout("/2"), 1)
		schedule, _ := fault.Parse(c.schedule)
		fault.Plan(schedule, 3, nil)
		if err := d.CheckSchedule(schedule, 3); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: got the error %v", c, err)
		}
	}
}

func TestServerThatJoinsByItself(t *testing.T) {
	const status, members = "status: {http: GET /, leads: x}\n", "operations: {members: {http: GET /, each: a, is: b}}\n"
	for text, want := range map[string]string{
		"join: j\n" + members: "",
		"join: j\n":           "operations.members",
		members:               "operations.add, or operations.start for a server that joins by itself",
	} {
		if d, _ := mustServer(t, minimal+status+text, testLayout("/2"), 1); d.Lacks(fault.Add) != want {
			t.Errorf("with %q, the description lacks %q, want %q", text, d.Lacks(fault.Add), want)
		}
	}
}

func TestUpgradeNeedsTheSamePorts(t *testing.T) {
	old, _ := mustServer(t, minimal, testLayout("/2"), 1)
	next, _ := mustServer(t, minimal+"ports: [admin]", testLayout("/2"), 1)
	if err := old.CheckUpgrade(next); err == nil || old.CheckUpgrade(old) != nil {
		t.Errorf("got the error %v for another port", err)
	}
}
