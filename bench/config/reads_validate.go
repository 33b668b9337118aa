package config

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

const (
	// maxClockDrift is the limit of --max-clock-drift, at which a lease is a third as long as the
	// election timeout.
	maxClockDrift = 0.5

	// maxInstantReads is the largest share of reads that may take no time in a simulated closed
	// loop. Each client then sends a thousand reads for every write that advances the clock.
	maxInstantReads = 0.999
)

// validateKeyValue checks the settings of a key-value workload.
func (c *Config) validateKeyValue(v *validation, known []smr.Protocol) {
	_, knownMix := workload.NamedMix(c.Mix)
	knownMix = knownMix || c.Mix == ""
	v.refuse(!knownMix, "mix", "%q is not one of %s", c.Mix, strings.Join(workload.MixNames(), ", "))
	v.refuseRange(!(c.ReadRatio >= 0 && c.ReadRatio <= 1), "read-ratio", "%v is out of range: use 0%% to 100%%", percent(c.ReadRatio))
	v.refuse(c.KeyDistribution != "" && !slices.Contains(workload.KeyDistributions(), c.KeyDistribution),
		"key-distribution", "%q is not one of %s", c.KeyDistribution, strings.Join(words(workload.KeyDistributions()), ", "))
	v.refuseRange(c.ApplyLatency < 0 || c.ApplyLatency > time.Minute,
		"apply-latency", "%v is out of range: use 0s to 1m", workload.FormatDuration(c.ApplyLatency))
	v.refuseRange(!(c.MaxClockDrift >= 0 && c.MaxClockDrift <= maxClockDrift),
		"max-clock-drift", "%v is out of range: use 0%% to %v", percent(c.MaxClockDrift), percent(maxClockDrift))
	if c.ReadMode != "" && !slices.Contains(smr.ReadModes(), c.ReadMode) {
		v.refuse(true, "read-mode", "%q is not one of %s", c.ReadMode, strings.Join(words(smr.ReadModes()), ", "))
		return
	}
	v.refuse(c.MaxClockDrift != 0 && c.ReadMode != smr.ReadLease, "max-clock-drift", "applies only to leases; %s",
		c.fixOn(known, capability.Cores|capability.Library, "add --read-mode lease"))
	if !c.KeyValue() {
		return
	}
	c.validateLostWrites(v)
	c.validateSkew(v)
	v.refuse(c.Keys == 0, "keys", "a key-value workload needs at least one key; omit --keys for the default of %d", ycsbRecords)
	v.refuse(len(c.Propose) > 0, "propose", "cannot be combined with a key-value workload; remove --%s", c.keyValueFlag())
	hasReads := c.Operations().HasReads() || c.RunsProgram() // consbench itself reads from a program.
	v.refuse(c.ReadMode != "" && knownMix && !hasReads,
		"read-mode", "has no effect, because the workload has no reads; raise --read-ratio or remove --read-mode")
}

// keyValueFlag returns the name of a flag that selects the key-value workload of c.
func (c *Config) keyValueFlag() string {
	switch {
	case c.AllowLostWrites:
		return lostWritesSetting.Name
	case c.Mix != "":
		return "mix"
	case c.ReadMode != "":
		return "read-mode"
	case c.ReadRatio > 0:
		return "read-ratio"
	case c.ZipfSkew != nil:
		return skewSetting.Name
	}
	return "key-distribution"
}

// instantReads reports whether the run is a simulated closed loop in which some clients send almost
// nothing but reads that take no time. why says what makes the reads instant.
func (c *Config) instantReads() (why string, is bool) {
	mostlyBypassesLog := c.ReadMode.OutsideLog() && c.ReadRatio > maxInstantReads
	if !c.simulatedClosedLoop() || c.Cost != "" || !mostlyBypassesLog || c.pausesLimitLoad() {
		return "", false
	}
	core := smr.Config{Peers: make([]smr.NodeID, max(c.Nodes, 0)), Q1: c.Q1, Q2: c.Q2}
	confirmsAlone := slices.ContainsFunc([]int{c.Nodes, c.fewestVoters()}, func(voters int) bool {
		q1, _ := core.QuorumSizes(voters)
		return q1 >= voters // No other replica can be elected without the leader's vote.
	})
	if c.ReadMode != smr.ReadLease && c.ReadMode != smr.ReadStale && !confirmsAlone && c.LongestTrip() >= leastRound {
		return "", false // every read waits for a quorum
	}
	m := c.World()
	if m == nil {
		return "clients are next to the replicas", c.LocalTrip() < leastRound
	}
	for _, at := range c.ClientPlaces() {
		for _, home := range m.Occupied(c.Replicas()) { // any replica may become the leader
			if at >= 0 && time.Duration(c.ClientTrip(m, at, home)) < leastRound {
				return "the topology has no delay for clients in " + m.Regions[at], true
			}
		}
	}
	return "", false
}

func (c *Config) validateInstantReads(v *validation) {
	why, is := c.instantReads()
	if !is {
		return
	}
	*v = append(*v, &FieldError{
		Flag: "read-mode",
		Msg: fmt.Sprintf("%s reads take no simulated time here, because %s, so a closed loop with %v reads would not finish; add writes (--read-ratio 95%%), --rate or --cost epyc, or use --network inproc",
			c.ReadMode, why, percent(c.ReadRatio)),
		After: afterLoad("read-ratio", "mix", "delay", "topology", "think-time", "network", "cost", "q1", "q2", "nodes"),
	})
}

// LeaseNote warns if heartbeats are too rare to renew a lease before it expires. It is empty if they
// are not, and in other read modes.
func (c *Config) LeaseNote() string {
	core := smr.Config{ElectionMin: smr.Time(c.ElectionMin), MaxClockDrift: c.MaxClockDrift}
	lease := time.Duration(core.LeaseTime())
	if c.ReadMode != smr.ReadLease || c.Layout().MostVoters == 1 || c.Heartbeat+c.Trip() < lease {
		return ""
	}
	duration := func(d time.Duration) string { return workload.FormatDuration(d.Round(10 * time.Microsecond)) }
	return fmt.Sprintf("a lease lasts %s, but renewing it can take a heartbeat interval of %s and a round trip of %s: reads that find it expired wait for a quorum; lower --heartbeat or raise --election-timeout",
		duration(lease), duration(c.Heartbeat), duration(c.Trip()))
}
