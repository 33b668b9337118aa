package replica

import "strconv"

// Boundary is a point in an event-loop iteration where a crash can be injected.
type Boundary uint8

// The boundaries, in the order in which they occur. A boundary is skipped if the step next
// to it does not happen; for example, AfterFrames is skipped if no message is sent.
const (
	Anywhere       Boundary = iota // matches every boundary
	TurnBegins                     // no input has been processed
	AfterMail                      // the core has processed the inbound messages
	AfterPersisted                 // Persisted has been called
	AfterPropose                   // the core has accepted a proposal
	BeforeAppend                   // the records of a Ready are not yet in the log
	AfterAppend                    // the records are in the log but not durable, and no message is sent
	BetweenFrames                  // some of the messages of a Ready are sent
	AfterFrames                    // all messages of a Ready are sent, but its entries are not applied
	AfterVote                      // like AfterFrames, when the messages include election messages
	BetweenEntries                 // some of the entries of a Ready are applied
	AfterEntries                   // the entries are applied, but clients have no response
	BeforeSave                     // a snapshot is taken but not yet written
	AfterSave                      // the snapshot is written but not known to be durable
	BeforeBaseline                 // the local snapshot is durable, but the core has not been notified
	BeforeInstall                  // a peer's snapshot is durable but not applied
	AfterInstall                   // a peer's snapshot is applied, but the core has not been notified
	BeforeAnswers                  // only the responses to clients remain
	TurnEnds                       // everything is done
	Boundaries     = 19            // number of boundaries, Anywhere included
)

var boundaryNames = [Boundaries]string{
	"anywhere", "turn-begins", "after-mail", "after-persisted", "after-propose", "before-append", "after-append",
	"between-frames", "after-frames", "after-vote", "between-entries", "after-entries", "before-save", "after-save",
	"before-baseline", "before-install", "after-install", "before-answers", "turn-ends",
}

func (b Boundary) String() string {
	if int(b) < len(boundaryNames) {
		return boundaryNames[b]
	}
	return "boundary(" + strconv.Itoa(int(b)) + ")"
}
