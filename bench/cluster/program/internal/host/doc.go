// Package host provides what nodes need if consbench starts them on this machine: their processes, data directories,
// disks, logs and ports, and the proxy between them. Programs and described servers share it.
package host
