// Package monotonic reads the most precise monotonic clock of the operating system. Use it instead of
// [time.Since] for every short duration that is reported, because on Windows the clock of package time advances
// only with the timer interrupt, every 0.5 to 15.6 ms.
package monotonic

import "time"

// fromTicks converts the reading of a counter to a duration. It converts whole seconds separately, because the
// product of ticks and nanoseconds would overflow after 15 minutes at 10 MHz.
func fromTicks(ticks, perSecond int64) time.Duration {
	seconds := time.Duration(ticks/perSecond) * time.Second
	return seconds + time.Duration(ticks%perSecond)*time.Second/time.Duration(perSecond)
}
