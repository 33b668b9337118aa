//go:build !js

package cmd

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/wal"
)

func (p program) walCommand() command {
	var protocol string
	return command{
		use: "wal", short: "inspect a replica's write-ahead log on disk",
		commands: []command{{
			use: "dump DIR [flags]", short: "list the records of a log",
			about: walDumpAbout, examples: walDumpExamples, ending: walDumpEnding,
			settings: config.Settings{{
				Name: "protocol", Short: "p", FlagOnly: true,
				Help: "decode the records with this protocol",
				Kind: "name", Example: "raft",
				Var: &protocol,
			}},
			completeArgs: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
				return nil, cobra.ShellCompDirectiveFilterDirs
			},
			run: func(in *invocation) error { return in.dump(protocol) },
		}},
	}
}

const walDumpAbout = `List the segments, records and snapshots in a replica's log directory. Each
record is shown with its offset, length and checksum status. TORN TAIL marks an
incomplete write that recovery discards. BAD marks an unreadable part of a
segment, and ROT marks a snapshot file that cannot be read. In a log that
several groups share, each record is shown with its group.

The command does not modify the log, so you can use it during a run.`

const walDumpExamples = `  consbench run --network inproc --storage disk --dir /var/tmp --keep
  consbench wal dump -p raft /var/tmp/consbench-raft-seed42-*/n1`

const walDumpEnding = `
Exit status: 0 if the log can be recovered, 1 if it is corrupt or unreadable,
2 for a usage error or if DIR is not a log directory.
`

// dump lists the records of a log, and decodes them if a protocol is named.
func (in *invocation) dump(protocol string) error {
	var describe func([]byte) string
	if protocol != "" {
		p, err := in.protocol(protocol)
		if err != nil {
			return err
		}
		describe = p.DescribeRecord
	}
	if len(in.args) != 1 {
		return errors.New("wal dump: expected exactly one log directory, for example: consbench wal dump DIR/n1")
	}
	if err := wal.Check(in.args[0]); err != nil {
		return fmt.Errorf("wal dump: %w", err)
	}
	w := bufio.NewWriter(in.stdout)
	return cmp.Or(failed(wal.Dump(w, in.args[0], describe)), wrote(w.Flush()))
}
