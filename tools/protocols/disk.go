package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/child"
)

const diskPage = "results/disk.md"

const (
	// tailedDisk is a disk on which one sync in twenty is slow.
	tailedDisk = "p0=1ms p95=2ms p99=20ms p100=100ms"
	// fioFlags are those with which operators test a disk for etcd.
	fioFlags = "--name=wal --rw=write --ioengine=sync --fdatasync=1 --bs=2300 --size=22m --unlink=1"

	diskRounds = 3
)

// diskTail measures the response times of each protocol on tailedDisk, with one, three and five replicas.
func diskTail(l *lab) string {
	all := append(slices.Clone(protocols), contender{name: "Paxos", protocol: "paxos"})
	var text strings.Builder
	for _, load := range []struct{ rate, duration string }{{"10/s", "10m"}, {"500/s", "2m"}} {
		flags := func(nodes string) []string {
			return []string{
				"-n", nodes, "--sync-latency", tailedDisk, "--delay", "250us", "--conflicts", "2%",
				"--election-timeout", "1s-2s", "--rate", load.rate, "-d", load.duration, "--repeat", strconv.Itoa(diskRounds),
			}
		}
		t := &table{heading: "At " + load.rate, contenders: all, unranked: true}
		for _, percentile := range []string{"p50", "p99"} {
			for _, nodes := range []int{1, 3, 5} {
				samples := l.samples(all, flags(strconv.Itoa(nodes))...)
				t.add(l.row(percentile+", "+doc.Plural(nodes, "replica"), "response."+percentile, doc.Nanoseconds, samples))
			}
		}
		fmt.Fprintf(&text, "\n%s\n    %s\n", t.markdown(), commandLine(append([]string{"-p", "P"}, flags("N")...)))
	}
	return text.String()
}

// diskAgainstLive compares one live replica with a simulation of what fio measured just before on the same disk.
func diskAgainstLive(l *lab) string {
	dir, err := os.MkdirTemp("", "consbench-disk-")
	if err != nil {
		l.fail("creating a directory for fio", err)
		return ""
	}
	defer os.RemoveAll(dir)

	const common, liveFlags = "-n 1 --storage disk --size 2300B --warmup 200ms -d 3s", "--network inproc"
	loads := []string{"--clients 1", "--rate 1k/s"}
	measured := filepath.Join(dir, "fio.json")
	live, simulated := map[string]sample{}, map[string]sample{}
	for round := range diskRounds {
		fio := exec.Command("fio", append(strings.Fields(fioFlags), "--output-format=json", "--output="+measured)...)
		fio.Dir = dir
		_, err := child.Output(fio)
		l.fail("fio", err)
		for _, load := range loads {
			runs := func(own ...string) sample {
				flags := strings.Fields(fmt.Sprintf("%s %s --seed %d", common, load, round+1))
				return l.samples([]contender{{protocol: "raft"}}, append(flags, own...)...)[0]
			}
			live[load] = append(live[load], runs(strings.Fields(liveFlags)...)...)
			simulated[load] = append(simulated[load], runs("--sync-latency", measured)...)
		}
	}

	var text strings.Builder
	text.WriteString("\n| Load | Commit latency | Live | Simulated | Error |\n|---|---|---:|---:|---:|\n")
	for _, load := range loads {
		for _, percentile := range []string{"p50", "p90", "p99"} {
			r := l.row(load, "commit."+percentile, doc.Nanoseconds, []sample{live[load], simulated[load]})
			fmt.Fprintf(&text, "| `%s` | %s | %s | %s | %+.0f%% |\n", load, percentile,
				r.cells[0].text(r.unit), r.cells[1].text(r.unit), 100*(r.cells[1].Median/r.cells[0].Median-1))
		}
	}
	fmt.Fprintf(&text, "\n    fio %s --output-format=json --output=fio.json\n", fioFlags)
	fmt.Fprintf(&text, "    consbench run %s LOAD %s\n", common, liveFlags)
	fmt.Fprintf(&text, "    consbench run %s LOAD --sync-latency fio.json\n", common)
	return text.String()
}
