package wraptest

import "github.com/consbench/consbench/bench/smr"

// Spy is a core that implements every optional interface and records the calls of their methods, and of
// all methods that take a time.
type Spy struct {
	Calls   []Call
	message []byte // the argument of the last Step
}

// Call is one call of a [Spy]. Now is 0 if the method takes no time.
type Call struct {
	Method string
	Now    smr.Time
}

func (s *Spy) record(method string, now smr.Time) { s.Calls = append(s.Calls, Call{method, now}) }

// Restore implements [smr.Core].
func (s *Spy) Restore(uint64, []byte) error { return nil }

// Replay implements [smr.Core].
func (s *Spy) Replay([]byte) error { return nil }

// Start implements [smr.Core].
func (s *Spy) Start(now smr.Time) { s.record("Start", now) }

// Step implements [smr.Core].
func (s *Spy) Step(now smr.Time, _ smr.NodeID, message []byte) error {
	s.record("Step", now)
	s.message = message
	return nil
}

// Tick implements [smr.Core].
func (s *Spy) Tick(now smr.Time) { s.record("Tick", now) }

// Propose implements [smr.Core].
func (s *Spy) Propose(now smr.Time, _ smr.Tag, _ []byte) error {
	s.record("Propose", now)
	return nil
}

// Peer implements [smr.Core].
func (s *Spy) Peer(now smr.Time, _ smr.NodeID, _ bool) { s.record("Peer", now) }

// Persisted implements [smr.Core].
func (s *Spy) Persisted(now smr.Time, _ uint64) { s.record("Persisted", now) }

// Applied implements [smr.Core].
func (s *Spy) Applied(uint64) {}

// Meta implements [smr.Core].
func (s *Spy) Meta(_ uint64, dst []byte) []byte { return dst }

// Snapshotted implements [smr.Core].
func (s *Spy) Snapshotted(uint64) {}

// Installed implements [smr.Core].
func (s *Spy) Installed(now smr.Time, _ uint64, _ []byte) { s.record("Installed", now) }

// Ready implements [smr.Core].
func (s *Spy) Ready(now smr.Time, _ *smr.Ready) { s.record("Ready", now) }

// Status implements [smr.Core].
func (s *Spy) Status(*smr.Status) {}

// StepParts implements [smr.Gatherer].
func (s *Spy) StepParts(now smr.Time, _ smr.NodeID, _, _ []byte) error {
	s.record("StepParts", now)
	return nil
}

// Slot implements [smr.Inspector].
func (s *Spy) Slot(uint64) (uint64, uint32, bool) {
	s.record("Slot", 0)
	return 3, 5, true
}

// Data implements [smr.Reader].
func (s *Spy) Data(uint64) []byte {
	s.record("Data", 0)
	return []byte("data")
}

// LeaseEnd implements [smr.Leaseholder].
func (s *Spy) LeaseEnd() smr.Time {
	s.record("LeaseEnd", 0)
	return 13
}

// Quiet implements [smr.Sleeper].
func (s *Spy) Quiet() bool {
	s.record("Quiet", 0)
	return true
}

// Contact implements [smr.Sleeper].
func (s *Spy) Contact(now smr.Time, _ smr.NodeID, _ smr.Time) { s.record("Contact", now) }

// Promised implements [smr.Promiser].
func (s *Spy) Promised(uint64) uint64 {
	s.record("Promised", 0)
	return 7
}

// Vote implements [smr.Voter].
func (s *Spy) Vote() (uint64, smr.NodeID) {
	s.record("Vote", 0)
	return 11, 2
}

// Unsent implements [smr.Pipeliner].
func (s *Spy) Unsent() int {
	s.record("Unsent", 0)
	return 3
}

// Room implements [smr.Pacer].
func (s *Spy) Room() int {
	s.record("Room", 0)
	return 7
}

// RequestRead implements [smr.ReadIndexer].
func (s *Spy) RequestRead(smr.ReadTag) { s.record("RequestRead", 0) }

// Reconfigure implements [smr.Reconfigurer].
func (s *Spy) Reconfigure(smr.Membership) error {
	s.record("Reconfigure", 0)
	return smr.ErrBusy
}

// Membership implements [smr.Reconfigurer].
func (s *Spy) Membership() (smr.Membership, bool) {
	s.record("Membership", 0)
	return smr.Membership{}.WithVoter(2), true
}

// TransferLeadership implements [smr.Transferer].
func (s *Spy) TransferLeadership(smr.NodeID) error {
	s.record("TransferLeadership", 0)
	return smr.ErrBadTarget
}

// Progress implements [smr.ProgressReporter].
func (s *Spy) Progress(smr.NodeID) (uint64, uint64) {
	s.record("Progress", 0)
	return 17, 19
}
