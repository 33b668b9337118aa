package main

import (
	"os"
	"path/filepath"
	"testing"
)

// syncEachEntry has a disk that completes 100 syncs per second.
const syncEachEntry = "--storage disk --sync-latency 10ms --fsync always "

func TestFsyncAlwaysSeparatesClientsOnARealDisk(t *testing.T) {
	const run = "run --network tcp --storage disk --fsync always --clients 4 -d 200ms --warmup 10ms"
	const note = "The verdict can change with independent clients"
	lacks(t, runLine(t, 0, run, "pausing 0s-10us"), note)
	runLine(t, 0, run+" --think-time 0s", note)
}

func TestBusyInterfaceFillsEntries(t *testing.T) {
	const note, flags = "as they do from a busy link", "--storage disk --sync-latency 2ms --interface 100Mbit/s -d 500ms"
	runLine(t, 0, "run --fsync always "+flags, note)
	runLine(t, 0, "compare raft:fsync=batch raft:fsync=always --pairs 2 --clients 64 "+flags, note)
	lacks(t, runLine(t, 0, "run --fsync always --batch 1 "+flags), note)
	lacks(t, runLine(t, 0, "run -d 500ms "+syncEachEntry), note)
}

func TestOlderResultKeepsSimultaneousClients(t *testing.T) {
	t.Chdir(t.TempDir())
	const run = "run -d 1s --clients 8 " + syncEachEntry
	runLine(t, 0, run+"--think-time 0s -o old.json")
	saveAsBefore(t, "old.json", "--think-time 0s")
	runLine(t, 0, "gate --baseline old.json")
	runLine(t, 0, "report old.json", "--seed 42 --think-time 0s")

	runLine(t, 0, run+"-o new.json")
	runLine(t, 2, "gate old.json new.json", "save it again with --think-time 0s")
	runLine(t, 0, "compare old.json new.json", "clients of new.json", "repeat those runs with --think-time 0s")
}

func TestOlderScenarioBaselineKeepsSimultaneousClients(t *testing.T) {
	t.Chdir(t.TempDir())
	write := func(workload string) {
		const storage = "storage: {kind: disk, fsync: always, sync-latency: 10ms}\n"
		if err := os.WriteFile("own.yaml", []byte(storage+"workload: {clients: 8"+workload+"}\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("")
	runLine(t, 0, "gate --save base own.yaml -p raft -d 1s --think-time 0s --seeds 6")
	saveAsBefore(t, filepath.Join("base", "own.json"), "--think-time 0s")
	runLine(t, 0, "gate --baseline base --changes fail", "keeps the --think-time 0s")
	write(", think-time: 0s-10us")
	runLine(t, 99, "gate --baseline base --changes fail")
}
