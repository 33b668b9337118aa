// Package measure turns the events of a run into metrics: latency histograms, a time series,
// election phases, unavailability and the cost per commit. It is independent of any protocol and
// never reads a clock; callers pass times as values.
//
//	Histogram     records the latencies of one worker; histograms are merged, never averaged
//	Series        holds acknowledgements and quantiles for each interval
//	Availability  finds the periods in which clients waited but nothing was acknowledged
//	ResponseLog   keeps single response times, for periods and windows that are known only after the run
//	ElectionLog   derives the phases of each election from events and faults
//	Costs         counts the messages, bytes and syncs of one replica
//	InFlight      averages the commands in flight over time, for checking Little's law
//	Metrics       lists the name, unit and definition of every metric
//
// # Time
//
// Series and Availability take times relative to the start of the measured period. Warm-up times
// are negative and are not recorded. An ElectionLog takes times since the start of the cluster,
// as replicas report them, together with the start of the measured period.
//
// # Workers
//
// Each worker has its own Histogram, SeriesWorker and Availability, which only its goroutine may
// use. They do not allocate in steady state, except for a few large blocks in a run with faults,
// operations or phases. They are merged after the workers stop. Only the SeriesWorkers synchronise during a
// run, by taking a lock once per interval.
//
// No value is dropped silently. Values that are out of range or over a limit are counted, and
// callers can read those counts.
package measure
