package main

import (
	"testing"
)

func TestStalledLeaderLikeEtcd(t *testing.T) {
	for flags, want := range map[string]int{
		"--fault 'disk stall leader at 1s for 800ms'":                    0,
		"--fault 'disk stall leader at 1s for 3s'":                       1,
		"--fault 'disk stall leader at 1s for 3s' --blocking-sync=false": 0,
	} {
		run, _ := runWithReport(t, "--like etcd --rate 100/s "+flags)
		if got := len(run.Elections); got != want {
			t.Errorf("%s: %d elections, want %d", flags, got, want)
		}
	}
}

func TestServerSettingsAreRefused(t *testing.T) {
	for _, flag := range []string{
		"--like etcd", "--blocking-sync", "--db-sync-interval 1s", "--disk-bandwidth 1MB/s", "--client-delay 0s",
		"--single-vote-request", "--advance-first-timeout", "--hold-during-cuts",
	} {
		runLine(t, 2, "run --network inproc "+flag, "only in simulation")
	}
	runLine(t, 2, "run --like consul", "is not etcd")
	runLine(t, 2, "run --disk-bandwidth 1MB/s --storage memory", "use --storage disk")
	runLine(t, 2, "run -p mencius --out-of-order --like etcd", "--db-sync-interval 0s")
}
