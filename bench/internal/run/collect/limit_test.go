package collect

import (
	"reflect"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// inPercent returns the shares of consbench, the servers and other programs, or nil.
func inPercent(u *result.CPUUsers) []int {
	if u == nil {
		return nil
	}
	return []int{int(100*u.Own + 0.5), int(100*u.Servers + 0.5), int(100*u.Others + 0.5)}
}

// TestLimitOfLiveClosedLoop checks that the clients are blamed only if the measurements rule out everything else.
func TestLimitOfLiveClosedLoop(t *testing.T) {
	const second = smr.Time(time.Second)
	waitsFor := func(reason measure.CounterID, packets string, loops ...cluster.Loop) func(*Run) {
		return func(r *Run) {
			r.Config.Packets, r.Outcome.Loops = packets, loops
			r.Outcome.Recorded = r.Outcome.Hosts[0].Recorded
			r.Outcome.Recorded.Counters[measure.TCPSegments] = 1000
			r.Outcome.Recorded.Counters[reason] = uint64(second)
		}
	}
	serversOnFullMachine := func(cpu smr.Time) func(*Run) {
		return func(r *Run) {
			r.Config.Start, r.Outcome.Hosts, r.Hidden = "etcd:3", nil, result.AllAspects()
			r.Load.Busy = 2 * time.Second
			r.Before.Servers, r.NodesAtEnd = new(cluster.NodeUsage), &cluster.NodeUsage{CPU: cpu}
		}
	}
	users := map[string][]int{
		"other programs": {10, 0, 90}, "busy servers": {10, 85, 5}, "idle servers": {10, 10, 80},
		"a client that outweighs the servers": {60, 40, 0},
	}
	for name, test := range map[string]struct {
		change func(*Run)
		want   result.Resource
	}{
		"idle resources":   {func(*Run) {}, result.ResourceClients},
		"a busy replica":   {func(r *Run) { r.Outcome.Loops = []cluster.Loop{{Busy: 0.97, Node: 2}} }, result.ResourceCPU},
		"busy clients":     {func(r *Run) { r.Outcome.Loops = []cluster.Loop{{Busy: 0.97, Clients: true}} }, result.ResourceGenerator},
		"a busy process":   {func(r *Run) { r.Outcome.Hosts[0].Recorded.Counters[measure.LoopBusy] = uint64(second) }, result.ResourceCPU},
		"a full machine":   {func(r *Run) { r.CPU = 2 * second }, result.ResourceSharedCPUs},
		"spinning timers":  {func(r *Run) { r.CPU, r.Config.Delay = 2*second, time.Millisecond }, result.ResourceClients},
		"other programs":   {func(r *Run) { r.Load.Busy = 2 * time.Second }, result.ResourceUnknown},
		"a hidden cluster": {func(r *Run) { r.Outcome.Hosts, r.Hidden = nil, result.AllAspects() }, result.ResourceUnknown},
		"a busy driver":    {func(r *Run) { r.Outcome.Hosts, r.Hidden, r.CPU = nil, result.AllAspects(), 2*second }, result.ResourceGenerator},

		"busy servers": {serversOnFullMachine(second * 17 / 10), result.ResourceSharedCPUs},
		"idle servers": {serversOnFullMachine(second / 5), result.ResourceUnknown},
		"a client that outweighs the servers": {func(r *Run) {
			serversOnFullMachine(second * 8 / 10)(r)
			r.CPU = second * 12 / 10
		}, result.ResourceGenerator},
		"a client that outweighs idle servers": {func(r *Run) {
			serversOnFullMachine(second / 10)(r)
			r.Load.Busy = time.Second / 2
		}, result.ResourceUnknown},
		"a busy packet device": {func(r *Run) {
			waitsFor(measure.TCPCongestion, "cubic")(r)
			r.Outcome.DeviceBusy = 0.85
		}, result.ResourceDevice},

		"congestion":       {waitsFor(measure.TCPCongestion, "cubic"), result.ResourceTCPCongestion},
		"a send buffer":    {waitsFor(measure.TCPSendBuffer, "cubic"), result.ResourceTCPSendBuffer},
		"a receive window": {waitsFor(measure.TCPReceiveWindow, "cubic"), result.ResourceTCPReceiveWindow},
		"a busy receiver":  {waitsFor(measure.TCPReceiveWindow, "cubic", cluster.Loop{Busy: 0.95, Node: 2}), result.ResourceCPU},
		"frequent congestion": {func(r *Run) {
			waitsFor(measure.TCPCongestion, "cubic")(r)
			r.Outcome.Recorded.Counters[measure.TCPCongestion] = uint64(second * 3 / 4)
		}, result.ResourceUnknown},
		"TCP on loopback": {waitsFor(measure.TCPCongestion, ""), result.ResourceClients},
	} {
		r := &Run{
			Config:   &config.Config{Network: config.NetworkTCP, Processes: true, Nodes: 3, Clients: 64, Inflight: 1},
			Protocol: new(smr.Protocol),
			Outcome:  &cluster.Outcome{Hosts: []cluster.Host{{Node: 1, Recorded: measure.NewSet(measure.NewLazyHistogram)}}},
			Wall:     time.Second, CPU: second / 5, Processors: machine.Processors{Allowed: 2},
		}
		test.change(r)
		run := &result.Run{Measured: int64(second), Throughput: 1000, Commands: result.Commands{Offered: 1000}}
		run.Hide(r.Hidden)
		run.TCP = r.tcpFigures(run)
		got := r.limit(run, nil)
		if got.Resource != test.want {
			t.Errorf("%s: got %+v, want %s", name, *got, test.want)
		}
		if want := users[name]; !reflect.DeepEqual(inPercent(got.Users), want) {
			t.Errorf("%s: the users of the CPUs are %v, want %v", name, inPercent(got.Users), want)
		}
	}
}
