package gate

import (
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Workload is one short simulation of a suite.
type Workload struct {
	Name   string
	flags  string     // of consbench run, without quotes; a value ends at the next flag
	faults smr.Faults // the faults that a protocol must survive to run the workload

	conditions combination // if set, they replace flags

	warnings []result.WarningCode // follow from its design, in addition to [suiteWarnings]
}

// steady is the name of the first workload of a suite. It has the load of the live runs, so it is the only
// one to which --against applies absolute thresholds.
const steady = "steady"

// steadyOnDisk is what --storage disk makes of the steady workload. A saved suite has it for --accept.
const steadyOnDisk = "steady-disk"

// commonFlags apply to every workload that does not set them.
const commonFlags = "--network sim --warmup 200ms"

// smallLog lets the log of a core reach its bound within a short run, so that any further growth is a leak.
const smallLog = "1MiB"

// Parts of several workloads.
const (
	onDisk      = " --storage disk --sync-latency 200us"
	mostlyReads = " --mix ycsb-b --size 100B --retain 64KiB"
	modelled    = " --cost example --batch 1"
	anyCrash    = smr.Crashes | smr.LeaderCrashes

	largeStateOnDisk = "--storage disk --sync-latency 5ms --read-ratio 10% --size 8KiB --keys 400 --retain 256KiB " +
		"--window 1MiB --rate 500/s --arrival constant"
)

// Suite is the standard suite. A protocol runs the workloads whose settings it accepts.
var Suite = slices.Concat(
	featureWorkloads, faultWorkloads(), eventWorkloads, quorumWorkloads(), lists.Map(combinations(), combination.workload),
)

// featureWorkloads use each feature, mostly on its own.
//
// TestIntegrationSuiteCoverage checks that the suite runs every function on the ordinary path of a feature. Faults
// and operations repeat where they can, so that slower code on their paths shows in the instruction count.
var featureWorkloads = []Workload{
	// 64 clients send over 100,000 commands, which is enough for the strict limit on allocations.
	{Name: steady, flags: "--duration 4s"},
	{Name: steadyOnDisk, flags: "--duration 4s --storage disk"},
	{Name: "disk", flags: "--duration 1s" + onDisk},
	{
		Name: "loss", faults: smr.Losses,
		flags: "--nodes 5 --clients 8 --batch 1 --loss 1% --sync-latency 500us --retain 64KiB --duration 2s",
	},
	{Name: "packet-loss", flags: "--packets cubic --loss 1% --delay 5ms --size 2KiB --duration 5s", faults: smr.Losses},
	{ // The route lengthens under a connection, so flow control must tell the new delay from a queue.
		Name:  "packet-longer-route",
		flags: "--packets cubic --size 2KiB --rate 500/s --arrival constant --duration 3s --fault delay 60ms all at 100ms",
	},
	{Name: "no-batching", flags: "--batch 1 --fsync always --clients 16 --think-time 0s --duration 1s" + onDisk},
	{Name: "batch-wait", flags: "--batch-wait 1ms --batch 8 --rate 5k/s --duration 1s" + onDisk},
	{
		Name: "lossy-pipeline", faults: smr.Losses,
		flags: "--pipeline 2 --loss 1% --rate 2k/s --duration 2s" + onDisk,
	},
	{Name: "uneven-syncs", flags: "--sync-latency 100us-5ms --rate 2k/s --duration 1s"},
	{Name: "like-etcd", flags: "--like etcd --sync-latency 1ms-10ms --client-delay 200us --rate 1k/s --duration 2s"},
	{Name: "independent-clients", flags: "--like etcd --sync-latency 5ms --clients 16 --think-time 0s-1ms --duration 1s"},
	{Name: "single-node", flags: "--nodes 1 --clients 8 --duration 200ms" + onDisk},
	{Name: "values", flags: "--mix ycsb-a --duration 2s"},
	{Name: "slow-apply", flags: "--mix ycsb-f --conflicts 10% --apply-latency 100us --duration 1s"},
	{Name: "regions", flags: "--topology wan5 --mix ycsb-d --rate 1k/s --duration 3s"},
	{
		Name: "region-cut-off", faults: smr.Cuts,
		flags: "--topology wan5 --mix ycsb-a --size 100B --rate 200/s --duration 10s --fault isolate region us-east-1 at 1s for 6s",
	},
	{ // The clients in us-east-1 lose their connection to the leader, and send through a follower.
		Name: "forward-auto", faults: smr.Cuts,
		flags: "--forward auto --topology wan5 --leader eu-west-1 --rate 200/s --duration 6s " +
			"--fault partition region us-east-1 | region eu-west-1 at 1s for 3s",
	},
	{
		Name: "forward-always", faults: smr.LeaderCrashes,
		flags: "--forward always --mix ycsb-a --size 100B --rate 2k/s --duration 3s --fault crash leader at 1s for 1s",
	},
	{Name: "out-of-order", flags: "--out-of-order true --topology wan5 --mix ycsb-a --size 100B --rate 1k/s --duration 2s"},
	{Name: "proposers", flags: "--proposers all --clients 16 --loss 2% --duration 3s", faults: smr.Losses},
	{
		Name: "overload",
		flags: "--size 4KiB --bandwidth 10Mbit/s " +
			"--phase steady 100/s for 500ms --phase steady 2k/s for 1s --phase steady 100/s for 12s",
	},
	{ // The burst exceeds the bandwidth, and follows a time without commands.
		Name:  "rate-trace",
		flags: "--rate-file every 250ms: 1000 0 4000 500 500 500 --size 100B-4KiB --delay 10ms --bandwidth 50Mbit/s",
	},

	// The first needs many records per sync, and each of the others saturates one resource.
	// A cost model reaches a steady state within milliseconds.
	{Name: "group-commit", flags: "--storage disk --sync-latency 1ms --rate 5k/s --duration 1s"},
	{Name: "small-window", flags: "--window 256KiB --size 4KiB --delay 10ms --clients 512 --duration 1s"},
	{Name: "stop-and-wait", flags: "--pipeline 1 --think-time 0s-10us --duration 1s"},
	{Name: "busy-apply", flags: "--apply-latency 100us --clients 256 --duration 1s"},
	{Name: "busy-disk", flags: "--disk-bandwidth 2MB/s --size 1KiB --duration 1s" + onDisk},
	{Name: "busy-cpu", flags: "--clients 32 --delay 10us --warmup 10ms --duration 30ms" + modelled},
	{Name: "busy-interface", flags: "--size 16KiB --delay 50us --warmup 20ms --duration 50ms" + modelled},
	{Name: "shared-cpu", flags: "--cores 1 --clients 256 --delay 10us --warmup 10ms --duration 30ms" + modelled},

	{Name: "index-reads", flags: "--read-mode index --duration 2s" + mostlyReads},
	{Name: "lease-reads", flags: "--read-mode lease --topology wan5 --rate 10k/s --duration 2s" + mostlyReads},
	{Name: "follower-reads", flags: "--read-mode follower --duration 2s" + mostlyReads},
	{Name: "stale-reads", flags: "--read-mode stale --duration 200ms" + mostlyReads},
	{
		Name: "read-failover", faults: smr.Cuts,
		flags: "--read-mode lease --rate 5k/s --duration 2s --fault isolate leader at 300ms for 700ms" + mostlyReads,
	},

	{Name: "groups", flags: "--groups 8 --duration 1s" + onDisk},
	{Name: "group-overload", flags: "--groups 24 --size 4KiB --bandwidth 20Mbit/s --clients 256 --duration 2s"},
	{
		Name:  "group-slow-link",
		flags: "--groups 24 --size 1KiB --rate 2k/s --duration 2s --fault slow 2Mbit/s node 1 <-> node 2 at 200ms for 1500ms",
	},
	{ // The route lengthens while the link is full, so flow control must tell the new delay from a queue.
		Name:  "group-longer-route",
		flags: "--groups 8 --size 4KiB --bandwidth 20Mbit/s --clients 128 --duration 3s --fault delay 20ms all at 200ms",
	},
	{ // The route lengthens again before flow control has recovered its estimate of the capacity.
		Name: "group-growing-route",
		flags: "--groups 8 --size 4KiB --bandwidth 20Mbit/s --clients 128 --duration 3s " +
			"--fault delay 40ms node 1 -> {2,3} at 200ms; delay 80ms node 1 -> {2,3} at 280ms",
	},
	{
		Name: "group-bad-link", faults: smr.Duplicates | smr.Reorders,
		flags: "--groups 8 --size 2KiB --rate 1200/s --duration 1s --fault duplicate 10% all at 100ms; reorder 10% all at 100ms",
	},
	{ // The others send the node more frames than their flow control keeps track of.
		Name: "group-long-absence", faults: anyCrash | smr.Cuts,
		flags: "--groups 8 --leader 1 --rate 10/s --duration 200s --fault isolate node 3 at 100ms",
	},
	{Name: "group-regions", flags: "--groups 4 --topology wan5 --rate 1k/s --duration 1s"},
	{Name: "idle-groups", flags: "--groups 100 --active-groups 2 --rate 200/s --retain 64KiB --duration 10s"},
	{
		Name: "sleeping-groups", faults: anyCrash,
		flags: "--groups 60 --active-groups 20 --sleep true --rate 30/s --retain 64KiB --duration 10s " +
			"--fault crash node 1 at 2s for 2s; drain node 2 at 7s",
	},
	{
		Name: "group-recovery", faults: anyCrash,
		flags: "--groups 24 --read-ratio 10% --size 8KiB --keys 200 --retain 256KiB --window 1MiB --rate 1500/s --duration 2s " +
			"--fault crash node 1 at 900ms for 800ms" + onDisk,
	},
	{
		Name: "separate-logs", faults: anyCrash,
		flags: "--groups 4 --group-log separate --rate 2k/s --duration 1s --fault crash node 1 at 200ms for 300ms" + onDisk,
	},

	{Name: "transfer", flags: "--rate 2k/s --duration 2s --fault transfer to follower every 200ms"},
	{ // With about 100 transfers, nearly every seed loses each message of a transfer at least once.
		Name:  "lossy-transfer",
		flags: "--rate 500/s --loss 5% --duration 20s --fault transfer to follower every 200ms",
	},
	{
		Name: "failed-transfer", faults: smr.Cuts, warnings: []result.WarningCode{result.WarnOperation},
		flags: "--leader 1 --rate 500/s --delay 5ms --duration 1s " +
			"--fault transfer to node 2 at 200ms; isolate node 2 at 201ms for 500ms",
	},
	{Name: "drain", flags: "--groups 24 --rate 2k/s --duration 1s --fault drain leader every 200ms"},
	{
		Name:  "drain-set",
		flags: "--nodes 5 --groups 20 --rate 1k/s --duration 1s --fault drain {1,2} at 200ms; drain node 3 at 600ms",
	},
	{
		Name:  "membership",
		flags: "--rate 2k/s --duration 2s --fault add node 4 at 100ms; replace follower at 500ms; remove leader at 1s",
	},
	{ // No command follows a change, so only the leader itself can start the catch-up of a new member. Without the delay,
		// chance would decide whether the change commits before that catch-up, which then saves a heartbeat interval.
		Name:  "idle-membership",
		flags: "--rate 2/s --arrival constant --duration 3s --fault delay 2ms {4,5} at 0s; add node 4 at 110ms; add node 5 at 1120ms",
	},
	{ // The election needs the vote of a node that has not learned of its promotion.
		Name: "unaware-voter", faults: anyCrash | smr.Cuts,
		flags: "--leader 1 --rate 200/s --arrival constant --delay 10ms --duration 8s " +
			"--fault add learner 4 at 100ms; promote node 4 at 300ms; cut node 1 -> node 4 at 315ms; crash node 1 at 400ms",
	},
	{
		Name:  "small-alpha",
		flags: "--alpha 8 --rate 2k/s --duration 1s --fault add node 4 at 100ms; remove leader at 500ms",
	},
	{ // The delay looks like a queue, to which the learner's catch-up must yield.
		Name: "yielding-learner",
		flags: "--read-ratio 10% --size 2KiB --keys 2000 --retain 256KiB --rate 500/s --duration 1500ms " +
			"--fault add learner 4 at 100ms; delay 10ms all at 130ms for 500ms",
	},
	{ // The delay falls in steps, like a queue that drains while the catch-up pauses.
		Name: "draining-queue",
		flags: "--read-ratio 10% --size 2KiB --keys 2000 --retain 256KiB --rate 500/s --duration 1500ms " +
			"--fault add learner 4 at 100ms; delay 5ms all at 130ms for 300ms; delay 5ms all at 130ms for 60ms",
	},
	{ // The catch-up must continue although the voter that answers its probes crashes.
		Name: "lost-probes", faults: anyCrash,
		flags: "--leader 1 --read-ratio 10% --size 2KiB --keys 2000 --retain 256KiB --rate 600/s --duration 2500ms " +
			"--fault delay 1ms node 3 at 50ms; add learner 4 at 100ms; crash node 2 at 110ms",
	},
	{
		Name: "absent-member", faults: smr.Cuts,
		flags: "--leader 1 --read-mode follower --mix ycsb-a --rate 2k/s --duration 3s " +
			"--fault isolate node 3 at 100ms for 1500ms; remove node 3 at 200ms; add learner 4 at 1s; promote node 4 at 2s",
	},

	{
		Name: "crash", faults: anyCrash,
		flags: "--nodes 5 --clients 8 --conflicts 10% --duration 4s --fault crash leader every 800ms for 400ms",
	},
	{
		Name: "two-crashes", faults: anyCrash | smr.Losses,
		flags: "--nodes 5 --rate 2k/s --conflicts 50% --loss 2% --duration 3s " +
			"--fault crash minority with leader every 800ms for 400ms",
	},
	{ // A follower with an outdated log returns as the leader crashes, and campaigns although it cannot win.
		Name: "no-pre-vote", faults: anyCrash | smr.Cuts,
		flags: "--pre-vote false --check-quorum false --rate 200/s --duration 6s " +
			"--fault isolate follower at 100ms every 1500ms for 300ms; crash leader at 400ms every 1500ms for 900ms",
	},
	{ // The delay often lets both survivors campaign at once. They must then agree without the third replica.
		Name: "split-votes", faults: anyCrash,
		flags: "--rate 100/s --arrival constant --delay 25ms --duration 24s --fault crash leader at 500ms every 3s for 2500ms",
	},
	{
		Name: "flexible-quorums", faults: anyCrash,
		flags: "--nodes 5 --q1 4 --q2 2 --rate 1k/s --duration 1s --fault crash leader at 300ms for 400ms",
	},
	{
		Name: "partition", faults: smr.Cuts,
		flags: "--rate 2k/s --keys 500 --duration 2s --fault partition leader at 500ms for 500ms",
	},
	{ // The backlog of the outage fills the new leader's window.
		Name: "full-window", faults: anyCrash,
		flags: "--batch 1 --delay 20ms --rate 20k/s --window 512KiB --retain 16MiB --duration 1500ms " +
			"--fault crash leader at 300ms for 300ms",
	},
	{ // The first leader returns with uncommitted entries just as the quorum needs it, so their repair is part of the outage.
		Name: "two-failovers", faults: anyCrash | smr.Cuts,
		flags: "--leader 1 --rate 2k/s --arrival constant --delay 10ms --retain 16MiB --duration 3s " +
			"--fault isolate node 1 at 200ms for 1s; crash leader at 1200ms",
	},
	{ // The leader sends more messages to the follower than flow control keeps track of.
		Name: "full-history", faults: smr.Cuts,
		flags: "--batch 1 --size 16B --rate 20k/s --arrival constant --duration 1500ms --fault isolate follower at 50ms for 1s",
	},
	{ // The logs in memory fill up, and the second stall lasts long enough for the disk to count as hung.
		Name: "hung-disks", faults: smr.HungLogs,
		flags: "--window 128KiB --retain 64KiB --size 4KiB --rate 200/s --duration 6s " +
			"--fault disk stall leader at 200ms for 1800ms; disk stall follower at 2300ms for 3200ms",
	},
	{ // Each leader that is cut off leaves uncommitted entries and gaps behind.
		Name: "diverged-logs", faults: smr.Cuts | smr.Losses,
		flags: "--nodes 5 --pre-vote false --batch 1 --loss 10% --delay 5ms --rate 400/s --duration 4s " +
			"--fault partition {1,2} at 200ms every 1200ms for 400ms; partition {3,4} at 600ms every 1200ms for 400ms; " +
			"partition {1,5} at 1s every 1200ms for 400ms",
		warnings: []result.WarningCode{result.FindingNeedlessElections, result.FindingUnrecovered},
	},
	{
		Name: "bad-link", faults: smr.Losses | smr.Duplicates | smr.Reorders,
		flags: "--leader 1 --retain 64KiB --size 2KiB --rate 500/s --duration 2s " +
			"--fault loss 60% node 1 -> node 3 at 100ms for 1500ms; duplicate 10% all at 100ms; reorder 10% all at 100ms",
	},
	{Name: "slow-replica", flags: "--rate 1k/s --duration 3s --fault delay 500ms follower at 500ms for 1500ms"},
	{
		Name: "log-catch-up", faults: smr.Cuts,
		flags: "--rate 2k/s --duration 3s --fault isolate follower every 600ms for 400ms",
	},
	{
		Name: "snapshot", faults: smr.Crashes | smr.Losses,
		flags: "--read-ratio 10% --size 16KiB --keys 400 --retain 256KiB --rate 500/s --bandwidth 400Mbit/s --loss 1% " +
			"--window 1MiB --duration 3s --fault crash follower at 500ms for 1500ms",
	},
	{ // Every replica writes snapshots of several megabytes, whose syncs compete with those of the log.
		Name: "snapshot-writes", flags: largeStateOnDisk + " --duration 3s",
	},
	{
		Name: "snapshot-to-disk", faults: smr.Crashes,
		flags: largeStateOnDisk + " --duration 2s --fault crash follower at 200ms for 600ms",
	},
	{
		Name: "lost-log", faults: smr.LostLogs,
		flags: "--mix ycsb-a --rate 2k/s --duration 2s --fault disk lose follower at 500ms for 300ms" + onDisk,
	},
	{ // The quorum needs the slow disk in the last period.
		Name: "power-loss", faults: anyCrash,
		flags: "--rate 1k/s --duration 2s --fault disk slow 5ms follower at 300ms; power-loss leader at 800ms" + onDisk,
	},
	{
		Name: "restart", faults: anyCrash,
		flags: "--read-ratio 10% --size 32KiB --keys 20 --rate 500/s --duration 2s " +
			"--fault crash all at 1300ms for 100ms" + onDisk,
	},
}

// programSuite is the standard suite for a program of --exec. Its load is light enough for a script.
var programSuite = []Workload{
	{Name: steady, flags: "--rate 200/s --delay 25ms --duration 5s"},
	{Name: "crash", flags: "--rate 200/s --duration 3s --fault crash leader at 500ms"},
	{Name: "partition", flags: "--rate 200/s --duration 4s --fault isolate leader at 500ms for 2s"},
	{Name: "log-catch-up", flags: "--rate 200/s --duration 2s --fault isolate follower at 200ms for 500ms"},
	{ // The follower lacks several batches when the quorum needs it, so the time of its catch-up is part of the outage.
		Name:  "needed-follower",
		flags: "--rate 200/s --batch 32 --duration 3s --fault isolate follower at 200ms for 1s; isolate leader at 1200ms",
	},
	{Name: "loss", flags: "--rate 200/s --loss 1% --duration 2s"},
	{Name: "regions", flags: "--topology wan5 --rate 100/s --duration 2s"},

	// Runs of programs are slow, so three workloads must do for the combinations. Only the last needs extensions.
	combination{longDelay, messageLoss, fiveNodes, leaderCrash}.workload(),
	combination{longDelay, messageLoss, highRate, followerLag}.workload(),
	combination{largeCommands, longDelay, messageLoss, slowSyncs}.workload(),
}

// suiteSettings are the run settings that keep the suite. Any other one describes a workload of the user's own.
var suiteSettings = []string{
	"protocol", "exec", "maelstrom", "network", "storage", "seed", "processes", "dir", "keep",
	"election-timeout", "heartbeat",
}

// KeepsSuite reports whether a gate that is given the named run setting still runs the standard suite.
func KeepsSuite(setting string) bool { return slices.Contains(suiteSettings, setting) }

// suite adapts the standard suite to the protocols and the settings of a gate.
type suite struct{ *Options }

// input returns the settings of a workload for the protocols.
func (s suite) input(w *Workload, protocols []string) *config.Input {
	common := append(splitFlags(commonFlags), "protocol", strings.Join(protocols, ","))
	if s.Exec != "" {
		common = append(common, "exec", s.Exec)
	} else {
		common = append(common, "retain", smallLog)
	}
	common = append(common, s.timerFlags()...)
	in := config.NewInput(config.RunSettings).With(common...)
	if w.conditions != nil {
		in = in.With(w.conditions.settings(s.timeScale(), s.Exec != "")...)
	} else {
		in = in.With(splitFlags(w.scaled(s.timeScale()))...)
	}
	in.PinAll() // For example, only the loss of whole messages makes a protocol retransmit.
	return in
}

// splitFlags returns the flags of a workload as alternating names and values.
func splitFlags(text string) (flags []string) {
	for _, flag := range strings.Split(" "+text, " --")[1:] {
		name, value, _ := strings.Cut(flag, " ")
		flags = append(flags, name, value)
	}
	return flags
}

// accepts reports whether a protocol has the features that w uses, and is meant to survive its faults.
// Validation looks up the needs of each setting and fault in package capability.
func (s suite) accepts(protocol string, w *Workload) bool {
	p := config.Find(s.Protocols, protocol)
	if p == nil || p.CannotSurvive&w.faults != 0 {
		return false
	}
	_, err := s.input(w, []string{protocol}).Config(s.Protocols)
	return err == nil
}

// suiteRun is a workload with the settings under which a gate runs it.
type suiteRun struct {
	workload string
	input    *config.Input
	config   bench.Config
}

// runs returns the workloads of the suite that at least one of the gate's protocols accepts. If the user set
// --storage, it leaves out those that use the other storage, and applies the setting to the steady workload.
func (s suite) runs() (runs []suiteRun) {
	workloads := Suite
	if s.Exec != "" {
		workloads = programSuite
	}
	narrowed := slices.Contains(s.Named, "storage")
	for i := range workloads {
		w := &workloads[i]
		protocols := slices.DeleteFunc(slices.Clone(s.Config.Protocols), func(p string) bool { return !s.accepts(p, w) })
		if len(protocols) == 0 || narrowed && w.Name == steadyOnDisk {
			continue
		}
		in := s.input(w, protocols).With("seed", strconv.FormatUint(s.Config.Seed, 10))
		if narrowed && w.Name == steady {
			in = in.With("storage", s.Config.Storage)
			in.PinAll()
		}
		c, _ := in.Resolve() // accepts has validated it
		if !narrowed || c.Storage == s.Config.Storage {
			runs = append(runs, suiteRun{workload: w.Name, input: in, config: c})
		}
	}
	return runs
}
