// Package flow implements flow control and selective retransmission. The built-in protocols
// and the snapshot transfer share it, so that differences in their results under overload or
// message loss come from the protocols and not from their flow control. It affects only when
// and how often data is sent, never whether an entry may be accepted or committed.
//
// A sender keeps one [Link] for each peer. It numbers its messages with [Link.Send]. Every
// reply echoes the highest number that the peer has received, which the sender passes to
// [Link.Acked].
//
// # Bytes in flight
//
// A link is not limited until there is evidence of a queue, so flow control has no effect on
// a network with spare capacity. The evidence is a round-trip time that keeps rising. A
// single jump does not count, because a pause or a change of route also causes one. Message
// loss does not count either. A peer that delays its echoes until its log is durable must report
// that delay ([Link.AckedAfter]), as a QUIC receiver does (RFC 9002), because it varies by a whole sync.
// Jitter grows with the length of a route, so the rise must also exceed half of the shortest round trip.
//
// While there is a queue, the link is busy and the acknowledgements arrive at its capacity.
// The window is then set to that delivery rate multiplied by the sum of the round-trip time
// without queueing and the target delay, which is two heartbeat intervals. When the queue is
// gone, the window doubles in every round trip that uses it. smr.Config.Inflight is the upper
// bound. If fewer bytes in flight do not shorten the round trip, the delay belongs to the route
// after all, and the queue counts as gone. A link that is almost idle keeps its window, because its
// delivery rate says nothing about its capacity.
//
// A leader may commit Inflight bytes in each round trip to its nearest follower. A more distant follower
// with the same window would fall behind without limit, however much of the log the leader kept.
// [Link.AllowForDistance] therefore raises the upper bound of its window with its round-trip time.
//
// # Links over TCP
//
// A socket accepts megabytes that a lossy connection needs many seconds to deliver, and heartbeats and votes
// wait behind them. With smr.Config.OverTCP, the window therefore starts small and grows
// with what has been delivered. A jump in the round-trip time then also counts as a queue, because TCP
// holds back everything behind a lost packet. A slower route is still recognized when a smaller window
// does not shorten the round trip.
//
// # Message size
//
// A follower restarts its election timer only when a whole message has arrived. [Link.Chunk]
// therefore limits a message to the bytes that the link carries in half a heartbeat interval.
// An entry is never split, so a core also passes the limit to its replica (see [Admission]
// and smr.Pacer).
//
// # Retransmission
//
// No timer triggers a retransmission, because a timer cannot distinguish a lost message from
// a queued one. Instead, each reply lists the gaps in the peer's log ([Range]). A gap is resent
// unless a message that fills it was sent after the message that the reply echoes, as in RACK
// (RFC 8985). Heartbeats are exempt from the window, and their replies reveal a loss at the end
// of the log. Retransmissions count against the same window as new data, and they back off
// exponentially if the same gap is reported again and again.
//
// # Requests in flight
//
// With smr.Config.Pipeline, a leader also counts its append requests to each follower ([Pipeline]). A real library
// puts all waiting entries into its next request. Messages here are small, so the messages that leave together count
// as one request, up to [FullRequest] bytes. An echo does not end a request, because the reply to a heartbeat can
// overtake the follower's sync. Heartbeats and retransmissions are exempt, so the next heartbeat reveals a lost
// request or replaces a lost reply.
//
// # Links that groups share
//
// The followers of one group hear nothing while the messages of other groups occupy the link, and even
// the smallest windows of many groups add up to a long queue. A node with several groups therefore also
// keeps one [Path] for each peer, from which it derives the budget that [Link.Share] obeys.
//
// A path computes from the bytes sent when the link will be idle. The peer reports when numbered frames
// arrived. Their one-way delay above the lowest one is the queue, so neither the offset between the
// clocks nor the traffic in the other direction matters. Each report corrects the prediction. The
// estimate of the capacity grows with what the link has delivered, and falls to the delivery rate only
// while the queue exceeds the target. A delay that outlasts a pause of the senders counts as part of
// the route, except for the time that the acknowledgements and heartbeats of that pause take. A delay that
// leaves the senders no room from one pause to the next counts in full. On a link that is known to have no bandwidth
// limit, the estimate is unlimited whenever there is no queue.
//
// # Background traffic
//
// The links of a replica share one network interface. A window that tolerates a queue of two
// heartbeat intervals on the link to a new replica would add that delay to every commit.
// [Background] therefore sends such traffic only while the interface is otherwise idle, in messages
// that take an eighth of a round trip.
//
// It needs no help from the operating system. It estimates the capacity of the interface, and
// computes from all bytes sent when the interface would be idle at that rate. If the estimate is too
// high, a queue builds up, which probes along the path of the foreground traffic reveal. The estimate
// grows while the probes show no queue. When they show one, it falls by a few percent, and background
// traffic pauses until the round-trip time without it has been measured again. A slower route is thus
// not mistaken for a queue. Neither is a busy machine, because a delay counts only if it exceeds the
// recent lateness of the sender's own timer.
//
// The sender can guarantee background traffic a share in proportion to the foreground traffic. The
// estimate never falls below the sum of both, so a transfer ends even if there is no idle time.
package flow
