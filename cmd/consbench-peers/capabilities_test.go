package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd"
)

// The table of capabilities is tested here, because only this module has a real system for every backend.

var runAllCells = flag.Bool("capabilities.all", false, "start a run for every supported cell")

const pythonNode = "python3 ../../examples/python/raft.py"

// allProtocols returns the protocols of both programs.
func allProtocols() []smr.Protocol {
	own := builtin.Protocols()
	return append(own, lists.Filter(protocols(), func(p smr.Protocol) bool { return config.Find(own, p.Name) == nil })...)
}

// A column is a protocol on a backend, with the flags that select the backend.
type column struct {
	name     string // tools/soak selects columns by the first word
	protocol string
	backend  capability.Backend
	flags    string
}

const etcdDescription = "../../examples/servers/etcd.yaml"

// existingServers are the flags for three servers that already run, and for their faults.
const existingServers = "--endpoints {servers} " +
	"--kill {kill} --restart {start} --pause {pause} --resume {resume} --disconnect {pause} --reconnect {resume}"

func columns() []column {
	all := []column{
		{"live-inproc", "raft", capability.InProcess, "--network inproc"},
		{"live-tcp", "multipaxos", capability.InProcess, "--network tcp"},
		{"live-processes", "raft", capability.Processes, "--network tcp --processes true --storage disk"},
		{"live-cluster", "multipaxos", capability.Remote, "--cluster {nodes} --storage disk"},
		{"exec-sim", smr.ExecName, capability.SimulatedProgram, "--network sim --exec " + pythonNode},
		{"exec-live", smr.ExecName, capability.LiveProgram, "--exec " + pythonNode},
		{"described-etcd", smr.ExecName, capability.DescribedServers, "--server " + etcdDescription},
		{"described-running", smr.ExecName, capability.RunningServers, "--server etcd " + existingServers},
		{"servers-start", "etcd-server", capability.StartedServers, "--start etcd:3 --election-timeout 300ms-600ms --heartbeat 30ms"},
		{"servers-endpoints", "etcd-server", capability.ExistingServers, "--system etcd " + existingServers},
	}
	for _, p := range allProtocols() {
		switch backend := capability.Simulated(&p).Backend; backend {
		case capability.Simulation:
			all = append(all, column{"sim-" + p.Name, p.Name, backend, "--network sim"})
		case capability.Library:
			all = append(all, column{"library-" + p.Name, p.Name, backend, "--network inproc"})
		}
	}
	return all
}

// A row is a use of a setting or of a fault that needs a capability.
type row struct {
	name, setting, flags string
	needs                *capability.Capability
}

// settingUses has the flags for the settings whose example is not enough, or names something outside the test.
var settingUses = map[string]string{
	"cluster":          "--cluster {nodes}",
	"load":             "--load {generator}",
	"listen":           "--listen {listen} --network tcp",
	"dir":              "--dir {dir}",
	"loss":             "--loss 1% --packets none",
	"keep":             "--keep true --storage disk --dir {dir}",
	"topology":         "--topology a b 2ms; a c 2ms; b c 2ms",
	"replica-regions":  "--replica-regions a,b,c --topology a b 2ms; a c 2ms; b c 2ms",
	"client-regions":   "--client-regions a --topology a b 2ms; a c 2ms; b c 2ms",
	"groups":           "--groups 2",
	"upgrade-to":       "--upgrade-to {program} --fault restart follower at 50ms",
	"sleep":            "--sleep true --groups 2",
	"retain":           "--retain 1MiB",
	"q1":               "--q1 3",
	"alpha":            "--alpha 8 --fault remove follower at 50ms",
	"sync-latency":     "--sync-latency 100us --storage memory",
	"blocking-sync":    "--blocking-sync true --sync-latency 100us --storage memory",
	"db-sync-interval": "--db-sync-interval 100ms --sync-latency 100us --storage memory",
	"jitter":           "--jitter 100us --delay 1ms",
	"cores":            "--cores 2 --cost epyc",
	"election-timeout": "--election-timeout 500ms-1s",
	"kill":             "--kill {kill} --restart {start}",
	"restart":          "--kill {kill} --restart {start}",
	"pause":            "--pause {pause} --resume {resume}",
	"resume":           "--pause {pause} --resume {resume}",
	"disconnect":       "--disconnect {pause} --reconnect {resume}",
	"reconnect":        "--disconnect {pause} --reconnect {resume}",
	"cert":             "--cert client.crt --key client.key",
	"key":              "--cert client.crt --key client.key",
}

// faultUses has the faults that cannot be written as the verb, a target and a duration.
var faultUses = map[fault.Verb]string{
	fault.Cut:         "cut node 1 -> node 2 at 50ms for 50ms",
	fault.Delay:       "delay 5ms follower at 50ms for 50ms",
	fault.Loss:        "loss 5% follower at 50ms for 50ms --packets none",
	fault.Duplicate:   "duplicate 5% follower at 50ms for 50ms",
	fault.Reorder:     "reorder 5% follower at 50ms for 50ms",
	fault.Slow:        "slow 1MB/s follower at 50ms for 50ms",
	fault.DiskSlow:    "disk slow 1ms follower at 50ms for 50ms --storage disk",
	fault.DiskStall:   "disk stall follower at 50ms for 50ms --storage disk",
	fault.PowerLoss:   "power-loss follower at 50ms for 50ms --storage disk",
	fault.DiskCorrupt: "disk corrupt follower at 50ms --storage disk",
	fault.ClockDrift:  "clock drift 5% follower at 50ms for 50ms",
	fault.ClockJump:   "clock jump 10ms follower at 50ms",
	fault.CPUSlow:     "cpu slow 2x follower at 50ms for 50ms --cost epyc",
	fault.Transfer:    "transfer to follower at 50ms",
	fault.Prefer:      "prefer node 1 every 50ms",
	fault.Drain:       "drain leader at 50ms",
	fault.Restart:     "restart follower at 50ms --storage disk",
	fault.Add:         "add node 3 at 50ms --nodes 2",
	fault.AddLearner:  "add learner 3 at 50ms --nodes 2",
	fault.Promote:     "add learner 3 at 10ms; promote node 3 at 100ms --nodes 2",
	fault.Run:         "run failover on node 2 at 50ms",
	fault.Remove:      "remove follower at 50ms",
	fault.Replace:     "replace follower at 50ms --nodes 2",
}

func rows() (all []row) {
	for _, s := range config.RunSettings {
		for _, need := range s.Needs {
			r := row{name: strings.TrimSpace(s.Name + " " + need.Value), setting: s.Name, needs: need.Capability}
			r.flags = cmp.Or(settingUses[s.Name], "--"+s.Name+" "+cmp.Or(need.Value, s.Example))
			if s.Name == "fsync" {
				r.flags += " --storage disk"
			}
			if need.Capability == capability.GroupLeaders {
				r.flags += " --groups 2"
			}
			all = append(all, r)
		}
	}
	for _, verb := range fault.Verbs() {
		text := cmp.Or(faultUses[verb], verb.String()+" follower at 50ms for 50ms")
		all = append(all, row{"fault " + verb.String(), "fault", "--fault " + text, verb.Needs()})
	}
	const regionCut = "--fault isolate region b at 50ms for 50ms --topology a b 2ms; a c 2ms; b c 2ms"
	all = append(all, row{"fault on a region", "fault", regionCut, capability.RegionCuts})
	return append(all, row{"transcript", "transcript", "--transcript {dir}/transcript", capability.Transcripts})
}

// TestCapabilities walks the table. A refused cell must exit with status 2 and give its reason, and a cell without an
// effect must warn. All other cells must pass validation. With -capabilities.all, each of them must also complete a
// run. Otherwise each row runs once, with the first simulated core that accepts it.
func TestCapabilities(t *testing.T) {
	var covered capability.Backend
	ran := map[string]bool{}
	for _, c := range columns() {
		covered |= c.backend
		t.Run(c.name, func(t *testing.T) {
			w := newWalk(t, c, ran)
			for _, r := range rows() {
				t.Run(r.name, func(t *testing.T) { w.cell(t, r) })
			}
			t.Run("metrics", w.metrics)
		})
	}
	if covered != capability.All {
		t.Errorf("the backends %b have no column", capability.All&^covered)
	}
}

// A walk tests the cells of one column.
type walk struct {
	column
	known  []smr.Protocol
	system capability.System
	ran    map[string]bool   // the flags that have had a run in any column
	places map[string]string // the values of the names in braces
}

func newWalk(t *testing.T, c column, ran map[string]bool) *walk {
	program := smr.Exec(pythonNode)
	program.Upgrade = pythonNode
	if c.backend == capability.DescribedServers {
		program = smr.Exec(config.Described(etcdDescription))
		program.Upgrade = etcdDescription
	}
	unused := []string{unusedAddress(t), unusedAddress(t), unusedAddress(t)}
	if c.backend == capability.RunningServers {
		program = smr.Exec(config.Described("etcd"))
		program.Upgrade, program.Endpoints = etcdDescription, unused
	}
	w := &walk{column: c, ran: ran, known: append(allProtocols(), program)}
	w.system = capability.System{Protocol: config.Find(w.known, c.protocol), Backend: c.backend}
	addresses := strings.Join(unused, ",")
	w.places = map[string]string{
		"{dir}": t.TempDir(), "{listen}": freeAddress(t), "{nodes}": addresses, "{servers}": addresses, "{generator}": unusedAddress(t),
		"{kill}": "exit 1", "{start}": "exit 1", "{pause}": "exit 1", "{resume}": "exit 1", "{program}": program.Upgrade,
	}
	if !*runAllCells {
		return w
	}
	if w.system.Has(capability.SeparateProcesses) {
		w.places["{generator}"] = startAgent(t, "load")
		w.places["{nodes}"] = startAgent(t, "node") + "," + startAgent(t, "node") + "," + startAgent(t, "node")
	}
	if c.backend.In(capability.External) {
		withServers(t)
	}
	if c.backend == capability.ExistingServers {
		d := deploy(t, etcdSystem, settings{})
		t.Cleanup(func() { must(t, d.destroy()) })
		d.repair(t)
		w.places["{servers}"] = strings.Join(d.endpoints(), ",")
		for _, action := range []string{"kill", "start", "pause", "resume"} {
			w.places["{"+action+"}"] = d.command(action)
		}
	}
	return w
}

// takesRun reports whether this column starts a run with flags, and records it.
func (w *walk) takesRun(flags string) bool {
	if *runAllCells {
		return !w.backend.In(capability.DescribedServers | capability.RunningServers) // The tests of the examples run those servers.
	}
	if w.backend != capability.Simulation || w.ran[flags] {
		return false
	}
	w.ran[flags] = true
	return true
}

// unusedAddress returns the address of a listener to which no command may connect.
func unusedAddress(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if conn, err := l.Accept(); err == nil {
			t.Errorf("a command connected to %s", l.Addr())
			_ = conn.Close()
		}
	}()
	t.Cleanup(func() {
		_ = l.Close()
		<-done
	})
	return l.Addr().String()
}

// asProcess returns a command that runs this program in a process of its own.
func asProcess(args ...string) *exec.Cmd {
	command := exec.Command(os.Args[0], args...)
	command.Env = append(os.Environ(), mainEnv+"=1")
	return command
}

// startAgent starts consbench node or consbench load, and returns its address.
func startAgent(t *testing.T, command string) string {
	agent := asProcess(command, "--listen", "127.0.0.1:0", "--http", "none")
	stderr, err := agent.StderrPipe()
	must(t, err)
	must(t, agent.Start())
	t.Cleanup(func() {
		_ = agent.Process.Kill()
		_ = agent.Wait()
	})
	line, err := bufio.NewReader(stderr).ReadString('\n')
	must(t, err)
	go func() { _, _ = io.Copy(io.Discard, stderr) }()
	address := regexp.MustCompile(`orders=(\S+)`).FindStringSubmatch(line)
	if address == nil {
		t.Fatalf("consbench %s printed no address: %s", command, line)
	}
	return address[1]
}

// command returns the arguments and the settings of a run with flags, which override those of the column.
func (w *walk) command(flags string) (args []string, in *config.Input) {
	args = []string{"run", "--quiet", "--format=json"}
	in = config.NewInput(config.RunSettings)
	const short = "--rate 200/s --warmup 0s --duration 300ms"
	for _, text := range strings.Split(" "+flags+" "+w.flags+" "+short+" --protocol "+w.protocol, " --")[1:] {
		name, value, _ := strings.Cut(text, " ")
		if in.IsSet(name) {
			continue
		}
		for place, actual := range w.places {
			value = strings.ReplaceAll(value, place, actual)
		}
		if name == "endpoints" && w.backend == capability.RunningServers && in.Text("nodes") == "2" { // Each node has one.
			value = value[:strings.LastIndex(value, ",")]
		}
		args = append(args, "--"+name+"="+value)
		if in.Settings.Find(name) != nil || name == "server" {
			in.AssignFlag(name, value)
		}
	}
	return args, in
}

// refusal returns the reason for which the row must be refused, or nil. Some rows first need another capability.
func (w *walk) refusal(r row, c *config.Config) *capability.Gap {
	if gap := w.system.Gap(capability.Groups); gap != nil && c.Groups > 1 {
		return gap
	}
	if gap := w.system.Gap(capability.TCPNetwork); gap != nil && r.setting == "listen" {
		return gap
	}
	if gap := w.system.Gap(r.needs); gap != nil && gap.Effect != capability.Ignored {
		return gap
	}
	return nil
}

func (w *walk) cell(t *testing.T, r row) {
	interceptsSyncs := r.needs == capability.PowerLosses || r.needs == capability.SlowDisks
	if interceptsSyncs && w.backend.In(capability.LiveProgram|capability.DescribedServers|capability.StartedServers) && runtime.GOOS != "linux" {
		t.Skip("this fault needs Linux")
	}
	if r.needs == capability.Pipeline && w.backend == capability.Library { // It is an option of the TCP transport.
		r.flags += " --network tcp"
	}
	if r.setting == "until-recovered" { // The maximum must exceed the wait after an outage.
		r.flags += " --duration 11s"
	}
	args, in := w.command(r.flags)
	c, _ := in.Resolve()
	if c.SystemOf(w.system.Protocol).Backend != w.backend {
		t.Skip("these flags select the backend of another column")
	}
	if gap := w.refusal(r, &c); gap != nil {
		wantRefused(t, args, gap)
		return
	}
	if c.RealPackets() {
		t.Skip("this needs its own process and nodes that use TCP; see packets_linux_test.go")
	}
	if _, err := in.Config(w.known); err != nil {
		t.Fatalf("%q is refused: %v", args, err)
	}
	warnings := strings.Join(config.NoEffect(w.known, in), "\n")
	// The servers of this test have neither TLS nor users.
	needsSecureServers := w.system.Has(r.needs) && (r.needs == capability.Authentication || r.setting == "credentials")
	if !needsSecureServers && w.takesRun(r.flags) {
		_, warnings = wantRun(t, args)
	}
	if warned := strings.Contains(warnings, "--"+r.setting+" has no effect"); warned == w.system.Has(r.needs) {
		t.Errorf("%q has the gap %v, but the warnings %q", args, w.system.Gap(r.needs), warnings)
	}
}

// metrics checks that a limit on a metric is refused if the system lacks it, and that a run has all others.
func (w *walk) metrics(t *testing.T) {
	var run *result.Run
	if w.takesRun("metrics") {
		args, _ := w.command("--storage disk --read-ratio 50% --duration 2s --fault crash follower at 200ms for 200ms")
		run, _ = wantRun(t, args)
	}
	for _, m := range measure.Metrics() {
		needed := measure.Needs(m.Name)
		if needed == nil || m.Statistic == measure.Percentile {
			continue
		}
		if gap := w.system.Gap(needed); gap != nil {
			unit := map[string]string{measure.Nanoseconds: "ns", measure.Bytes: "B"}[m.Unit]
			args, _ := w.command("--threshold " + m.Name + "<=1" + unit)
			wantRefused(t, args, gap)
		}
		needsItsSetting := needed == capability.LostWrites || needed == capability.Staleness
		if run == nil || needsItsSetting || (needed == capability.NodeUsage && runtime.GOOS != "linux") {
			continue
		}
		if _, known := values.Of(run, m.Name); known != w.system.Has(needed) {
			t.Errorf("%s: known is %v, but the gap is %v", m.Name, known, w.system.Gap(needed))
		}
	}
}

func wantRefused(t *testing.T, args []string, gap *capability.Gap) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	status := cmd.Main(allProtocols(), args, &stdout, &stderr)
	if status != 2 || stdout.Len() > 0 || !strings.Contains(stderr.String(), gap.String()) {
		t.Errorf("%q: status %d and %q; want status 2 and %q", args, status, &stderr, gap)
	}
}

// wantRun checks that a command completes a correct run and injects its faults. It also returns the standard error.
func wantRun(t *testing.T, args []string) (*result.Run, string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	if status := cmd.Main(allProtocols(), args, &stdout, &stderr); status != 0 {
		t.Fatalf("%q: status %d\n%s", args, status, &stderr)
	}
	var file result.File
	must(t, json.Unmarshal(stdout.Bytes(), &file))
	run := &file.Runs[0]
	if slices.ContainsFunc(run.Faults, func(f result.Fault) bool { return f.Skipped != "" }) {
		t.Errorf("%q: a fault was skipped: %+v", args, run.Faults)
	}
	return run, stderr.String()
}

func TestLibrariesRunLiveByDefault(t *testing.T) {
	const short = " --rate 200/s --warmup 0s -d 100ms --format json --quiet"
	for command, network := range map[string]string{
		"run -p hashicorp":                                    "inproc",
		"compare raft hashicorp --pairs 1":                    "inproc",
		"compare raft hashicorp:network=tcp --pairs 1":        "tcp",
		"sweep -p raft,hashicorp --over batch=1,2 --repeat 1": "inproc",
	} {
		out := consbench(t, strings.Fields(command+short)...)
		found := lists.Unique(regexp.MustCompile(`"network": ?"\w+"`).FindAllString(out, -1))
		if len(found) != 1 || !strings.Contains(found[0], network) {
			t.Errorf("%s: the result has %q, want only %s", command, found, network)
		}
	}
}

// The library of etcd declares that it cannot survive a lost log, so its refusal to restart is no violation.
func TestLostLogOfEtcdIsNoViolation(t *testing.T) {
	wantRun(t, []string{
		"run", "--quiet", "--format=json", "--protocol=etcd", "--rate=200/s", "--duration=300ms",
		"--fault=disk lose follower at 50ms for 50ms",
	})
}
