// Package process starts the commands of a node with pipes as their streams, and keeps the end of their stderr.
package process
