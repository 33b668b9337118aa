// Package fault parses and plans fault schedules. It decides which fault is injected when, and
// into which replicas. It has no side effects; the cluster carries out the actions.
//
//	crash leader at 2s for 1s
//	crash leader every 3s for 500ms jitter 100ms
//	partition {1,2} | {3,4,5} at 1s for 2s; pause follower at 4s for 200ms
//	delay 40ms-60ms leader -> node 3 at 2s
//	add node 4 at 1s; transfer to node 4 at 3s; remove node 1 at 4s
//
// [Parse] parses a schedule, [Plan] numbers and places the replicas that it adds, and [Validate]
// checks it against a cluster and a run. [Expand] turns it into a list of actions sorted by time.
// When an action is due, [Action.Resolve] chooses the replicas that it affects. All random choices
// depend only on the seed, so every protocol in a comparison gets the same schedule.
//
// # Grammar
//
// The grammar uses the notation of the Go specification. Words are separated by spaces and are
// not case-sensitive. Time units are written as in Go. Clauses can come in any order, but each
// at most once.
//
//	Schedule  = Fault { ";" [ Fault ] } .
//	Fault     = ( Action | Operation ) { Clause } .
//	Action    = ( "crash" | "power-loss" | "pause" | "isolate" ) Target
//	          | "partition" Target { "|" Target }
//	          | "cut" Link
//	          | "delay" ( Time | Time "-" Time ) ( Link | Target )
//	          | ( "loss" | "duplicate" | "reorder" ) Percent ( Link | Target )
//	          | "slow" Size "/s" ( Link | Target )
//	          | "disk" ( "stall" | "full" | "fail" | "corrupt" | "lose" ) Target
//	          | "disk" "slow" Time Target
//	          | "clock" "drift" [ "-" ] Percent Target
//	          | "clock" "jump" [ "-" ] Time Target
//	          | "cpu" "slow" Factor Target .
//	Operation = "transfer" "to" ( "node" Number | "follower" | "region" Name )
//	          | "prefer" ( "node" Number | "region" Name )
//	          | "add" ( "node" | "learner" ) Number [ "in" Name ]
//	          | "drain" ( "node" Number | "{" Number { "," Number } "}" | "leader" | "region" Name )
//	          | "promote" "node" Number
//	          | "remove" Member
//	          | "replace" Member [ "with" "node" Number ] [ "in" Name ]
//	          | "restart" ( Member | "any" | "witness" | ( "all" | "{" Number { "," Number } "}" ) "in" "turn" )
//	          | "run" Name "on" ( Member | "witness" ) .
//	Member    = "node" Number | "leader" | "follower" .
//	Link      = Target ( "->" | "<->" ) Target .
//	Target    = "leader" | "follower" | "any" | "all" | "witness"
//	          | ( "minority" | "majority" ) [ ( "with" | "without" ) "leader" ]
//	          | "node" Number | "{" Number { "," Number } "}" | Regions .
//	Regions   = "region" ( Name | "{" Name { "," Name } "}" ) .
//	Clause    = "at" Time | "every" Time | "for" Time | "until" "healed" | "jitter" Time | "force" .
//	Time      = a Go duration with a unit, such as 2s, 150ms or 1m30s .
//	Percent   = a number and "%", such as 0.5% .
//	Factor    = a number and "x", such as 4x .
//	Size      = a number and B, KB, MB, GB, KiB, MiB or GiB, or a unit of bits such as Mbit .
//
// # Actions
//
//   - crash: The replica stops and loses everything that its log has not made durable. When the
//     fault ends, it restarts from its log.
//   - pause: The replica stops processing events, but its clock keeps running. Inbound messages
//     are queued, and dropped once the queue is full.
//   - isolate: The links between the replica and all others are cut, including those to other targets.
//   - partition: The links between different groups are cut. A single group is separated from
//     all other replicas. With several groups, a replica that is in none of them keeps its links.
//   - cut: The link is cut in one direction (->) or in both (<->).
//   - delay, loss, duplicate, reorder, slow: The effect is added to the normal behaviour of the
//     link. slow limits the bandwidth and drops messages that would wait for more than 5 s. A
//     target in place of a link means all links to and from that target.
//   - disk stall: No write of the replica completes.
//   - disk slow: Each sync takes longer by the given time.
//   - disk full, disk fail: Writes fail for lack of space, or syncs fail. The replica stops at
//     the first failure, so that it never promises something that it might forget. When the fault
//     ends, it restarts from its log.
//   - disk corrupt: One bit of the log is flipped. The replica detects this at its next restart
//     and then stays down. This needs a log on disk, because logs in memory have no checksums. At
//     most one bit per log segment is flipped, because two could look like a torn write.
//   - disk lose: The replica crashes and loses its whole log. When the fault ends, it restarts
//     empty and catches up. It is not counted in any quorum for the rest of the run, because
//     other replicas may still rely on promises that it has forgotten.
//   - clock drift: The replica's clock runs faster, or slower if the percentage is negative.
//   - clock jump: The clock is set forward or back once. A clock that is set back stops until it
//     has reached its previous reading, or until the measured period ends.
//   - cpu slow: All work of the replica takes longer by the given factor. This needs a cost
//     model; see package cost.
//
// # Operations
//
// An operation is a planned change. It takes as long as the cluster needs and is never undone, so it
// has no "until healed", and only a restart has "for". A membership change cannot repeat. With "force", which only
// operations take, it is carried out even if it depends on unresponsive replicas.
//
//   - transfer: The leader hands over to another voter.
//   - prefer: Each occurrence is a check. If a replica outside the target leads, it hands over to a voter of the
//     target that is running and up to date. A schedule can prefer only one target, and cannot force it.
//   - add node: The replica joins as a learner, catches up and becomes a voter.
//   - add learner: The replica joins and receives the log, but has no vote until it is promoted.
//   - promote: The learner catches up and becomes a voter.
//   - remove: The voter or learner leaves the cluster. It keeps running and can be added again.
//   - replace: A new replica joins as a learner and catches up. One change then makes it a voter and
//     removes the target, which may be down. The replacement of a learner stays a learner.
//   - restart: The replica shuts down in good order, stays down for the time of "for", starts again and catches
//     up. With "in turn", the members among the targets restart one at a time, and the leader last.
//   - run: A command from the description of the servers runs with the placeholders of the target. It waits neither
//     for a leader nor for other operations.
//
// New replicas are numbered after the initial ones, without gaps. They run from the start, so any
// fault can name them.
//
// # Targets
//
// Targets are chosen when the action starts. follower, any, minority and majority are chosen at
// random among the live voters. A minority is the largest set of voters that leaves a majority
// outside it. all, node numbers and regions select replicas whether or not they are live or members.
// witness is a random live node without data, which follower never chooses.
//
// A region in an isolate, a partition or a cut includes its clients, and needs no replica. It is separated as a whole,
// together with the other regions of the same target. Opposite a region, all means the replicas and the clients outside
// it. No other fault affects the links of clients.
//
// A link connects every replica at one end with every other replica at the other end. An end
// that is chosen at random avoids the replicas at the other end if it can.
//
// # Timing
//
// Times are relative to the start of the measured period. A fault with only "at" is injected
// once. With "at A every E", it is injected at the times A, A+E, A+2E and so on until the period
// ends. If "at" is omitted, it defaults to the value of "every".
//
// A fault lasts for the time given by "for". With "until healed", it lasts until a command that
// was sent after its start is acknowledged, but not beyond its own next occurrence. With neither
// clause, it lasts until the end of the measured period, when all faults are undone.
//
// "jitter" delays each occurrence, including its end, by a time drawn uniformly from [0, jitter].
// Occurrences of one fault must not overlap, so "every" needs "for" or "until healed", and the
// duration plus the jitter must be less than the interval. Different faults may overlap.
package fault
