// Package machine reports the CPU capacity that this process may use, based on its CPU affinity and
// cgroup quota, and measures the load on those processors. It also reports and
// watches the limits on the memory of this process, and names the hardware.
package machine
