package replica

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// releasedLogs names the logs in testdata/released, which have the formats of release c01d43a2. Each
// holds a snapshot of releasedState with the metadata "meta".
var releasedLogs = map[string]*Options{
	"image":          {Sessions: 3, Keys: 2},
	"image-partial":  unordered(2, false),
	"stream":         {Sessions: 3, Keys: 2, KeyValue: true, ValueSize: 4},
	"stream-partial": unordered(2, true),
}

func releasedState(t *testing.T, o *Options) *State {
	commands := []command.Command{{Key: 1}, {Key: 1}, {Session: 2, Seq: 5, Key: 1}, {Session: 1, Key: 2}}
	if o.Protocol.PartialOrder != nil {
		commands = append(commands, command.Command{Seq: 100, Key: 2})
	}
	if o.KeyValue {
		commands = append(commands, command.Command{Key: 1, Op: command.Get})
	}
	s := o.NewState()
	execute(t, s, instances(commands...)...)
	return s
}

// restoredCore records the snapshot from which it was restored.
type restoredCore struct{ still }

func (c *restoredCore) Restore(index uint64, meta []byte) error {
	c.Installed(0, index, meta)
	return nil
}

func TestRecoveryFromReleasedSnapshots(t *testing.T) {
	for name, options := range releasedLogs {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "released", name))); err != nil {
				t.Fatal(err)
			}
			log, err := wal.Open(dir, wal.Options{Segment: 512})
			if err != nil {
				t.Fatal(err)
			}
			defer log.Close()
			o, core := *options, new(restoredCore)
			o.Protocol.New = func(smr.Config) (smr.Core, error) { return core, nil }
			h, _, err := NewHost(Devices{Log: wal.Single(log)}, o, Parts{}, new(Board), 1)
			if err != nil {
				t.Fatal(err)
			}
			want := releasedState(t, &o)
			if core.installed != want.Index || core.meta != "meta" || !bytes.Equal(h.Groups[0].State().AppendImage(nil), want.AppendImage(nil)) {
				t.Errorf("the core has snapshot %d with the metadata %q; the state is %+v, want %+v", core.installed, core.meta, h.Groups[0].State(), want)
			}
		})
	}
}
