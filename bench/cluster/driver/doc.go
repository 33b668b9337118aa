// Package driver schedules actors: replicas, client workers and other components that have a Turn
// method, which runs one event-loop iteration.
//
// [Simulated] runs them from the event queue of a simulator, deterministically. [Live] runs them in
// real time on event loops: goroutines that each serve one or more actors and park when there is no
// work. [Polling] is a live scheduler whose event loops also poll their actors' sockets, and which can
// move the leader to the loop of the clients. [Stepped] and [Inline] run actors on the caller's
// goroutine, in simulated and in real time, and return control as soon as a condition holds.
//
// Each loop of [Polling] reads its own sockets, and polls only while that usually finds work. After a failover, the
// new leader moves to the loop of the clients within 20 ms. Libraries with their own goroutines can use all CPUs.
package driver
