package config

import (
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// FullMessage is the size in bytes up to which messages are filled. Links deliver in order, so a
// message in flight delays the next heartbeat. At 1 MB/s a message of this size takes 66 ms, less
// than half of the minimum election timeout of 150 ms.
const FullMessage = 64 << 10

// maxWindow is the highest value of [Config.Window], in bytes.
const maxWindow = 1 << 30

// MaxMessage returns the maximum message size in bytes, which always fits one command.
func (c *Config) MaxMessage() int {
	size := max(FullMessage, command.Size(c.Size)) + smr.Overhead
	if c.Groups > 1 {
		size += command.BundleHeader
	}
	return size
}

func (c *Config) validateWindow(v *validation) {
	if c.Size > maxPayload || c.Window >= c.MaxMessage() && c.Window <= maxWindow {
		return // an invalid size is reported separately
	}
	const kib = 1 << 10
	*v = append(*v, &FieldError{
		Flag: "window",
		Msg: fmt.Sprintf("%v is out of range: use %dKiB to %v, because the window must hold at least one full message",
			workload.Size(c.Window), (c.MaxMessage()+kib-1)/kib, workload.Size(maxWindow)),
		After: []string{"size"}, outOfRange: c.Window < 0 || c.Window > maxWindow, // Older releases allowed smaller ones.
	})
}
