package gateway

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// A node has three states, which only the methods in this file change:
//
//	stage     down --Open--> starting --Begin--> serving; Crash leads back to down
//	standing  absent --Enter--> entering --NoteStatus--> member; Leave leads back to absent
//	contact   NoteContact chooses reachable or unreachable; ExpectReturn leads to returning, which only a response ends
//
// These invariants hold between any two transitions:
//
//   - An absent node is down, and takes no part in the final proof.
//   - A node that is down has the zero [incarnation]. It is not paused, owes no answer and does not lead.
//   - Life is the number of calls of Open. A request belongs to the incarnation whose Life it has.

// stage is how far the present incarnation has come.
type stage uint8

const (
	down     stage = iota // there is none
	starting              // it has been launched, but takes no requests yet
	serving
)

// standing is how a node belongs to the cluster.
type standing uint8

const (
	member   standing = iota
	absent            // it has not been added yet, or it has been removed
	entering          // it has been added, and has never told its status
)

// contact is what the polls show about a server that consbench does not control. Any other node is always reachable.
type contact uint8

const (
	reachable   contact = iota
	unreachable         // it has failed its latest poll
	returning           // its fault has been undone, and it has not responded since
)

// Up reports whether the node has an incarnation, which may be starting or paused.
func (n *Node) Up() bool { return n.stage != down }

// Serving reports whether the node's incarnation has begun to take requests.
func (n *Node) Serving() bool { return n.stage == serving }

// Paused reports whether the node's incarnation has been stopped.
func (n *Node) Paused() bool { return n.paused }

// Absent reports whether the node has not been added yet, or has been removed.
func (n *Node) Absent() bool { return n.standing == absent }

// Entering reports whether the node has been added, and has never told its status.
func (n *Node) Entering() bool { return n.standing == entering }

// Unreachable reports whether the node is not expected to respond. The final proof then does not wait for it.
func (n *Node) Unreachable() bool { return n.contact == unreachable }

// Open launches the next incarnation of a node that is down and not absent.
func (n *Node) Open() {
	if n.Up() || n.Absent() {
		panic("gateway: a node was opened although it is up or absent")
	}
	n.Life++
	n.commands.Swap() // Discard the commands that were sent while it was down.
	if err := n.Adapter.Launch(); err != nil {
		n.cluster.Refuse("cannot start %v: %w", n.ID, err)
		return
	}
	n.stage = starting
}

// Begin is called when a node that is starting can take requests.
func (n *Node) Begin(now smr.Time) {
	n.stage = serving
	n.aim.left = max(n.aim.left, 1) // This read shows whether it serves reads as a follower.
	if n.Life > 1 {
		n.Returned(now)
		n.reportLosses()
	}
	// The clients have had no time to look for another leader, or no other server was running.
	if c := n.cluster; c.CurrentLeader == n && (n.restarted || c.traits.Polled) {
		c.Presume(n)
	}
}

// Crash ends the current incarnation, if there is one.
func (n *Node) Crash() {
	if !n.Up() {
		return
	}
	n.Adapter.Halt()
	n.incarnation = incarnation{}
	n.cluster.Driver.Set(int(n.ID-1), nil)
}

// SetPaused records that the process of a node is being paused or resumed. A node that is down is never paused.
func (n *Node) SetPaused(paused bool) {
	n.paused = paused && n.Up()
	n.notePaused()
	n.Waker.Wake()
}

// NoteShutdown is called when the node is asked to shut down in good order.
func (n *Node) NoteShutdown() { n.restarted = true }

// Restarted reports whether any incarnation has been asked to shut down.
func (n *Node) Restarted() bool { return n.restarted }

// Enter lets an absent node start, because it has been added to the cluster.
func (n *Node) Enter() {
	n.standing = entering
	n.Waker.Wake()
}

// NoteStatus is called when a server that is up has told its status in reply to a poll from askedAt.
func (n *Node) NoteStatus(askedAt smr.Time, term uint64) {
	n.standing, n.ReportedAt, n.PolledTerm = member, askedAt, term
}

// Leave makes a node absent.
func (n *Node) Leave() {
	n.Crash()
	n.standing, n.final = absent, nil
}

// NoteContact takes the result of a poll of a server that consbench does not control, and reports whether that is news.
func (n *Node) NoteContact(responded bool) (changed bool) {
	before := n.contact
	if responded {
		n.contact = reachable
	} else if before == reachable {
		n.contact = unreachable
	}
	return n.contact != before
}

// ExpectReturn is called when a command has undone the fault of such a server.
func (n *Node) ExpectReturn() { n.contact = returning }

// SetFault records whether a crash or a pause of the schedule is in force, whether or not the node is up.
func (n *Node) SetFault(kind cluster.FaultKind, inForce bool) {
	n.faults &^= 1 << kind
	if inForce {
		n.faults |= 1 << kind
	}
}

// HasFault reports whether a crash or a pause of the schedule, as kind says, is in force.
func (n *Node) HasFault(kind cluster.FaultKind) bool { return n.faults&(1<<kind) != 0 }

// Struck reports whether either of them is in force.
func (n *Node) Struck() bool { return n.faults != 0 }

// OwesAnswer reports whether the node has said nothing since a request, or has not answered init.
func (n *Node) OwesAnswer() bool { return n.owesAnswer }

// ExpectAnswer is called when the node has been sent something that it must answer.
func (n *Node) ExpectAnswer() { n.owesAnswer = true }

// Heard is called when the node has said something. That settles its debt, unless it is still starting.
func (n *Node) Heard() { n.owesAnswer = !n.Serving() }
