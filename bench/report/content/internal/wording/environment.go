package wording

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// Environment describes the machine and gives the rerun command, if there is one.
func Environment(e *result.Environment, rerun []string) doc.Facts {
	return append(Machine(e), doc.Command("Rerun", rerun)...)
}

// Machine describes the build, the hardware and its lower bounds on latency.
func Machine(e *result.Environment) doc.Facts {
	parts := []string{strings.TrimSpace("consbench " + e.Version)}
	add := func(is bool, text string) {
		if is {
			parts = append(parts, text)
		}
	}
	revision := e.Revision[:min(len(e.Revision), 12)]
	if e.Modified {
		revision += " with uncommitted changes"
	}
	add(e.Revision != "", revision)
	add(e.Go != "", e.Go)
	add(e.OS != "", e.OS+"/"+e.Arch)
	add(e.CPU != "", e.CPU)
	cpus := fmt.Sprintf("%d CPUs", e.CPUs)
	if e.Online > e.CPUs {
		cpus = fmt.Sprintf("%d of %d CPUs", e.CPUs, e.Online)
	}
	add(e.CPUs > 0, cpus)
	add(e.Quota > 0, fmt.Sprintf("a quota of %.3g CPUs", e.Quota))
	add(e.GOMAXPROCS > 0 && e.GOMAXPROCS != e.CPUs, fmt.Sprintf("GOMAXPROCS %d", e.GOMAXPROCS))
	add(e.GOGC > 0, "GOGC "+GCPercent(e))
	add(e.Memory > 0, doc.Number(float64(e.Memory)/(1<<30))+" GiB")
	var floors []string
	floor := func(name string, ns *int64) {
		if ns != nil {
			floors = append(floors, name+" "+doc.Duration(*ns))
		}
	}
	floor("clock resolution", e.Floors.Clock)
	floor("goroutine wake-up", e.Floors.Wake)
	floor("loopback round trip", e.Floors.Loopback)
	floor(result.SyncCall(e.OS), e.Floors.Fdatasync)
	out := doc.Facts{{Label: "Machine", Items: []string{doc.List(parts...)}}}
	if len(floors) > 0 {
		out.Add("Floors", append([]string{"hardware lower bounds:"}, floors...)...)
	}
	return out
}

// GCPercent describes the GOGC value that was in effect.
func GCPercent(e *result.Environment) string {
	switch {
	case e.ReplicaGOGC > 0 && e.ClientGOGC > 0:
		return fmt.Sprintf("%d for the replicas and %d for the client of the external cluster (--gogc %d)", e.ReplicaGOGC, e.ClientGOGC, e.GOGC)
	case e.ReplicaGOGC > 0:
		return fmt.Sprintf("%d for the replicas (--gogc %d)", e.ReplicaGOGC, e.GOGC)
	case e.ClientGOGC > 0:
		return fmt.Sprintf("%d for the client (--gogc %d)", e.ClientGOGC, e.GOGC)
	}
	return fmt.Sprint(e.GOGC)
}
