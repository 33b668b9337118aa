package gate

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// This file derives workloads from the table of verbs. TestLongSuiteCoversTheVerbs checks what their runs did.

// faultLoad lets a replica catch up from the log after a short fault. While a fault lasts, it fills the window and
// the retained log several times, and a stalled disk comes to count as hung. Two failovers delay well under a tenth of
// its commands, because the p90 would otherwise jump between seeds.
const faultLoad = "--rate 200/s --arrival constant --size 2KiB --window 256KiB --retain 384KiB --duration 10s"

// faultUse says how the suite injects a fault. The zero value suits a verb that takes only a target.
type faultUse struct {
	amount           string
	leader, follower string // the arguments of the verb, if they are not the amount and that replica
	flags            string // in addition to faultLoad
	survives         smr.Faults
	warnings         []result.WarningCode
}

// followerLags is the warning of a fault under which a follower runs, but cannot keep up.
var followerLags = []result.WarningCode{result.FindingLaggingReplica}

var faultUses = map[fault.Verb]faultUse{
	fault.Crash:     {survives: smr.Crashes},
	fault.PowerLoss: {survives: smr.Crashes, flags: onDisk},
	fault.Pause:     {survives: smr.Pauses},
	fault.Isolate:   {survives: smr.Cuts},
	fault.Partition: {
		survives: smr.Cuts, leader: "minority with leader", follower: "minority without leader", flags: " --nodes 5",
	},
	// The replica can still send, so the others do not notice that it has failed.
	fault.Cut: {
		survives: smr.Cuts, leader: "all -> leader", follower: "leader -> follower", warnings: followerLags,
	},
	fault.Delay:     {amount: "30ms"},
	fault.Loss:      {amount: "5%", survives: smr.Losses},
	fault.Duplicate: {amount: "20%", survives: smr.Duplicates},
	fault.Reorder:   {amount: "20%", survives: smr.Reorders},
	fault.Slow:      {leader: "600KB/s leader", follower: "300KB/s follower", warnings: followerLags},
	fault.DiskStall: {survives: smr.Pauses | smr.HungLogs},
	fault.DiskSlow:  {amount: "20ms", flags: onDisk},
	fault.DiskFull:  {survives: smr.Crashes, flags: onDisk},
	fault.DiskFail:  {survives: smr.Crashes, flags: onDisk},
	// A quorum must remain without two replicas. A random follower would be the same twice in only some seeds.
	fault.DiskLose:   {survives: smr.LostLogs, follower: "node 3", flags: " --nodes 5 --leader 1"},
	fault.ClockDrift: {amount: "50%", flags: " --sync-latency 5ms"}, // A sync then seems longer than its round trip.
	fault.CPUSlow:    {amount: "200x", flags: " --cost example"},
}

// faultWorkloads returns two workloads for each fault that has a duration, one for the leader and one for a follower.
// In each, the fault heals once, and then returns until the end of the run. It heals soon after the failover, because
// a replica that restarts waits for a heartbeat. After many of those, a slightly longer interval would look like a harm.
func faultWorkloads() (all []Workload) {
	for _, verb := range fault.Verbs() {
		if verb.Instant() {
			continue
		}
		use := faultUses[verb]
		all = append(all, use.workload(verb, "leader", use.leader), use.workload(verb, "follower", use.follower))
	}
	return all
}

func (u faultUse) workload(verb fault.Verb, role, arguments string) Workload {
	usual := strings.TrimSpace(u.amount + " " + role)
	action := verb.String() + " " + cmp.Or(arguments, usual)
	return Workload{
		Name:  role + "+" + strings.ReplaceAll(verb.String(), " ", "-"),
		flags: faultLoad + u.flags + fmt.Sprintf(" --fault %s at 200ms for 350ms; %s at 1200ms", action, action),
		// As in consbench check, a protocol that cannot replace its leader is spared every lasting fault.
		faults:   u.survives | smr.LeaderCrashes,
		warnings: u.warnings,
	}
}

// eventWorkloads have the verbs without a duration. Each operation needs other arguments, so they are not generated.
var eventWorkloads = []Workload{
	{
		Name:  "clock-jumps",
		flags: faultLoad + " --fault clock jump 1s follower at 500ms; clock jump 1s leader at 1500ms; clock jump -1s leader at 2500ms",
	},
	{ // The replica finds the damage when it restarts, and stays down.
		Name: "corrupt-log", faults: anyCrash | smr.LostLogs,
		flags: faultLoad + onDisk + " --leader 1 --fault disk corrupt node 1 at 500ms; crash node 1 at 501ms for 500ms",
	},
	withVoterDown("transfer", "", "transfer to follower at 600ms every 500ms"),
	withVoterDown("prefer", "", "transfer to node 2 at 600ms every 500ms; prefer node 1 every 400ms"),
	withVoterDown("drain", " --groups 8", "drain leader at 600ms every 500ms"),
	withVoterDown("restart", " --nodes 5", "restart {1,2,4} in turn at 600ms"),
	withVoterDown("add", "", "add node 4 at 600ms"),
	withVoterDown("promote", "", "add learner 4 at 600ms; promote node 4 at 1200ms"),
	withVoterDown("remove", " --nodes 5", "remove leader at 600ms; remove node 3 at 1200ms"),
	withVoterDown("replace", " --nodes 5", "replace leader at 600ms; replace node 3 at 1200ms"),
	{ // The removed leader must choose a successor. The first, the last and the nearest of the other voters are down.
		Name: "voter-down+successor", faults: anyCrash,
		flags: "--nodes 7 --leader 4 --rate 600/s --arrival constant --duration 2s --fault delay 1ms {3,4,5,6} at 0s; " +
			"transfer to node 1 at 50ms; crash {2,7} at 300ms; remove leader at 600ms",
	},
}

// withVoterDown returns a workload whose operations take place after node 3 has crashed for good.
func withVoterDown(name, flags, operations string) Workload {
	return Workload{
		Name: "voter-down+" + name, faults: anyCrash,
		flags: "--leader 1 --rate 600/s --arrival constant --duration 2s" + flags + " --fault crash node 3 at 100ms; " + operations,
	}
}
