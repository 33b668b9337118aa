//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/shellword"
)

// tool is one of the field's load generators. In its commands, PORT and CONNECTIONS stand for numbers, and SCRIPT for
// the path of its script. Each command writes values of 8 bytes to 100 keys for about three seconds.
type tool struct {
	name, protocol string
	connections    []int
	server         string
	command        string
	script         string
	rate           *regexp.Regexp
}

const redisServer = "redis-server --bind 127.0.0.1 --port PORT --save '' --appendonly no"

var tools = []tool{
	{
		name: "wrk", protocol: "http", connections: []int{64, 1}, server: "./lightserver http 127.0.0.1:PORT",
		command: "wrk -t1 -cCONNECTIONS -d3s -s SCRIPT http://127.0.0.1:PORT/42", // One key spares it a call of Lua.
		script:  `wrk.method, wrk.body = "PUT", "12345678"`,
		rate:    regexp.MustCompile(`Requests/sec:\s+(\S+)`),
	},
	{
		name: "redis-benchmark", protocol: "redis", connections: []int{64, 1}, server: redisServer,
		command: "redis-benchmark -p PORT -c CONNECTIONS -t set -d 8 -r 100 --csv -n $((CONNECTIONS > 1 ? 400000 : 100000))",
		rate:    regexp.MustCompile(`"SET","([\d.]+)"`),
	},
	{
		name: "pgbench", protocol: "postgres", connections: []int{16, 1}, server: "./lightserver postgres 127.0.0.1:PORT",
		command: "pgbench -h 127.0.0.1 -p PORT -U any -n -M prepared -c CONNECTIONS -T 3 -D v=12345678 -f SCRIPT",
		script:  "\\set k random(1, 100)\nUPDATE kv SET v = :v WHERE k = :k",
		rate:    regexp.MustCompile(`tps = (\S+)`),
	},
	{
		name: "sysbench", protocol: "mysql", connections: []int{16, 1}, server: "./lightserver mysql 127.0.0.1:PORT",
		command: "sysbench SCRIPT --db-driver=mysql --mysql-host=127.0.0.1 --mysql-port=PORT --threads=CONNECTIONS --time=3 run",
		script: `
function thread_init()
  connection = sysbench.sql.driver():connect()
  update = connection:prepare("UPDATE kv SET v = ? WHERE k = ?")
  value, key = update:bind_create(sysbench.sql.type.CHAR, 8), update:bind_create(sysbench.sql.type.CHAR, 8)
  update:bind_param(value, key)
  value:set("12345678")
end
function event()
  key:set(tostring(sysbench.rand.uniform(1, 100)))
  update:execute()
end`,
		rate: regexp.MustCompile(`queries:\s+\d+\s+\((\S+) per sec`),
	},
}

// BenchmarkClient measures the client for described servers in turn with another load generator. It reports the
// medians of its iterations. It needs wrk, Redis, pgbench and sysbench, and a quiet machine.
func BenchmarkClient(b *testing.B) {
	dir := b.TempDir()
	shell(b, ".", "go build -o "+shellword.QuotePOSIX(dir))
	shell(b, "../../cmd/consbench", "go build -o "+shellword.QuotePOSIX(dir))
	for _, t := range tools {
		for _, connections := range t.connections {
			b.Run(fmt.Sprintf("%s/connections=%d", t.name, connections), func(b *testing.B) {
				figures := map[string][]float64{}
				add := func(unit string, value float64) { figures[unit] = append(figures[unit], value) }
				for b.Loop() {
					own := runConsbench(b, dir, t.protocol, connections)
					other, serverBusy := t.run(b, dir, connections)
					add("writes/s", own)
					add("tool-writes/s", other)
					add("ratio", own/other)
					add("tool-server-busy", serverBusy)
				}
				b.ReportMetric(0, "ns/op")
				for unit, values := range figures {
					slices.Sort(values)
					b.ReportMetric(values[len(values)/2], unit)
				}
			})
		}
	}
}

// shell returns the output of a command that must succeed.
func shell(b *testing.B, dir, command string) []byte {
	cmd := exec.Command("/bin/sh", "-c", command)
	cmd.Dir = dir
	out, err := child.Output(cmd)
	if err != nil {
		b.Fatalf("%s: %v\n%s", command, err, out)
	}
	return out
}

func write(b *testing.B, path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		b.Fatal(err)
	}
}

// runConsbench returns the throughput of a correct run.
func runConsbench(b *testing.B, dir, protocol string, connections int) float64 {
	description := "start: " + strings.Replace(redisServer, "PORT", "{client.port}", 1) +
		"\nwrite: {redis: 'SET {key} {value}'}\nread: {redis: 'GET {key}'}\n"
	if protocol != "redis" {
		description = string(shell(b, dir, "./lightserver describe "+protocol))
	}
	write(b, filepath.Join(dir, "server.yaml"), description)
	command := "./consbench run --server server.yaml -n 1 --read-ratio 0% --size 8B -d 3s --format json --quiet --clients "
	var file result.File
	if err := json.Unmarshal(shell(b, dir, command+strconv.Itoa(connections)), &file); err != nil {
		b.Fatal(err)
	}
	return file.Runs[0].Throughput
}

// run returns the tool's writes per second, and the share of one CPU that its server used meanwhile.
func (t *tool) run(b *testing.B, dir string, connections int) (rate, serverBusy float64) {
	ports, err := cluster.ReserveAddresses(1)
	if err != nil {
		b.Fatal(err)
	}
	defer ports.Release()
	_, port, _ := net.SplitHostPort(ports.Addresses[0])
	script := filepath.Join(dir, "script")
	write(b, script, t.script)
	fill := strings.NewReplacer("PORT", port, "CONNECTIONS", strconv.Itoa(connections), "SCRIPT", shellword.QuotePOSIX(script)).Replace

	server := exec.Command("/bin/sh", "-c", "exec "+fill(t.server))
	server.Dir = dir
	exited, err := child.Start(server)
	if err != nil {
		b.Fatal(err)
	}
	stop := func() {
		_ = server.Process.Kill()
		<-exited
	}
	defer stop()
	awaitListening(b, ports.Addresses[0])
	began := time.Now()
	out := shell(b, dir, fill(t.command))
	took := time.Since(began)
	stop()

	match := t.rate.FindSubmatch(out)
	if match == nil {
		b.Fatalf("%s gave no rate:\n%s", t.name, out)
	}
	rate, _ = strconv.ParseFloat(string(match[1]), 64)
	used := server.ProcessState.UserTime() + server.ProcessState.SystemTime()
	return rate, used.Seconds() / took.Seconds()
}

func awaitListening(b *testing.B, address string) {
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		if conn, err := net.Dial("tcp", address); err == nil {
			conn.Close()
			return
		}
	}
	b.Fatal("the server does not listen")
}
