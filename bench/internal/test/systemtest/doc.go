// Package systemtest contains only tests. They run whole benchmarks through the exported API of package bench,
// with the built-in protocols, and check the results against closed forms and bounds.
//
// The randomized tests among them have a loose and a tight bound, which docs/contributing/bounds.md lists.
package systemtest
