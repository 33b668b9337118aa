package crosscheck

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	wire "github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/raft"
)

// protocols are the real protocols, and two that provoke the other verdicts.
var protocols = append(builtin.Protocols(),
	damagedRaft("forgetful", func(rd *smr.Ready) {
		for i := range rd.Committed {
			rd.Committed[i].Data = nil
		}
	}),
	damagedRaft("stuck", func(rd *smr.Ready) { rd.Committed = rd.Committed[:0] }),
)

// damagedRaft returns Raft, except that damage changes every output of replica 1.
func damagedRaft(name string, damage func(*smr.Ready)) smr.Protocol {
	p := watch.Outline(raft.Protocol, func(e *watch.Event) {
		if e.Kind == watch.Output && e.Node == 1 {
			damage(e.Ready)
		}
	})
	p.Name = name
	return p
}

// never is the time of an event that did not happen.
const never = int64(1) << 62

// command is what happened to one command. All times in a recording are in nanoseconds since the
// start of the measured period, so those of the warm-up are negative.
type command struct {
	worker    int
	group     int
	session   int
	id        uint64 // 0 until a client takes it
	size      int    // of its payload, unless it is a Get
	warmUp    bool
	get       bool
	blocked   bool // it had to wait for a free client
	due       int64
	assigned  int64 // when a client took it
	sent      int64 // the first attempt
	lastSent  int64
	answered  int64
	abandoned int64
	attempts  int
	to        smr.NodeID // the replica of the last attempt
	by        smr.NodeID // the replica that acknowledged it
	precedes  uint64     // a term that this replica announced in the same instant, but after the acknowledgement
	rejected  bool       // the last attempt was rejected
	lost      bool       // the replica reported that it does not know the outcome of the last attempt
	// After that report, the same replica rejected another command of the same worker.
	lostThenRejection bool
	answerNumber      int // orders the acknowledgements of the same instant
}

// step is a step of an election on one replica, or the crash of a replica.
type step struct {
	at    int64
	node  smr.NodeID
	crash bool
	kind  smr.EventType // unless it is a crash
	term  uint64
}

func (s step) is(kind smr.EventType) bool { return !s.crash && s.kind == kind }

// fault is an injected fault.
type fault struct {
	span        // equal ends for a one-time event; a fault that never heals ends with the period
	index   int // in the result
	number  int // in recording.faults
	action  string
	targets []smr.NodeID           // the replicas that it names, except the majority of a partition
	nodes   []smr.NodeID           // the replicas that it affects, unless it affects links
	links   map[[2]smr.NodeID]bool // the links that it affects in either direction

	unreachable map[string][]smr.NodeID // by the region of clients: the replicas that it cuts them off from
}

// recording holds the raw events of a run and the result that consbench computed from them.
type recording struct {
	cfg           config.Config
	run           *result.Run
	period        int64 // the length of the measured period
	end           int64 // when the clients stopped waiting for responses
	commands      []command
	backlog       []span           // see [recording.only]: when commands of the other kind waited for a free client
	announcements map[uint64]int64 // by term: when a client first heard that its leader was serving
	steps         []step           // in order of time
	faults        []fault          // those that were injected, in order of their start

	// allReplicas is set if this recording has only the clients of one replica, and is the one with the others too.
	allReplicas *recording

	judged         []verdict          // see [recording.verdicts]
	gapsByAudience map[audience][]gap // see [recording.gapsOf]

	log     proposalLog // with times since the cluster started
	work    workLog     // likewise
	traffic trafficLog  // likewise
	start   int64       // of the measured period, as such a time

	hasReads, hasWrites bool // of a key-value workload
	bypass              bool // its reads bypass the log
}

// configure turns flags into a configuration in the same way as the command line.
func configure(flags []string) (config.Config, error) {
	in, _ := pinnedInput(flags)
	return in.Config(protocols)
}

// pinnedInput returns the input for flags, and the further flags that it has. The reference models the loss of whole
// messages, and a case states all of its other conditions.
func pinnedInput(flags []string) (*config.Input, []config.Flag) {
	in := config.NewInput(config.RunSettings)
	for i := 0; i < len(flags); i += 2 {
		in.AssignFlag(flags[i], flags[i+1])
	}
	return in, in.PinAll()
}

// record simulates a run. It returns an error if the run failed before it had a result.
func record(cfg config.Config) (*recording, error) {
	r := &recording{cfg: cfg, period: int64(cfg.Duration), end: int64(cfg.Duration + cfg.Drain)}
	r.hasReads, r.hasWrites, r.bypass = cfg.Operations().HasReads(), cfg.Operations().HasWrites(), cfg.ReadMode.OutsideLog()
	var events []client.Event
	var start smr.Time
	warmUp := 0 // the number of events before the measured period
	r.log.open = map[proposalID]*proposal{}
	r.log.payloads = map[uint64]payload{}
	r.work = workLog{map[[2]smr.NodeID]*flow{}, map[[2]int][]iteration{}}
	r.traffic = newTrafficLog(cfg.Protocols[0])
	cfg.Watch = func(e *watch.Event) {
		r.traffic.observe(e)
		r.log.observe(e)
		if cfg.Cost != "" || cfg.Bandwidth > 0 {
			r.work.observe(e)
		}
		switch e.Kind {
		case watch.Measured:
			start, warmUp = e.At, len(events)
		case watch.Crashed:
			r.steps = append(r.steps, step{at: int64(e.At), node: e.Node, crash: true})
		case watch.Output:
			for _, s := range e.Ready.Events {
				r.steps = append(r.steps, step{at: int64(e.At), node: e.Node, kind: s.Type, term: s.Term})
			}
		}
	}
	if cfg.Groups > 1 {
		cfg.Watch = nil // It can show only a single group.
	}
	trace := func(e client.Event) { events = append(events, e) }
	file, err := bench.Options{Trace: trace}.Run(context.Background(), cfg, protocols, nil)
	if err != nil {
		return nil, err
	}
	if cfg.Watch == nil {
		warmUp = slices.IndexFunc(events, func(e client.Event) bool { return e.Kind == client.Began })
		start = events[warmUp].At
	}
	r.run, r.start = &file.Runs[0], int64(start)
	for i := range r.steps {
		r.steps[i].at -= int64(start)
	}
	for i, f := range r.run.Faults {
		if f.Skipped == "" {
			r.faults = append(r.faults, r.readFault(i))
		}
	}
	r.follow(events, warmUp, int64(start))
	return r, nil
}

// follow builds the history of each command from the events.
func (r *recording) follow(events []client.Event, warmUp int, start int64) {
	type id struct {
		session uint32
		seq     uint64
		get     bool
	}
	open := map[id]int{}         // indexes in r.commands
	queued := map[int][]int64{}  // by worker: the arrivals of the measured period that have no client
	unserved := map[int][]bool{} // by worker: whether each arrival that never had a client is a Get
	r.announcements = map[uint64]int64{}
	add := func(worker int, due int64, warmUp, get bool) {
		r.commands = append(r.commands, command{worker: worker, warmUp: warmUp, get: get, due: due, assigned: never, sent: never, answered: never, abandoned: never})
	}
	sizes := client.Options{Size: r.cfg.Size, Sizes: r.cfg.SizeMix(), Seed: r.cfg.Seed}
	for n, e := range events {
		at, key := int64(e.At)-start, id{e.Session, e.Seq, e.Get}
		i, isOpen := open[key]
		switch {
		case e.Kind == client.Arrived && n >= warmUp:
			queued[e.Worker] = append(queued[e.Worker], at)
		case e.Kind == client.Assigned:
			if r.cfg.Rate > 0 && n >= warmUp { // the oldest arrival decides when the command was due
				at, queued[e.Worker] = queued[e.Worker][0], queued[e.Worker][1:]
			}
			open[key] = len(r.commands)
			add(e.Worker, at, n < warmUp, e.Get)
			c := &r.commands[len(r.commands)-1]
			c.group, c.session = e.Group, int(e.Session)
			c.id = wire.ID(e.Session, e.Seq)
			c.size = sizes.SizeOf(c.id)
			c.assigned = int64(e.Assigned) - start
			c.blocked = r.cfg.Rate > 0 && c.assigned > c.due
		case e.Kind == client.Unserved:
			unserved[e.Worker] = append(unserved[e.Worker], e.Get)
		case e.Kind == client.Announced:
			if _, known := r.announcements[e.Term]; !known {
				r.announcements[e.Term] = at
			}
			earliest := at
			if r.cfg.Cost != "" {
				earliest -= 1000 // A modelled interface needs up to a microsecond for the announcement itself.
			}
			for i := range r.commands {
				c := &r.commands[i]
				isSameInstant := earliest <= c.answered && c.answered <= at
				if isSameInstant && c.by == e.Replica && c.worker == e.Worker {
					c.precedes = e.Term
				}
			}
		case e.Kind == client.Refused && isOpen && r.commands[i].to == e.Replica:
			r.commands[i].rejected = true
		case e.Kind == client.Sent:
			c := &r.commands[i]
			c.sent, c.lastSent, c.to = min(c.sent, at), at, e.Replica
			c.rejected, c.lost, c.lostThenRejection = false, false, false
			c.attempts++
		case e.Kind == client.Answered && isOpen:
			r.commands[i].answered, r.commands[i].by = at, e.Replica
			r.commands[i].answerNumber = n
			delete(open, key)
		case e.Kind == client.Abandoned && isOpen:
			r.commands[i].abandoned = at
			delete(open, key)
		case e.Kind == client.Rejected || e.Kind == client.Lost:
			for _, i := range open {
				switch c := &r.commands[i]; {
				case c.worker != e.Worker || c.group != e.Group || c.to != e.Replica || !r.logged(*c):
				case c.lost:
					c.lostThenRejection = c.lostThenRejection || e.Kind == client.Rejected
				case !c.rejected:
					c.rejected, c.lost = e.Kind == client.Rejected, e.Kind == client.Lost
				}
			}
		}
	}
	for worker, times := range queued {
		if last := times[len(times)-1]; last < r.period {
			panic(fmt.Sprintf("the arrivals of worker %d were drawn only until %v", worker, ns(last)))
		}
		for i, at := range times {
			if at < r.period {
				add(worker, at, false, r.hasReads && unserved[worker][i])
				r.commands[len(r.commands)-1].blocked = true
			}
		}
	}
}

var nodeName = regexp.MustCompile(`\d+`)

// readFault finds the replicas and links of a fault from its description in the result, such as
// "{n1 n2} | n3" or "n1 -> n2".
func (r *recording) readFault(index int) fault {
	record := r.run.Faults[index]
	f := fault{span: span{record.At, min(orNever(record.Until), r.period)}, index: index, number: len(r.faults), action: record.Action, links: map[[2]smr.NodeID]bool{}}
	if record.Action == "loss" && record.Amount == "100%" {
		f.action = "cut"
	}
	if strings.Contains(record.Role, "region ") {
		r.readRegionCut(&f, record.Role)
		return f
	}
	var groups [][]smr.NodeID
	for _, text := range strings.FieldsFunc(record.Target, func(c rune) bool { return c == '|' || c == '>' }) {
		var group []smr.NodeID
		for _, name := range nodeName.FindAllString(text, -1) {
			n, _ := strconv.Atoi(name)
			group = append(group, smr.NodeID(n))
		}
		groups = append(groups, group)
		if f.action != "partition" || 2*len(group) <= r.cfg.Nodes {
			f.targets = append(f.targets, group...)
		}
	}
	if !slices.Contains([]string{"isolate", "partition", "cut", "delay", "loss", "duplicate", "reorder", "slow"}, f.action) {
		f.nodes = groups[0]
		return f
	}
	if len(groups) == 1 { // all links from and to the replicas
		groups = append(groups, r.members())
	}
	for _, a := range groups[0] {
		for _, b := range groups[1] {
			if a != b {
				f.links[[2]smr.NodeID{a, b}], f.links[[2]smr.NodeID{b, a}] = true, true
			}
		}
	}
	return f
}

// readRegionCut finds the links of a fault between two sets of regions from its targets, such as "region {a,b} -> all".
// The drawn topologies have one replica in each region.
func (r *recording) readRegionCut(f *fault, targets string) {
	homes := r.cfg.NodeRegions()
	near, far, _ := strings.Cut(strings.Replace(targets, " -> ", " | ", 1), " | ")
	regions := func(target, other string) []string {
		isRest := !strings.HasPrefix(target, "region ")
		return slices.DeleteFunc(slices.Clone(homes), func(name string) bool {
			return isRest && strings.Contains(other, name) || !isRest && !strings.Contains(target, name)
		})
	}
	node := func(region string) smr.NodeID { return smr.NodeID(slices.Index(homes, region) + 1) }
	f.unreachable = map[string][]smr.NodeID{}
	for _, a := range regions(near, far) {
		for _, b := range regions(far, near) {
			f.links[[2]smr.NodeID{node(a), node(b)}], f.links[[2]smr.NodeID{node(b), node(a)}] = true, true
			f.unreachable[a], f.unreachable[b] = append(f.unreachable[a], node(b)), append(f.unreachable[b], node(a))
		}
	}
	for _, region := range slices.Concat(regions(near, far), regions(far, near)) {
		isInMinority := 2*r.reachedBy(node(region), []fault{*f}) <= r.cfg.Nodes
		if f.action == "cut" || isInMinority {
			f.targets = append(f.targets, node(region))
		}
	}
}

func (r *recording) members() (all []smr.NodeID) {
	for i := range r.cfg.Nodes {
		all = append(all, smr.NodeID(i+1))
	}
	return all
}

func orNever(t *int64) int64 {
	if t == nil {
		return never
	}
	return *t
}
