package bench

import "testing"

func TestEnvironmentHasEffectiveGOGC(t *testing.T) {
	cfg := Defaults()
	cfg.Keys, cfg.Size = 1<<20, 1016
	if e := Describe(&cfg); e.GOGC != 400 || e.ReplicaGOGC != 0 {
		t.Errorf("without values: GOGC %d, and %d for the replicas", e.GOGC, e.ReplicaGOGC)
	}
	cfg.ReadRatio = .5
	if e := Describe(&cfg); e.GOGC != 400 || e.ReplicaGOGC != 6 {
		t.Errorf("with 1 GiB of values: GOGC %d, and %d for the replicas", e.GOGC, e.ReplicaGOGC)
	}
}

func TestEnvironmentHasLowestClientGOGC(t *testing.T) {
	cfg := Defaults()
	env := Describe(&cfg)
	for _, run := range []struct{ inEffect, want int }{{400, 0}, {50, 50}, {80, 50}, {25, 25}} {
		if recordClientGOGC(&env, run.inEffect); env.ClientGOGC != run.want {
			t.Errorf("after a run with GOGC %d, the client's value is %d, want %d", run.inEffect, env.ClientGOGC, run.want)
		}
	}
}
