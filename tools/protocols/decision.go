package main

// The rows that the decision table has for each deployment.
const (
	bestLeader    = "mean, best leader"
	worstLeader   = "mean, worst leader"
	tailLatency   = "p99"
	oneKey        = "mean, all commands on one key"
	localClients  = "mean, all clients in the leader's region"
	leaderCrash   = "longest wait, the leader's replica crashes"
	followerCrash = "longest wait, another replica crashes"
)

// decision builds the first table of the page, and the advice that follows from it.
func decision(l *lab) *study {
	t := &table{heading: "situation", contenders: protocols, numbered: true}
	for _, d := range deployments {
		best, worst := d.leaders(l)
		usual := d.compare(l, best, usualTraffic)
		t.add(
			d.row(l, bestLeader, "response.mean", usual),
			d.row(l, worstLeader, "response.mean", d.compare(l, worst, usualTraffic)),
			d.row(l, tailLatency, "response.p99", usual),
			d.row(l, oneKey, "response.mean", d.compare(l, best, hotKey("100%"))),
			d.row(l, localClients, "response.mean", d.compare(l, best, usualTraffic.with("--client-regions", best))),
			d.row(l, leaderCrash, "response.max", d.compare(l, best, crashIn(best))),
			d.row(l, followerCrash, "response.max", d.compare(l, best, crashIn(worst))),
		)
	}
	for _, n := range []network{slowNetwork, fastNetwork} {
		t.add(n.throughput(l, 5).renamed(n.rowName()))
	}
	notes, err := adviceText(t, recommendations)
	l.fail("advice", err)
	return &study{tables: []*table{t}, notes: notes}
}
