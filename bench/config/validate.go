package config

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
	"github.com/consbench/consbench/bench/workload"
)

// validation collects the errors in a configuration.
type validation []error

// refuse adds a [FieldError] if a field is bad.
func (v *validation) refuse(bad bool, flag, format string, args ...any) {
	if bad {
		*v = append(*v, wrong(flag, format, args...))
	}
}

// refuseRange is like refuse for a number outside its range, which is invalid in a stored configuration too.
func (v *validation) refuseRange(bad bool, flag, format string, args ...any) {
	if bad {
		*v = append(*v, &FieldError{Flag: flag, Msg: fmt.Sprintf(format, args...), outOfRange: true})
	}
}

// Validate returns one [FieldError] for each invalid field, joined into a single error. known lists
// the available protocols.
func (c *Config) Validate(known []smr.Protocol) error {
	var v validation
	c.validateExec(&v)
	c.validateGroups(&v)
	if len(v) > 0 { // the other checks would suggest fixes that do not apply
		return errors.Join(v...)
	}
	if c.validateService(&v, known) {
		if err := c.checkBackends(known); err != nil { // Many defaults follow from these settings.
			return errors.Join(append(v, err)...)
		}
		c.validateProtocols(&v, known)
		c.validateNeeds(&v, known)
		c.validatePackets(&v, known)
	}
	c.validateCluster(&v)
	c.validateForward(&v)
	c.validateMachines(&v, known)
	c.validateCount(&v)
	c.validateWorkload(&v)
	c.validateClients(&v)
	c.validateKeyValue(&v, known)
	c.validateConflicts(&v)
	c.validateWindow(&v)
	c.validateLinks(&v)
	c.validateTimers(&v)
	v = append(v, c.ValidateShortTimers()...)
	if c.Nodes < 1 || c.Nodes > smr.MaxNodes {
		return errors.Join(v...)
	}
	c.validateQuorums(&v)
	c.validateAlpha(&v)
	c.validateInstant(&v)
	c.validateRound(&v)
	c.validateInstantReads(&v)
	c.validateTrip(&v, known)
	v = append(v, c.ValidateRegions()...)
	v = append(v, c.validatePhases()...)
	v = append(v, c.validateProposals()...)
	c.validateRepeat(&v)
	v.refuse(c.Proposers != "one" && c.Proposers != "all", "proposers", "%q is not valid: use one or all", c.Proposers)
	c.validateStorage(&v)
	c.validateCost(&v)
	c.validateSyncs(&v)
	c.validateServer(&v)
	c.validateThinkTime(&v)
	v.refuse(c.GOGC < 1, "gogc", "%d is not a positive percentage", c.GOGC)
	return errors.Join(v...)
}

func (c *Config) validateRepeat(v *validation) {
	v.refuseRange(c.Repeat < 0 || c.Repeat > MaxRepeat, "repeat", "%d is out of range: use 1 to %d", c.Repeat, MaxRepeat)
}

func (c *Config) validateProtocols(v *validation, known []smr.Protocol) {
	v.refuse(len(c.Protocols) == 0, "protocol", "needs at least one of %s", strings.Join(ProtocolNames(known), ", "))
	for _, name := range c.Protocols {
		p := c.Protocol(known, name)
		if p == nil && name == smr.ExecName {
			v.refuse(true, "protocol", "%s", c.noProgram())
			continue
		}
		if p == nil {
			names := ProtocolNames(known)
			v.refuse(true, "protocol", "%q is not one of %s%s", name, strings.Join(names, ", "), ProtocolHint(name, names))
		}
	}
	v.refuse(c.OutOfOrder && c.ApplyLatency > 0, "out-of-order",
		"cannot be combined with --apply-latency, because early responses would not include that time; remove one of them")
}

const nodesOutOfRange = "%d is out of range: use 1 to %d nodes"

func (c *Config) validateCluster(v *validation) {
	v.refuse(c.Network != NetworkSim && c.Network != NetworkInproc && c.Network != NetworkTCP,
		"network", "%q is not one of sim, inproc, tcp", c.Network)
	v.refuseRange(c.Nodes < 1 || c.Nodes > smr.MaxNodes, "nodes", nodesOutOfRange, c.Nodes, smr.MaxNodes)
}

// Workload limits. The load generator keeps state for every command in flight, and a run with keys
// also keeps the latest results of every client.
const (
	maxClients       = 1 << 20
	maxKeyedClients  = 1 << 16
	maxOpenCommands  = 4 << 20
	maxKeys          = 1 << 24
	maxInflight      = 64
	maxPayload       = 1 << 20 // bytes
	maxBatchCommands = 1 << 16
)

var arrivalProcesses = []string{workload.ArrivalPoisson, workload.ArrivalConstant, workload.ArrivalRecorded}

func (c *Config) validateWorkload(v *validation) {
	duration := workload.FormatDuration
	noLoad := c.Clients == 0 && len(c.Propose) == 0
	v.refuseRange(noLoad || c.Clients < 0 || c.Clients > maxClients, "clients", "%d is out of range: use 1 to %d", c.Clients, maxClients)
	v.refuseRange(c.Rate < 0 || c.Rate > 1e9, "rate", "%g/s is out of range: use 1/s to 1000M/s", c.Rate)
	v.refuse(!slices.Contains(arrivalProcesses, c.Arrival), "arrival", "%q is not poisson, constant or recorded", c.Arrival)
	v.refuse(c.Arrival == workload.ArrivalRecorded && c.RateTrace == nil,
		"arrival", "recorded needs --rate-file; otherwise use poisson or constant")
	v.refuseRange(c.Inflight < 1 || c.Inflight > maxInflight, "inflight", "%d is out of range: use 1 to %d", c.Inflight, maxInflight)
	v.refuse(c.Inflight >= 1 && c.Clients > maxOpenCommands/c.Inflight,
		"inflight", "%d clients with %d commands in flight each exceed the limit of %d commands", c.Clients, c.Inflight, maxOpenCommands)
	v.refuse(c.Check != "" && c.Check != CheckLinearizable,
		"check", "%q is not %s; logs, sessions and replicas are always checked", c.Check, CheckLinearizable)
	v.refuse(c.Check == CheckLinearizable && c.Keys == 0,
		"check", "%s needs at least one key, but --keys is 0; use --keys 100, for example", CheckLinearizable)
	v.refuseRange(c.Keys < 0 || c.Keys > maxKeys, "keys", "%d is out of range: use 0 to %d", c.Keys, maxKeys)
	v.refuse(c.Keys > 0 && c.Clients > maxKeyedClients,
		"keys", "a run with keys supports at most %d clients, because it keeps the latest results of each one", maxKeyedClients)
	c.validateSize(v)
	v.refuse(c.Payload != "" && c.Payload != "random" && c.Payload != PayloadName, "payload", "%q is not random or name", c.Payload)
	v.refuse(c.Payload == PayloadName && c.SmallestSize() < workload.NamedSize, "size",
		"%v is too small for --payload name; use at least %v", workload.Size(c.SmallestSize()), workload.Size(workload.NamedSize))
	v.refuse(c.Cold && c.Warmup != 0, "warmup", "%s cannot be combined with --cold-start, which measures from the start of the cluster", duration(c.Warmup))
	tooLong := c.Duration > MaxDuration && c.RateTrace == nil // A trace has its own limit.
	v.refuseRange(c.Duration <= 0 || tooLong, "duration", "%s is out of range: use 1ns to 24h", duration(c.Duration))
	v.refuseRange(c.Warmup < 0 || c.Warmup > time.Hour, "warmup", "%v is out of range: use 0s to 1h", duration(c.Warmup))
	v.refuseRange(c.Timeout <= 0, "timeout", "%v is not a valid deadline; it must be positive", duration(c.Timeout))
	v.refuseRange(c.OutageLimit != 0 && c.OutageLimit < time.Millisecond, "outage-limit",
		"%v is too short; use at least 1ms, or omit it to derive the limit from the response times", duration(c.OutageLimit))
	v.refuseRange(c.Batch < 1 || c.Batch > maxBatchCommands, "batch", "%d is out of range: use 1 (no batching) to %d commands", c.Batch, maxBatchCommands)
	c.validateReplication(v)
	v.refuseRange(c.Retain < 0 || int64(c.Retain) > 8<<30, "retain", "%v is out of range: use 0B to 8GiB", workload.Size(c.Retain))
}

func (c *Config) validateLinks(v *validation) {
	duration := workload.FormatDuration
	v.refuseRange(c.Delay < 0 || c.Delay > time.Minute, "delay", "%v is out of range: use 0s to 1m", duration(c.Delay))
	v.refuseRange(c.Jitter < 0 || c.Jitter > time.Minute, "jitter", "%v is out of range: use 0s to 1m", duration(c.Jitter))
	v.refuse(c.Jitter > c.Delay && c.Topology == "",
		"jitter", "%v is more than the delay of %v: a message cannot arrive before it is sent", duration(c.Jitter), duration(c.Delay))
	v.refuseRange(!(c.Loss >= 0 && c.Loss < 1), "loss", "%g%% is out of range: use at least 0%% and less than 100%%", 100*c.Loss)
	v.refuseRange(c.Bandwidth < 0, "bandwidth", "%d bytes per second is negative; use 0 for no limit", c.Bandwidth)
	v.refuse(c.crossing() > maxCrossing, "bandwidth", "at %v, a command of %v would take %v to send, and links drop messages that take more than %v",
		workload.Bandwidth(c.Bandwidth), workload.Size(c.Size), duration(c.crossing().Round(time.Millisecond)), duration(maxCrossing))
}

// maxCrossing is netsim's limit on the time to transmit one message.
const maxCrossing = 10 * time.Second

// crossing returns the time that a link needs to transmit one command.
func (c *Config) crossing() time.Duration {
	if c.Bandwidth <= 0 {
		return 0
	}
	return time.Duration(float64(c.Size) / float64(c.Bandwidth) * 1e9)
}

func (c *Config) validateTimers(v *validation) {
	duration := workload.FormatDuration
	v.refuseRange(c.ElectionMin <= 0 || c.ElectionMax < c.ElectionMin,
		"election-timeout", "%v-%v is not a valid range; use positive times, lower end first", duration(c.ElectionMin), duration(c.ElectionMax))
	v.refuseRange(c.Heartbeat <= 0, "heartbeat", "%v is not positive", duration(c.Heartbeat))
	v.refuse(c.Heartbeat >= c.ElectionMin && c.ElectionMin > 0,
		"heartbeat", "%v must be less than the shortest election timeout, %v, or followers would replace every leader", duration(c.Heartbeat), duration(c.ElectionMin))
}

// Quorums returns the effective election and replication quorum sizes.
func (c *Config) Quorums() (q1, q2 int) {
	majority := max(c.Nodes, 0)/2 + 1
	return cmp.Or(c.Q1, majority), cmp.Or(c.Q2, majority)
}

// intersecting returns the default of one quorum size, given the other one. It is 0 if a majority intersects the other
// quorum, so every configuration in which 0 is valid keeps that value. Otherwise it is the smallest size that does.
func (c *Config) intersecting(other int) int {
	least := c.Nodes - other + 1
	if other < 1 || least <= c.Nodes/2+1 {
		return 0
	}
	return least
}

// ValidateQuorums checks that the quorum sizes suit the number of nodes.
func (c *Config) ValidateQuorums() []error {
	var v validation
	c.validateQuorums(&v)
	return v
}

func (c *Config) validateQuorums(v *validation) {
	q1, q2 := c.Quorums()
	flag := "q1"
	if c.Q1 == 0 {
		flag = "q2"
	}
	v.refuse(q1 < 1 || q1 > c.Nodes, "q1", "%d is out of range: use 1 to %d, the number of nodes", q1, c.Nodes)
	v.refuse(q2 < 1 || q2 > c.Nodes, "q2", "%d is out of range: use 1 to %d, the number of nodes", q2, c.Nodes)
	v.refuse(q1 >= 1 && q2 >= 1 && q1+q2 <= c.Nodes,
		flag, "q1 + q2 = %d + %d must be more than the %d nodes, or the quorums might not intersect", q1, q2, c.Nodes)
}

func (c *Config) simulatedClosedLoop() bool {
	return c.Network == NetworkSim && c.Rate == 0 && c.Clients > 0
}

// limitsWork reports whether a simulated CPU, network interface or disk has a limited rate.
func (c *Config) limitsWork() bool {
	return c.Cost != "" || c.InterfaceRate() != 0 || c.DiskBandwidth != 0
}

// delayFlag returns the name of the setting that gives the delays between the replicas.
func (c *Config) delayFlag() string {
	if c.Topology != "" {
		return "topology"
	}
	return "delay"
}

// instant reports whether the run is a simulated closed loop in which nothing takes time, so that
// simulated time would never advance. flag names the responsible setting, and why describes it.
func (c *Config) instant() (flag, why string, is bool) {
	timeless := c.simulatedClosedLoop() && c.SyncLatency == 0 && !c.limitsWork() && c.LocalTrip() == 0
	_, q2 := c.Quorums()
	switch {
	case !timeless || c.pausesLimitLoad():
		return "", "", false
	case c.Nodes == 1:
		return "nodes", "one node", true
	case q2 == 1:
		return "q2", "q2 is 1", true
	case c.Layout().FewestVoters == 1:
		return "fault", "the schedule leaves one voter", true
	case c.fewestVoters() == 1:
		return "fault", "the schedule leaves one voter if a new replica fails to catch up", true
	}
	return "delay", "no delay", c.Delay == 0 && c.Topology == "" && c.crossing() == 0
}

func (c *Config) validateInstant(v *validation) {
	flag, why, is := c.instant()
	if !is || c.ApplyLatency > 0 && c.ReadRatio <= maxInstantReads { // applying writes takes time
		return
	}
	*v = append(*v, &FieldError{
		Flag: flag,
		Msg:  fmt.Sprintf("simulated time would never advance, because nothing in this closed loop takes any time (%s); add --sync-latency or --cost, or use --rate or another --network", why),
		After: afterLoad("delay", "topology", "think-time", "network", "cost", "sync-latency", "disk-bandwidth",
			"interface", "apply-latency", "q1", "q2", "nodes"),
	})
}

// validateTrip rejects delays that are too long for an election to finish.
func (c *Config) validateTrip(v *validation, known []smr.Protocol) {
	v.refuse(c.Replicas() > 1 && c.Trip() >= c.ElectionMax && c.ElectionMax > 0 && len(c.withRouting(known, smr.ToLeader)) > 0,
		c.delayFlag(), "a round trip takes %s, which is at least the longest election timeout, %s, so no leader could be elected; raise --election-timeout",
		workload.FormatDuration(c.Trip()), workload.FormatDuration(c.ElectionMax))
}

// withRouting returns the names of the run's protocols that are known and have the routing r.
func (c *Config) withRouting(known []smr.Protocol, r smr.Routing) (names []string) {
	for _, name := range c.Protocols {
		if p := Find(known, name); p != nil && p.Routing() == r {
			names = append(names, name)
		}
	}
	return names
}

// Find returns the protocol in known with the given name, or nil if there is none.
func Find(known []smr.Protocol, name string) *smr.Protocol {
	return lists.Find(known, func(p smr.Protocol) bool { return p.Name == name })
}

// ProtocolNames returns the name of each protocol.
func ProtocolNames(known []smr.Protocol) []string {
	return lists.Map(known, func(p smr.Protocol) string { return p.Name })
}

// ProtocolHint returns advice to append to an error about an unknown protocol, or "".
func ProtocolHint(name string, known []string) string {
	inPeers := []string{"etcd", "etcd-node", "hashicorp", "dragonboat", "etcd-server", "zookeeper-server", "nats-server"}
	if slices.Contains(inPeers, name) {
		return "; it needs the program consbench-peers (see docs/install.md)"
	}
	return suggest.Hint(name, known)
}
