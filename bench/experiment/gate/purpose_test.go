package gate

import (
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/raft"
)

type purpose = func(*bench.Config, *result.Run) bool

// has returns the purpose that a run meets a threshold.
func has(threshold string) purpose {
	limit := mustParse(threshold)[0]
	return func(_ *bench.Config, r *result.Run) bool {
		f, known := values.Of(r, limit.Metric.Name)
		return known && f.Meets(limit)
	}
}

func dropsMessages(_ *bench.Config, r *result.Run) bool { return r.Totals.Dropped > 0 }

func resendsSegments(_ *bench.Config, r *result.Run) bool {
	return r.TCP != nil && r.TCP.Retransmitted > 0
}

func losesLog(_ *bench.Config, r *result.Run) bool { return len(r.Totals.NonVoters) > 0 }

func hasFault(_ *bench.Config, r *result.Run) bool { return len(r.Faults) > 0 }

func writesSnapshots(_ *bench.Config, r *result.Run) bool {
	return r.Storage != nil && r.Totals.Snapshots >= 3
}

func usesCostModel(_ *bench.Config, r *result.Run) bool { return r.Bottleneck() != nil }

// replacesLeader returns the purpose that a protocol with a leader elects at least so many new ones.
func replacesLeader(least int) purpose {
	return func(_ *bench.Config, r *result.Run) bool {
		changes := lists.Count(r.Elections, func(e result.Election) bool { return !e.Initial })
		return changes >= least || !r.Routing().HasLeader()
	}
}

// forwardsIfAble is the purpose that the followers of a protocol with a leader forward commands.
func forwardsIfAble(_ *bench.Config, r *result.Run) bool {
	return r.Forwarded > 0 || !r.Routing().HasLeader()
}

func limitedBy(resource result.Resource) purpose {
	return func(_ *bench.Config, r *result.Run) bool { return r.Limit != nil && r.Limit.Resource == resource }
}

func restarts(least int) purpose {
	return func(_ *bench.Config, r *result.Run) bool { return len(r.Totals.Recoveries) >= least }
}

// purposes says what each run of a workload must show, in addition to the features that name that workload.
var purposes = map[string][]purpose{
	steady:             {has("acknowledged>=50000"), has("retried<=0")},
	steadyOnDisk:       {usesDisk},
	"loss":             {dropsMessages},
	"packet-loss":      {resendsSegments},
	"no-batching":      {has("throughput<=5050/s")},
	"uneven-syncs":     {has("response.p99>=5ms")},
	"slow-apply":       {has("response.p90>=3ms")},
	"proposers":        {dropsMessages, has("commands/entry<=8")},
	"read-failover":    {reads(smr.ReadLease), has("election.first_commit<=1s")},
	"region-cut-off":   {has("downtime>=6s"), has("response.max@us-west-2<=3s")},
	"group-overload":   {has("groups.slowest>=100ms")},
	"group-slow-link":  {hasFault, has("groups.frames>=1/s")},
	"group-regions":    {has("groups.slowest>=100ms"), has("downtime<=0s")},
	"sleeping-groups":  {has("groups.idle_messages<=20/s"), has("groups.recovery.last<=1s")},
	"group-recovery":   {installsSnapshot, has("groups.recovery.last<=1s"), has("restart.catch_up<=1s")},
	"separate-logs":    {has("recovery.bytes>=1B"), has("groups.recovery.last<=1s")},
	"transfer":         {has("operation.not_done<=0")},
	"drain-set":        {has("operation.not_done<=0")},
	"drain":            {has("operation.not_done<=0")},
	"membership":       {has("operation.not_done<=0")},
	"absent-member":    {dropsMessages, has("operation.not_done<=0")},
	"crash":            {replacesLeader(4), restarts(4), has("restart.catch_up>=1ms")},
	"two-crashes":      {replacesLeader(3), restarts(6)},
	"partition":        {replacesLeader(1), dropsMessages},
	"full-window":      {replacesLeader(1), has("response.p99>=200ms")},
	"two-failovers":    {replacesLeader(2), answersAll},
	"lossy-transfer":   {dropsMessages, has("operation.not_done<=0"), has("operation.duration>=50ms")},
	"failed-transfer":  {has("operation.not_done>=1"), answersAll},
	"yielding-learner": {installsSnapshot, has("operation.not_done<=0")},
	"hung-disks":       {installsSnapshot, has("unavailable<=1s")},
	"diverged-logs":    {replacesLeader(3), dropsMessages},
	"bad-link":         {dropsMessages, has("catch_up/commit>=0.1")},
	"slow-replica":     {hasFault},
	"snapshot":         {has("restart.catch_up>=10ms")},
	"rate-trace":       {answersAll, func(c *bench.Config, _ *result.Run) bool { return c.RateTrace != nil }},
	"lost-log":         {losesLog},
	"group-commit":     {has("records/sync>=1"), has("response.p50<=20ms")},
	"small-window":     {limitedBy(result.ResourceWindow)},
	"stop-and-wait":    {limitedBy(result.ResourcePipeline)},
	"lossy-pipeline":   {dropsMessages, answersAll},
	"batch-wait":       {has("commands/sync>=1.5"), answersAll},
	"forward-auto":     {forwardsIfAble, answersAll},
	"forward-always":   {replacesLeader(1), answersAll},
	"busy-apply":       {limitedBy(result.ResourceApply)},
	"busy-disk":        {limitedBy(result.ResourceDisk)},
	"like-etcd":        {has("response.p50>=10ms")},
	"busy-cpu":         {usesCostModel},
	"busy-interface":   {usesCostModel},
	"shared-cpu":       {usesCostModel},
	"small-alpha":      {has("operation.not_done<=0")},
	"no-pre-vote":      {replacesLeader(3), dropsMessages, restarts(3)},
	"flexible-quorums": {replacesLeader(1)},
	"power-loss":       {has("response.p50@before<=5ms"), has("response.p50@after>=9ms")},
	"restart":          {restarts(3), has("recovery.bytes>=1B")},

	"idle-membership":      {has("operation.not_done<=0"), has("acknowledged<=10")},
	"unaware-voter":        {has("operation.not_done<=0"), has("operation.duration<=100ms"), replacesLeader(1), answersAll},
	"split-votes":          {replacesLeader(8)},
	"independent-clients":  {has("response.p50>=10ms")},
	"packet-longer-route":  {has("response.p50>=120ms"), answersAll},
	"group-growing-route":  {has("response.p99>=100ms")},
	"group-longer-route":   {has("response.p50>=40ms")},
	"group-bad-link":       {hasFault, answersAll},
	"group-long-absence":   {dropsMessages, answersAll},
	"voter-down+prefer":    {has("operation.not_done<=0"), has("leader.away>=300ms"), replacesLeader(4)},
	"voter-down+successor": {has("operation.not_done<=0"), has("unavailable<=50ms")},
	"single-node":          {has("messages/commit<=0")},
	"draining-queue":       {installsSnapshot, has("operation.not_done<=0")},
	"lost-probes":          {installsSnapshot, has("operation.not_done<=0")},
	"full-history":         {dropsMessages, has("acknowledged>=20000")},
	"snapshot-writes":      {writesSnapshots, has("response.p50>=5ms")},
	"snapshot-to-disk":     {installsSnapshot, usesDisk, has("response.p50>=5ms")},
}

func answersAll(_ *bench.Config, r *result.Run) bool { return failuresOf(r).failed == 0 }

// conditionPurposes says what each run with a condition must show.
var conditionPurposes = map[condition][]purpose{
	mixedSizes:    {func(_ *bench.Config, r *result.Run) bool { return len(r.Sizes) == 2 }},
	longDelay:     {has("response.p90>=38ms")},
	messageLoss:   {dropsMessages},
	slowSyncs:     {has("response.p90>=5ms")},
	highRate:      {has("throughput>=1000/s")},
	logReads:      {reads(smr.ReadLog)},
	indexReads:    {reads(smr.ReadIndex)},
	leaseReads:    {reads(smr.ReadLease)},
	followerReads: {reads(smr.ReadFollower)},
	leaderCrash:   {replacesLeader(1)},
	neededLaggard: {replacesLeader(1), dropsMessages},
	slowDisks:     {has("response.max>=200ms")},
	followerLag:   {catchesUpFromLog},
	followerCrash: {func(c *bench.Config, r *result.Run) bool {
		if r.Routing().HasLeader() { // If one snapshot were not enough, their number would vary by chance.
			return r.Totals.Installs == 1
		}
		return installsSnapshot(c, r) || r.Protocol == "epaxos" // It can still repair this outage from its log.
	}},
	transfers:   {has("operation.not_done<=0")},
	replacement: {has("operation.not_done<=0")},
}

// A load generator limits only live runs, so it has no workload.
func TestEachBottleneckLimitsAWorkload(t *testing.T) {
	o := suiteOptions(raft.Protocol)
	runs := suite{o}.runs()
	for resource, workload := range map[result.Resource]string{
		result.ResourceRate:       "group-commit",
		result.ResourceClients:    "disk",
		result.ResourceWindow:     "small-window",
		result.ResourcePipeline:   "stop-and-wait",
		result.ResourceLink:       "group-overload",
		result.ResourceDisk:       "no-batching",
		result.ResourceApply:      "busy-apply",
		result.ResourceCPU:        "busy-cpu",
		result.ResourceInterface:  "busy-interface",
		result.ResourceSharedCPUs: "shared-cpu",

		result.ResourceTCPCongestion: "packet-loss",
	} {
		run := lists.Find(runs, func(run suiteRun) bool { return run.workload == workload })
		file, err := bench.Run(t.Context(), run.config, o.Protocols, nil)
		if err != nil {
			t.Fatal(err)
		}
		if r := &file.Runs[0]; !limitedBy(resource)(&run.config, r) {
			t.Errorf("%s is limited by %+v, want %s", workload, r.Limit, resource)
		}
	}
}

// TestEachOptionIsOnAndOff checks that each protocol runs with two values of each of its options.
func TestEachOptionIsOnAndOff(t *testing.T) {
	options := map[*capability.Capability]func(*bench.Config) any{
		capability.PreVote:          func(c *bench.Config) any { return c.PreVote },
		capability.CheckQuorum:      func(c *bench.Config) any { return c.CheckQuorum },
		capability.FlexibleQuorums:  func(c *bench.Config) any { return c.Q1 },
		capability.OutOfOrderCommit: func(c *bench.Config) any { return c.OutOfOrder },
		capability.ManyProposers:    func(c *bench.Config) any { return c.Proposers },
		capability.Alpha:            func(c *bench.Config) any { return c.Alpha },
		capability.BatchWait:        func(c *bench.Config) any { return c.BatchWait },
		capability.Pipeline:         func(c *bench.Config) any { return c.Pipeline },
		capability.SleepingGroups:   func(c *bench.Config) any { return c.Sleep },
	}
	for _, p := range builtin.Protocols() {
		runs := suite{suiteOptions(p)}.runs()
		for option, valueIn := range options {
			seen := lists.Distinct(runs, func(run suiteRun) any { return valueIn(&run.config) })
			if capability.Simulated(&p).Has(option) && len(seen) < 2 {
				t.Errorf("%s has the value %v of an option in all workloads", p.Name, seen)
			}
		}
	}
}
