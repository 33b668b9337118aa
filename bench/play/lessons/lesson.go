// Package lessons defines the topics of consbench explain and consbench play. A topic is a
// simulated run of a real protocol, with delays, faults and commands that create one
// situation, and a text that explains the run step by step.
//
// Lessons do not script the replicas. Each [Step] describes a [Moment], and [Lesson.Story]
// finds that moment in the trace. Tests check each topic's claim against its own run and
// against runs with other seeds.
package lessons

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// Lesson is a topic.
type Lesson struct {
	Name  string   `json:"name"`  // on the command line
	Title string   `json:"title"` // a few words
	About string   `json:"about"` // the question that it answers
	Args  []string `json:"args"`  // flags of consbench run, each as --name=value; --protocol comes first

	Steps            []Step `json:"-"`
	Claim            string `json:"-"` // the summary
	Question, Answer string `json:"-"` // a review question
}

// Step is a paragraph about one moment. Names of values and topics are in `backquotes`.
type Step struct {
	Title  string
	Text   string
	Moment Moment
}

// Story is a lesson whose steps have been located in a run.
type Story struct {
	Name     string  `json:"name"`
	Title    string  `json:"title"`
	About    string  `json:"about"`
	Steps    []Scene `json:"steps"`
	Claim    string  `json:"claim"`
	Question string  `json:"question"`
	Answer   string  `json:"answer"`
}

// Scene is a step of a story, with its position in the run.
type Scene struct {
	Trace int      `json:"trace"` // index of the trace
	Step  int      `json:"step"`  // index of the matching step in that trace
	From  int      `json:"from"`  // first step after the previous scene
	To    int      `json:"to"`    // first step later than At
	At    smr.Time `json:"at"`    // since the cluster started
	Title string   `json:"title"`
	Text  string   `json:"text"`
}

// All lists the topics in the recommended reading order.
var All = slices.Concat(paxosTopics, raftTopics)

// With returns protocols plus [FirstValue], which only the topics use.
func With(protocols []smr.Protocol) []smr.Protocol { return append(slices.Clip(protocols), FirstValue) }

// Of returns the topics that can run with the given protocols.
func Of(protocols []smr.Protocol) (list []*Lesson) {
	known := config.ProtocolNames(With(protocols))
	for i := range All {
		name, _ := strings.CutPrefix(All[i].Args[0], "--protocol=")
		if !slices.ContainsFunc(strings.Split(name, ","), func(name string) bool { return !slices.Contains(known, name) }) {
			list = append(list, &All[i])
		}
	}
	return list
}

// Find returns the lesson with the given name. The error suggests a similar name.
func Find(name string) (*Lesson, error) {
	names := lists.Map(All, func(l Lesson) string { return l.Name })
	if i := slices.Index(names, name); i >= 0 {
		return &All[i], nil
	}
	return nil, fmt.Errorf("there is no topic %q%s", name, suggest.Hint(name, names))
}

// Story locates the lesson's moments in traces. It returns an error if a moment is missing,
// which means that the traces come from a different run.
func (l *Lesson) Story(traces []*play.Trace) (*Story, error) {
	s := &Story{Name: l.Name, Title: l.Title, About: l.About, Claim: l.Claim, Question: l.Question, Answer: l.Answer}
	next := make([]int, len(traces))  // per trace, where the search continues
	ended := make([]int, len(traces)) // per trace, where the previous scene ended
	for i := range l.Steps {
		m := &l.Steps[i].Moment
		if m.Run >= len(traces) {
			return nil, fmt.Errorf("%s, step %d needs trace %d, but the run has only %d", l.Name, i+1, m.Run+1, len(traces))
		}
		at := m.find(traces[m.Run], next[m.Run])
		if at < 0 {
			return nil, fmt.Errorf("%s, step %d: no step of the run from %d on matches %+v", l.Name, i+1, next[m.Run], *m)
		}
		steps, to := traces[m.Run].Steps, at+1
		for to < len(steps) && steps[to].At == steps[at].At {
			to++
		}
		s.Steps = append(s.Steps, Scene{Trace: m.Run, Step: at, From: ended[m.Run], To: to, At: steps[at].At, Title: l.Steps[i].Title, Text: l.Steps[i].Text})
		next[m.Run], ended[m.Run] = at+1, to
	}
	return s, nil
}
