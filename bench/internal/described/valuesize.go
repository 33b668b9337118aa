package described

import (
	"context"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/workload"
)

// sizeFailures is how often a request with the largest value must fail, each time followed by a small write that succeeds,
// before the size is blamed. Some servers give no reason, and only close the connection.
const sizeFailures = 3

// tryLargestValue returns a failure if the servers reject the largest value of the run, which the clients would otherwise
// send again and again. It leaves any other trouble, such as a slow link, to the run.
func (t *trial) tryLargestValue(ctx context.Context, p Patience) error {
	if p.LargestValue <= len(firstValue) {
		return nil
	}
	value := firstValue + strings.Repeat("x", p.LargestValue-len(firstValue))
	for failures := 1; ; failures++ {
		limited, cancel := p.limit(ctx, p.Request)
		rejected := t.sendLargest(limited, value)
		blamesSize := rejected != nil && limited.Err() == nil && t.write(limited) == nil
		cancel()
		if !blamesSize {
			return nil
		}
		if failures == sizeFailures {
			f := t.leader.failure(rejected, "")
			f.What = fmt.Sprintf("accepts a small value, but not one of %v; lower --size, or raise the server's limit",
				workload.Size(p.LargestValue))
			f.Request = rejected.request.describe(Operands{Key: rejected.operands.Key, Value: "VALUE", Expected: "VALUE"})
			f.Passing, f.Final = false, true
			return f
		}
	}
}

// sendLargest writes a value to a new key. It returns the answer if that fails, and otherwise nil.
func (t *trial) sendLargest(ctx context.Context, value string) (rejected *Answer) {
	t.writes++
	o := Operands{Key: trialOperands(t.writes).Key, Value: value}
	if a := t.leader.Do(ctx, command.Write, o); a.Outcome != Done {
		return &a
	}
	return nil
}
