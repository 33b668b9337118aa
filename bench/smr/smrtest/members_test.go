package smrtest

import (
	"errors"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// careless is a Raft core whose answers to operations a test can replace.
type careless struct {
	smr.Wrapper
	reconfigure func(c smr.Reconfigurer, target smr.Membership) error
	transfer    error           // if not nil, every transfer fails with it
	members     *smr.Membership // if not nil, the core always reports it
}

func (c careless) Reconfigure(target smr.Membership) error {
	inner := c.Core.(smr.Reconfigurer)
	if c.reconfigure != nil {
		return c.reconfigure(inner, target)
	}
	return inner.Reconfigure(target)
}

func (c careless) Membership() (smr.Membership, bool) {
	if c.members != nil {
		return *c.members, false
	}
	return c.Core.(smr.Reconfigurer).Membership()
}

func (c careless) TransferLeadership(to smr.NodeID) error {
	if c.transfer != nil {
		return c.transfer
	}
	return c.Core.(smr.Transferer).TransferLeadership(to)
}

func TestMembersFindsMistakes(t *testing.T) {
	for want, tamper := range map[string]func(*careless, smr.Config){
		"the change to the voters": func(c *careless, _ smr.Config) {
			c.reconfigure = func(smr.Reconfigurer, smr.Membership) error { return smr.ErrBusy }
		},
		"accepted the impossible": func(c *careless, _ smr.Config) {
			c.reconfigure = func(inner smr.Reconfigurer, target smr.Membership) error {
				_ = inner.Reconfigure(target)
				return nil
			}
		},
		"the transfer to":                func(c *careless, _ smr.Config) { c.transfer = smr.ErrBusy },
		"TransferLeadership: unexpected": func(c *careless, _ smr.Config) { c.transfer = errors.New("unexpected") },
		"the last membership in its log": func(c *careless, cfg smr.Config) { c.members = new(cfg.InitialMembership()) },
	} {
		t.Run(want, func(t *testing.T) {
			p := raft.Protocol
			p.New = func(cfg smr.Config) (smr.Core, error) {
				core, err := raft.Protocol.New(cfg)
				c := careless{Wrapper: smr.Wrapper{Core: core}}
				tamper(&c, cfg)
				return c, err
			}
			for seed := uint64(1); seed <= 50; seed++ {
				if _, err := Schedule(p, seed, Operations()); err != nil {
					if !strings.Contains(err.Error(), want) {
						t.Errorf("seed %d: %v", seed, err)
					}
					return
				}
			}
			t.Error("no seed finds the mistake")
		})
	}
}

// A protocol that was derived from Raft before Raft had these operations must still pass.
func TestHiddenOperationsAreSkipped(t *testing.T) {
	p := raft.Protocol
	p.Name, p.New = "derived", func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(cfg)
		return struct{ smr.Core }{core}, err
	}
	if !hidesOperations(p) || hidesOperations(raft.Protocol) {
		t.Fatal("only the derived protocol hides its operations")
	}
	s := settingsOf(p, nil)
	s.runScripts(t, nil)
	t.Run("Members", func(t *testing.T) { Members(t, p, 1, 1) })
}

func TestMembersIsDeterministic(t *testing.T) {
	for seed := uint64(1); seed <= 3; seed++ {
		a, errA := Schedule(raft.Protocol, seed, Operations())
		b, errB := Schedule(raft.Protocol, seed, Operations())
		if err := errors.Join(errA, errB); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		if a.Hash() != b.Hash() {
			t.Errorf("seed %d: two runs differ", seed)
		}
	}
}
