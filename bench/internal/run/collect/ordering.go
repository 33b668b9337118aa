package collect

import "fmt"

// maxOrderWait is the share that in-order delivery may add to the delay of messages without a warning.
const maxOrderWait = 0.1

// ordering warns if messages took noticeably longer than the configured delay because they had to
// wait for earlier messages on their link. The waiting that the default jitter causes is part of the default links.
func (r *Run) ordering() []string {
	delay := float64(r.After.Totals.LinkDelay - r.Before.Totals.LinkDelay)
	wait := float64(r.After.Totals.OrderWait - r.Before.Totals.OrderWait)
	allowed := max(maxOrderWait, r.Config.DefaultJitterShare())
	if delay == 0 || wait <= allowed*delay {
		return nil
	}
	return []string{fmt.Sprintf("messages took %.0f%% longer than their delay on average, because links deliver in order: "+
		"when the delay varies (--jitter or a delay fault), a message waits for slower ones that were sent before it", 100*wait/delay)}
}
