package flow

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// sharedPath is an interface of 10 MB/s with foreground traffic, followed by a path with jitter.
type sharedPath struct {
	load    float64 // the foreground's share of the interface
	share   int     // guaranteed background bytes for each foreground message of 1000 bytes
	jitter  smr.Time
	reroute smr.Time // is added to the round trip of 2 ms after one second
	silent  bool     // probes get no reply
	stall   smr.Time // the sender does not run for this long in every 10 ms
}

// run returns the background's share of the interface, and the share of the foreground messages that
// waited for more than one round trip. Both are for the last two of four seconds.
func (p sharedPath) run() (used, delayed float64) {
	const ms, perByte = smr.Time(time.Millisecond), 100
	type probe struct{ sent, due smr.Time }
	rng := rand.New(rand.NewPCG(1, 2))
	b := NewBackground(&smr.Config{Heartbeat: 50 * ms, ElectionMax: 300 * ms}, 0)
	var free smr.Time
	var probes []probe
	messages := 0.
	for now := smr.Time(0); now < 4000*ms; now += ms / 50 {
		if now%(10*ms) < p.stall {
			continue
		}
		free = max(free, now)
		counts := float64(now / (2000 * ms))
		for len(probes) > 0 && probes[0].due <= now {
			b.Echo(now, probes[0].sent)
			probes = probes[1:]
		}
		if rng.Float64() < p.load/5 {
			if messages += counts; free-now > 2*ms {
				delayed += counts
			}
			free += 1000 * perByte
			b.Foreground(now, 1000, p.share)
		}
		for b.Open(now) {
			free += smr.Time(b.Chunk()) * perByte
			used += counts * float64(b.Chunk())
			b.Send(now, b.Chunk())
		}
		if send, _ := b.Probe(now); send && !p.silent {
			probes = append(probes, probe{now, free + 2*ms + smr.Time(rng.Int64N(int64(p.jitter)+1)) + min(now/(1000*ms), 1)*p.reroute})
		}
		b.Due()
	}
	return used / 20e6, delayed / max(messages, 1)
}

func TestBackgroundFillsIdleTime(t *testing.T) {
	const ms = smr.Time(time.Millisecond)
	for name, c := range map[string]struct {
		sharedPath
		used, delayed float64 // the least and the most
	}{
		"alone":             {sharedPath{}, .8, 0},
		"half load":         {sharedPath{load: .5}, .35, .01},
		"jitter":            {sharedPath{load: .5, jitter: ms}, .35, .01},
		"a longer route":    {sharedPath{load: .5, reroute: 3 * ms}, .35, .01},
		"a busy machine":    {sharedPath{stall: 7 * ms}, .6, 0},
		"no replies":        {sharedPath{load: .1, silent: true}, .2, .01},
		"no idle time":      {sharedPath{load: 1, share: 300}, .25, 1},
		"a share that fits": {sharedPath{load: .5, share: 600}, .35, .01},
	} {
		if used, delayed := c.run(); used < c.used || delayed > c.delayed {
			t.Errorf("%s: background traffic uses %.2f of the interface (want at least %v) and delays %.3f of the messages (want at most %v)", name, used, c.used, delayed, c.delayed)
		}
	}
}
