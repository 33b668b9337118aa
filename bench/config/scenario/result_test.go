package scenario

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// resolve returns the configuration of s with further flags, as alternating names and values.
func resolve(t *testing.T, s *Scenario, flags ...string) config.Config {
	t.Helper()
	in := config.NewInput(config.RunSettings).With(flags...)
	s.Assign(in)
	c, errs := in.Resolve()
	if errs != nil {
		t.Fatalf("%s: %v", s.Name, errs)
	}
	return c
}

func resultWith(stored []byte) []byte {
	return fmt.Appendf(nil, `{"config": %s, "schema": %q}`, stored, runSchema)
}

// saved returns the result of a run with the flags.
func saved(t *testing.T, flags ...string) *Scenario {
	t.Helper()
	s, err := parseResult("saved.json", resultWith(resolve(t, new(Scenario), flags...).JSON()))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestBaselinesAsScenarios checks that each baseline, and the scenario file that shows it, gives its configuration.
func TestBaselinesAsScenarios(t *testing.T) {
	files, err := filepath.Glob("../../../results/baseline/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, path := range files {
		s, err := Load(path)
		if err != nil {
			if !strings.Contains(err.Error(), "has the format consbench.elections/v1") {
				t.Error(err)
			}
			continue
		}
		want := s.Result.Config.JSON()
		if got := resolve(t, s).JSON(); !bytes.Equal(got, want) || s.Result.Ignored != nil {
			t.Errorf("%s ignores %v, and gives\n%s\nwant\n%s", path, s.Result.Ignored, got, want)
		}
		shown, err := Parse(path, s.Text)
		if err != nil {
			t.Fatalf("%v in\n%s", err, s.Text)
		}
		if isComplete := s.Text[0] != '#'; isComplete && !bytes.Equal(resolve(t, shown).JSON(), want) {
			t.Errorf("%s is not the same as\n%s", path, s.Text)
		}
	}
}

func TestDefaultsFollowChanges(t *testing.T) {
	for _, c := range []struct{ was, change, want []string }{
		{[]string{"batch", "8"}, []string{"topology", "wan5"}, []string{"batch", "8", "topology", "wan5"}},
		{[]string{"rate", "1k/s"}, []string{"clients", "4"}, []string{"clients", "4"}},
		{[]string{"fault", "crash leader at 1s"}, []string{"fault", "none"}, []string{"rate", "1k/s"}},
		{[]string{"exec", "./a", "network", "sim"}, []string{"exec", "./b"}, []string{"exec", "./b", "network", "sim"}},
		{[]string{"exec", "./a"}, []string{"protocol", "raft"}, []string{"network", "inproc", "keys", "100", "size", "8B"}},
		{[]string{"start", "etcd"}, []string{"endpoints", "a:1"}, []string{"system", "etcd", "endpoints", "a:1"}},
		{[]string{"system", "etcd", "endpoints", "a:1"}, []string{"start", "etcd"}, []string{"start", "etcd"}},
	} {
		got := resolve(t, saved(t, c.was...), c.change...).JSON()
		if want := resolve(t, new(Scenario), c.want...).JSON(); !bytes.Equal(got, want) {
			t.Errorf("%v with %v gives\n%s\nwant\n%s", c.was, c.change, got, want)
		}
	}
}

// TestResultsAreData checks that a result cannot name a program, an address or a directory.
func TestResultsAreData(t *testing.T) {
	for _, name := range []string{"exec", "start", "endpoints", "cluster", "load", "listen", "dir", "keep", "certs", "insecure"} {
		setting := config.RunSettings.Find(name)
		s := saved(t, name, setting.Example)
		c := resolve(t, s)
		if got := setting.Value(&c).String(); got != setting.Value(new(config.Config)).String() || c.Elsewhere() {
			t.Errorf("--%s %s was taken from a result", name, got)
		}
		withheld := config.NewInput(config.RunSettings).Withheld(&s.Result.Config)
		if len(withheld) != 1 || withheld[0].Setting != setting {
			t.Errorf("--%s: withheld %v", name, withheld)
		}
	}
}

func TestOtherResults(t *testing.T) {
	path := filepath.Join(t.TempDir(), "other.json")
	for text, want := range map[string]string{
		`{"schema":"consbench.sweep/v1"` + strings.Repeat(" ", MaxSize) + "}": "has the format consbench.sweep/v1",
		`{"schema":"consbench.result/v1"}`:                                    "the settings of the run are missing",
		`{"schema":"consbench.result/v1","config":{"nodes":"3"}}`:             "other.json: config: ",
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Load(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// TestDamagedResults checks that no value in a stored configuration causes a panic.
func TestDamagedResults(t *testing.T) {
	good := saved(t, "topology", "a b 1ms; a c 2ms; b c 3ms", "fault", "add node 4 at 1s", "sync-latency", "1ms-2ms",
		"mix", "ycsb-a", "conflicts", "1%", "groups", "2", "phase", "steady 1k/s for 2s")
	damage := []string{`null`, `0`, `-1`, `1000`, `""`, `"x"`, `[]`, `[""]`, `{}`, `{"regions":["a","b"],"rtt_ns":[[1]]}`}
	for seed := range uint64(160) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			var fields map[string]json.RawMessage
			if err := json.Unmarshal(good.Result.Config.JSON(), &fields); err != nil {
				t.Fatal(err)
			}
			keys, random := slices.Sorted(maps.Keys(fields)), rand.New(rand.NewPCG(seed, 0))
			fields[keys[int(seed)%len(keys)]] = []byte(damage[random.IntN(len(damage))])
			stored, _ := json.Marshal(fields)
			if s, err := parseResult("damaged.json", resultWith(stored)); err == nil {
				in := config.NewInput(config.RunSettings)
				s.Assign(in)
				_, _ = in.Config([]smr.Protocol{{Name: "raft"}})
			}
		})
	}
}
