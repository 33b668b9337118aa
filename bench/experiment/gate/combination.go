package gate

import (
	_ "embed" // for combinations.txt
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// condition is a stressful value of one axis of a workload. Its text is a part of the names of saved baselines, so
// neither its text nor its meaning may change.
type condition string

const (
	largeCommands condition = "large"
	mixedSizes    condition = "mixed"
	longDelay     condition = "delay"
	messageLoss   condition = "loss"
	narrowLinks   condition = "narrow"
	slowSyncs     condition = "sync"
	highRate      condition = "busy"
	closedLoop    condition = "closed"
	logReads      condition = "log-reads"
	indexReads    condition = "index-reads"
	leaseReads    condition = "lease-reads"
	followerReads condition = "follower-reads"
	fiveNodes     condition = "5-nodes"
	leaderCrash   condition = "failover"
	followerLag   condition = "lag"
	followerCrash condition = "snapshot"
	transfers     condition = "transfer"
	replacement   condition = "replace"
	neededLaggard condition = "behind"
	slowDisks     condition = "slow-disk"
)

// axis lists conditions that exclude each other. A workload that has none of them has the mild value of the axis.
// That value has no name, so a new axis changes no existing workload.
type axis []condition

var (
	readAxis  = axis{logReads, indexReads, leaseReads, followerReads}
	faultAxis = axis{leaderCrash, followerLag, followerCrash, transfers, replacement, neededLaggard}

	axes = []axis{
		{largeCommands, mixedSizes}, {longDelay}, {messageLoss}, {narrowLinks}, {slowSyncs}, {highRate, closedLoop},
		readAxis, {fiveNodes}, faultAxis, {slowDisks},
	}
)

var readModes = map[condition]smr.ReadMode{
	logReads: smr.ReadLog, indexReads: smr.ReadIndex, leaseReads: smr.ReadLease, followerReads: smr.ReadFollower,
}

// faultKinds holds what a protocol must survive to run with a condition.
var faultKinds = map[condition]smr.Faults{
	messageLoss: smr.Losses, leaderCrash: anyCrash, followerLag: smr.Cuts, followerCrash: smr.Crashes,
	neededLaggard: anyCrash | smr.Cuts,
}

// combination is a workload that has at most one condition of each axis, in the order of the axes.
type combination []condition

// combinationNames is written by TestCombinationsCoverTheAxes, which only appends to it.
//
//go:embed combinations.txt
var combinationNames string

// combinations returns the generated workloads of the standard suite.
func combinations() []combination {
	return lists.Map(strings.Fields(combinationNames), func(name string) combination {
		return lists.Map(strings.Split(name, "+"), func(word string) condition { return condition(word) })
	})
}

func (c combination) has(k condition) bool { return slices.Contains(c, k) }

// on returns the condition that c has on an axis, or "" for the mild value.
func (c combination) on(a axis) condition {
	if i := slices.IndexFunc(a, c.has); i >= 0 {
		return a[i]
	}
	return ""
}

func (c combination) name() string {
	return strings.Join(lists.Map(c, func(k condition) string { return string(k) }), "+")
}

func (c combination) workload() Workload {
	w := Workload{Name: c.name(), conditions: c}
	for _, k := range c {
		w.faults |= faultKinds[k]
	}
	if c.has(slowDisks) {
		w.warnings = append(w.warnings, result.WarnTimers)
	}
	if c.has(neededLaggard) && c.has(narrowLinks) { // The backlog can outlast the run.
		w.warnings = append(w.warnings, result.FindingSlowRecovery)
	}
	return w
}

// The amounts of the conditions.
const (
	lowCommandRate  = 500 // per second
	highCommandRate = 2000
	programSlowdown = 5 // A script handles this many times fewer commands.

	shortTrip = time.Millisecond // the default delay
	longTrip  = 20 * time.Millisecond
	syncTime  = 5 * time.Millisecond

	// A slow disk is busy for longer than the shortest election timeout, so a replica that is silent meanwhile seems dead.
	slowSyncTime = 200 * time.Millisecond

	// A narrow link has room for half as much again as the writes and their headers. An overloaded one would
	// determine every figure, and hide the effect of the other conditions.
	narrowPercent = 150
	headerBytes   = 200
)

// settings returns the flags of c as alternating names and values. factor is that of [Workload.scaled], and program
// says that the nodes are those of --exec.
func (c combination) settings(factor time.Duration, program bool) (flags []string) {
	set := func(name, value string) { flags = append(flags, name, value) }
	rate := lowCommandRate
	heavy := c.has(highRate) || c.has(closedLoop)
	if heavy {
		rate = highCommandRate
	}
	if program {
		rate /= programSlowdown
	} else {
		set("retain", c.retained())
	}
	duration := 1200 * time.Millisecond // At the high rate, reads and writes each have enough samples for a p99.
	if schedule := c.schedule(factor, program); schedule != "" {
		set("fault", schedule)
		duration = factor * 1500 * time.Millisecond
		if c.hasSlowOperation() {
			duration += factor * time.Second
		} else if c.recoversLate() {
			duration += factor * 500 * time.Millisecond
		}
		// A simple program can take a second to fail over. The median would jump if that were half of the run.
		if program && c.has(leaderCrash) {
			duration *= 2
			rate /= 2
		}
		rate = max(1, rate/int(factor))
	}
	set("duration", workload.FormatDuration(duration))

	commitTime := 2 * shortTrip
	if c.has(longDelay) {
		set("delay", workload.FormatDuration(longTrip))
		set("jitter", "1ms")
		commitTime = 2 * longTrip
	}
	if c.has(slowSyncs) {
		if !heavy && !program { // A simulated disk would make a heavy load several times as slow to run.
			set("storage", config.StorageDisk)
		}
		set("sync-latency", workload.FormatDuration(syncTime))
		commitTime += syncTime
	}
	if c.has(closedLoop) { // By Little's law, these clients reach about the same rate.
		clients := int(time.Duration(rate) * commitTime / time.Second)
		set("clients", strconv.Itoa(max(1, clients)))
	} else {
		set("rate", strconv.Itoa(rate)+"/s")
		set("arrival", "constant") // A random number of commands would make every figure vary more.
	}

	size, meanSize := c.size()
	if size != "" {
		set("size", size)
	}
	if mode, reads := readModes[c.on(readAxis)]; reads {
		set("read-ratio", "50%")
		set("read-mode", string(mode))
		keys := "100"
		if c.hasSlowOperation() { // A small state reaches a new member in time.
			keys = "10"
		}
		set("keys", keys)
		meanSize /= 2
	}
	if c.has(narrowLinks) {
		bytes := rate * (meanSize + headerBytes) * narrowPercent / 100
		set("bandwidth", strconv.Itoa(bytes)+"B/s")
	}
	if c.has(messageLoss) {
		set("loss", "2%")
	}
	if c.has(fiveNodes) {
		set("nodes", "5")
	}
	return flags
}

// hasSlowOperation reports whether an operation competes with a backlog for a narrow link. It then needs more time to
// complete with every seed.
func (c combination) hasSlowOperation() bool {
	transfersUnderLoad := c.has(transfers) && c.has(highRate)
	return c.has(narrowLinks) && (c.has(replacement) || transfersUnderLoad)
}

// recoversLate reports whether a second fault delays the recovery, so that the run must be longer.
func (c combination) recoversLate() bool {
	return c.has(neededLaggard) || c.has(slowDisks) && c.on(faultAxis) != ""
}

// size returns the value of --size, or "" for the default, and the mean size of a write in bytes.
func (c combination) size() (text string, mean int) {
	switch {
	case c.has(largeCommands):
		return "8KiB", 8 << 10
	case c.has(mixedSizes):
		return "200B=95%,50KiB=5%", (95*200 + 5*50<<10) / 100
	}
	return "", 256
}

// retained returns the value of --retain. Only a follower that crashes is meant to need a snapshot.
func (c combination) retained() string {
	switch {
	case !c.has(followerCrash):
		return "16MiB"
	case c.hasMuchInFlight():
		return "3MiB"
	}
	return "64KiB"
}

// hasMuchInFlight reports whether about 640 KiB are on their way at any time. A follower would fall out of a much
// shorter log again after each snapshot, and chance would decide how many snapshots it needs.
func (c combination) hasMuchInFlight() bool {
	return c.has(largeCommands) && c.has(longDelay) && (c.has(highRate) || c.has(closedLoop))
}

// schedule returns the value of --fault with times that are longer by a factor, or "" if c has no fault.
func (c combination) schedule(factor time.Duration, program bool) string {
	first := c.firstFault(factor, program)
	if !c.has(slowDisks) {
		return first
	}
	// The disks become slow after the usual election, and just before an absent replica returns and catches up.
	sync := workload.FormatDuration(factor * slowSyncTime)
	start := workload.FormatDuration(factor * 550 * time.Millisecond)
	second := fmt.Sprintf("disk slow %s all at %s for %s", sync, start, sync)
	if first == "" {
		return second
	}
	return first + "; " + second
}

// firstFault returns the part of the schedule that belongs to the axis of faults and operations.
func (c combination) firstFault(factor time.Duration, program bool) string {
	start := workload.FormatDuration(factor * 200 * time.Millisecond)
	length := workload.FormatDuration(factor * 400 * time.Millisecond)
	switch c.on(faultAxis) {
	case leaderCrash:
		if program { // A restart needs an extension.
			return "crash leader at " + start
		}
		return fmt.Sprintf("crash leader at %s for %s", start, length)
	case followerLag:
		return fmt.Sprintf("isolate follower at %s for %s", start, length)
	case followerCrash:
		if c.hasMuchInFlight() { // It must miss far more than the longer log.
			length = workload.FormatDuration(factor * 700 * time.Millisecond)
		}
		return fmt.Sprintf("crash follower at %s for %s", start, length)
	case transfers:
		interval := 450 * time.Millisecond
		if c.hasSlowOperation() {
			interval *= 3
		}
		return fmt.Sprintf("transfer to follower at %s every %s", start, workload.FormatDuration(factor*interval))
	case replacement:
		return "replace follower at " + start
	case neededLaggard: // Without the leader, every quorum includes a replica of the minority.
		end := workload.FormatDuration(factor * 600 * time.Millisecond)
		return fmt.Sprintf("isolate minority without leader at %s for %s; crash leader at %s", start, length, end)
	}
	return ""
}
