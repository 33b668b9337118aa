// Package workload defines what clients send and when: arrival processes, keys and payloads. It
// also parses the rates, sizes and durations that describe a workload.
//
// Everything in this package is deterministic for a given seed, and nothing reads a clock. An
// arrival process yields the times at which commands are intended to be sent, and the load
// generator compares them with the current time:
//
//	next := arrivals.Next()
//	for next <= now {
//		send(next) // latency counts from next, not from now
//		next = arrivals.Next()
//	}
//
// A load generator that falls behind sends late but skips nothing. This avoids coordinated
// omission: the time that a command waits to be sent is part of its response time.
//
// A closed loop needs no arrival process, because each client sends its next command when it
// receives a response. An open loop can be divided into steady, ramp, burst and pause phases;
// see [Pacer].
//
// A [Share] divides the arrivals among several workers, equally or by weight.
//
// A key-value workload is described by a [Mix], from which a [Chooser] draws operations and keys.
// [Conflicts] chooses the keys instead if the workload has a fixed conflict rate.
//
// [Sizes] gives each command its payload size if they differ.
//
// # Units
//
// [Rate], [Size], [Bandwidth], [Duration] and [Range] parse user input and format values so that
// they parse back unchanged. A number without a unit is rejected with an error that suggests
// one. These types implement the Value interface of github.com/spf13/pflag and convert to and
// from the plain types in a configuration:
//
//	flags.Var((*workload.Size)(&cfg.Window), "window", "bytes in flight")
//	flags.Var((*workload.Duration)(&cfg.Delay), "delay", "one-way message delay")
//	flags.Var(&workload.Range{&cfg.ElectionMin, &cfg.ElectionMax}, "election-timeout", "...")
package workload
