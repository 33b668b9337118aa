package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// measuringCommands lists the commands that measure a cluster. Each reads the file cluster.yaml.
var measuringCommands = []struct {
	line string
	use  config.Use
	// others are the settings that the rows allow, but that this command line must refuse or list.
	others string
}{
	{"run cluster.yaml", 0, "until-recovered"},
	{"compare cluster.yaml cluster.yaml --pairs 1", config.InCompare, "count until-recovered"},
	{"sweep cluster.yaml --over gogc=100", config.InSweep, ""},
	{"gate --save baselines cluster.yaml", config.InGate, "count until-recovered network processes keep maelstrom server allow-lost-writes"},
	{"advise cluster.yaml", config.InAdvise, ""},
	{"elections cluster.yaml", config.InElections, "rate"},
}

// testValues holds the values of the settings whose examples are defaults, or do not suit the test.
var testValues = map[string]string{
	"protocol": "multipaxos", "size": "300B", "clients": "7", "retain": "9MiB", "gogc": "300", "delay": "3ms",
	"jitter": "100us", "warmup": "2s", "timeout": "2s", "election-timeout": "200ms-400ms", "heartbeat": "20ms",
	"dir": ".", "q2": "4", "replica-regions": "us-east-1,eu-west-1,ap-northeast-1", "exec": "true", "repeat": "2",
	"cluster": "127.0.0.1:1,127.0.0.1:2,127.0.0.1:3", "load": "127.0.0.1:4", "endpoints": "127.0.0.1:5",
}

// companions holds the flags without which a run refuses a setting.
var companions = map[string]string{
	"replica-regions": "--topology wan5", "client-regions": "--topology wan5",
	"q1": "-p multipaxos -n 5", "q2": "-p multipaxos -n 5", "alpha": "-p multipaxos --fault 'add node 4 at 1s'",
	"proposers": "-p paxos", "out-of-order": "-p mencius", "fsync": "--storage disk", "cores": "--cost epyc",
	"arrival": "--rate 100/s", "key-distribution": "--read-ratio 50%",
	"max-clock-drift": "--read-mode lease --read-ratio 50%", "maelstrom": "--exec true",
	"upgrade-to": "--exec true --fault 'restart leader at 1s'",
	"processes":  "--network tcp", "listen": "--network tcp", "keep": "--network tcp --storage disk",
	"cluster": "--insecure", "rate-from": "-d 1s", "allow-lost-writes": "--exec true",
}

// attempted runs a command line without measuring anything. It returns the configurations that the command tried to
// run, and its messages.
func attempted(line []string) (configs []config.Config, messages string) {
	var mutex sync.Mutex
	record := func(c config.Config) error {
		mutex.Lock()
		defer mutex.Unlock()
		configs = append(configs, c)
		return errors.New("stopped by the test")
	}
	realRun, realTrials := runBench, runTrials
	defer func() { runBench, runTrials = realRun, realTrials }()
	runBench = func(bench.Options) benchFunc {
		return func(_ context.Context, c bench.Config, _ []smr.Protocol, _ bench.Progress) (*result.File, error) {
			return nil, record(c)
		}
	}
	runTrials = func(_ context.Context, all []elections.Config, o elections.Options) (*result.Elections, error) {
		c := *all[0].Stored().Place() // A setting must also reach the result.
		c.Exec = config.Find(o.Protocols, all[0].Protocol).Command
		_ = record(c)
		return new(result.Elections), nil
	}
	var stderr strings.Builder
	Main(builtin.Protocols(), line, io.Discard, &stderr)
	return configs, stderr.String()
}

// give supplies a value from a source. It returns the flags to add, and the name that messages have for the value.
func give(t *testing.T, s *config.Setting, value string, source config.Source) (flags []string, name string) {
	text := "doc: a cluster"
	switch source {
	case config.FromFlag:
		flags, name = []string{"--" + s.Name + "=" + value}, "--"+s.Name
	case config.FromEnvironment:
		name = config.Variable(s.Name)
		t.Setenv(name, value)
	default:
		if s.IsList() {
			value = "[" + value + "]"
		} else {
			value = fmt.Sprintf("%q", value)
		}
		name, text = s.Key, strings.Replace(s.Key, ".", ":\n  ", 1)+": "+value
	}
	if err := os.WriteFile("cluster.yaml", []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
	return flags, name
}

// hasArrived reports whether the configurations that a command ran have the value of a setting.
func hasArrived(s *config.Setting, value string, use config.Use, configs []config.Config) bool {
	return slices.ContainsFunc(configs, func(c config.Config) bool {
		switch {
		case s.Name == "like" && use == config.InElections: // Trials store only its effects.
			return c.BlockingSync && c.ElectionMin.Seconds() == 1
		case s.Name == "replica-regions" && use == config.InAdvise: // It chooses among them.
			isOther := func(region string) bool { return !strings.Contains(value, region) }
			return c.ReplicaRegions != nil && !slices.ContainsFunc(c.ReplicaRegions, isOther)
		case s.Name == "server":
			return c.Exec == config.Described(value)
		case s.Name == "repeat" && c.Repeat <= 1: // The command runs one seed at a time.
			return c.Seed > config.Defaults().Seed
		}
		return s.Value(&c).String() == config.Canonical(s.Name, value)
	})
}
