package scenario

import (
	"os"
	"slices"
	"strings"
	"testing"

	cores "github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
)

// combined writes the files a.yaml and b+c.yaml, and returns the combination of args with its configuration.
func combined(t *testing.T, a, b string, args ...string) (*Scenario, config.Config, error) {
	t.Helper()
	for name, text := range map[string]string{"a.yaml": a, "b+c.yaml": b} {
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	s, err := LoadAll(args)
	if err != nil {
		return nil, config.Config{}, err
	}
	in := config.NewInput(config.RunSettings)
	s.Assign(in)
	cfg, err := in.Config(cores.Protocols(), s.Check(in))
	return s, cfg, err
}

func TestCombinations(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ a, b, args, want string }{
		{"cluster: {nodes: 5, batch: 2}", "cluster: {nodes: 7}", "a.yaml b+c.yaml", "--nodes 7 --batch 2"},
		{"cluster: {nodes: 5, batch: 2}", "cluster: {nodes: 7}", "b+c.yaml+a.yaml", "--nodes 5 --batch 2"},
		{"workload: {rate: 5/s}", "workload: {clients: 2}", "a.yaml b+c.yaml", "--clients 2"},
		{"faults: [crash leader at 1s]", "faults: [pause leader at 2s]", "a.yaml b+c.yaml", "--rate 1k/s --fault 'pause leader at 2s'"},
		{"faults: [crash leader at 1s]", "faults: []\ncluster: {batch: 2}", "a.yaml b+c.yaml", "--batch 2"},
		{"faults: [crash leader at 1s]", "", "a.yaml steady", "--rate 2k/s --duration 3s"},
		{"workload: {phases: [steady 5/s for 1s]}", "", "a.yaml steady", "--rate 2k/s --duration 3s"},
		{
			"workload: {clients: 2, duration: 1s}", "", "leader-crash a.yaml",
			"--clients 2 --duration 6s --fault 'crash leader at 2s for 1s'",
		},
		{
			"network: {delay: 100ms}\ntimers: {election-timeout: 1s-2s}", "", "a.yaml rolling-upgrade",
			"--delay 100ms --rate 2k/s --duration 9s --election-timeout 1s-2s --fault 'transfer to node 3 at 100ms' " +
				"--fault 'crash node 1 at 1s for 1s' --fault 'crash node 2 at 3s for 1s' " +
				"--fault 'transfer to node 1 at 4.1s' --fault 'crash node 3 at 5s for 1s'",
		},
		{"cluster: {nodes: 7}", "", "a.yaml ring", "needs --nodes 5"},
		{"network: {topology: wan9}", "", "a.yaml wan", "needs --topology wan5"},
		{"network: {delay: 2ms}", "", "a.yaml three-regions", "needs --topology"},
		{"doc: a cluster", "", "a.yaml ring steady", "ring and steady cannot be combined"},
	} {
		_, cfg, err := combined(t, c.a, c.b, strings.Fields(c.args)...)
		if err != nil {
			if strings.HasPrefix(c.want, "--") || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s with %q: %v, want %s", c.args, c.a, err, c.want)
			}
		} else if got := strings.Join(config.Command("", config.RerunFlags(cfg))[2:], " "); got != c.want+" --seed 42" {
			t.Errorf("%s with %q: got %s, want %s", c.args, c.a, got, c.want)
		}
	}
}

// TestDefinitions combines each built-in scenario with its own cluster, which must change nothing, and with another one.
func TestDefinitions(t *testing.T) {
	t.Chdir(t.TempDir())
	const other = "cluster: {nodes: 7, like: etcd}\nnetwork: {topology: wan5}\nworkload: {rate: 50/s, size: 1KiB}"
	for _, name := range Names() {
		d, declared := definitions[name]
		isUnknown := func(setting string) bool { return config.RunSettings.Find(setting) == nil }
		if !declared || slices.ContainsFunc(slices.Concat(d.wins, d.needs), isUnknown) {
			t.Fatalf("%s needs a row in definitions that names settings", name)
		}
		own, _, _ := strings.Cut(string(Builtin(name).Text), "expect:")
		_, alone, _ := combined(t, own, "", name)
		s, cfg, err := combined(t, own, "", "a.yaml", name)
		if changed := config.Differences(alone, cfg); err != nil || changed != nil || s.Expect != nil {
			t.Errorf("%s on its own cluster: %v, changes %v, expects %v", name, err, changed, s.Expect)
		}
		_, cfg, err = combined(t, other, "", "a.yaml", name)
		if err != nil && !strings.Contains(err.Error(), "does not fit the cluster") {
			t.Errorf("%s on another cluster: %v", name, err)
		}
		if cfg.Nodes != 7 || cfg.Topology != "wan5" || cfg.ElectionMin.Seconds() != 1 {
			t.Errorf("%s changed the user's cluster: %v", name, config.RerunFlags(cfg))
		}
	}
}
