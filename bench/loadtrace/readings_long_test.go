//go:build long

package loadtrace

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
)

func TestLongHarmlessChangesNeverAlterTheLoadSilently(t *testing.T) {
	overMidnight := lists.Map(evenly(12, 9000), func(second float64) float64 { return second + 7 })
	tables := []string{
		lines("time,rate", "@,$", time.DateTime, evenly(12, 15)...),
		lines("date,time,requests per minute", "@,$", dateAndTime, overMidnight...),
		lines("time,checkout", "@,$", time.TimeOnly, evenly(12, 15)...),
		lines("timestamp,value", "19000000#0,$", "", evenly(9, 1)...),
		lines("t,requests", "#0,$", "", evenly(12, 1)...),
		lines("timestamp,reply_size", "@,$", withMillis, irregular...),
		lines("id,date,time,method", "#,@,GET", dateAndTime, overMidnight...),
		lines("date,time,method,status", "@,GET,200", dateAndTime, evenly(12, 3)...),
		lines("day,started,path", "@,/a", "2006-01-02,2006-01-02 15:04:05", overMidnight...),
		lines("time,path", "@,/a", time.RFC3339, evenly(12, 0.4)...),
		lines("timeStamp,elapsed,label,responseCode,threadName", "19000000#0000,$,home,200,users", "", evenly(9, 1)...),
		lines("Timestamp,User Count,Requests/s,Total Request Count", "19000000#0,4,$,#00", "", evenly(9, 1)...),
	}
	names := slices.Sorted(maps.Keys(unrelatedColumns))
	read, refused := 0, 0
	check := func(seed int, original, changed string) {
		want, err := readAll([]byte(original))
		if err != nil {
			t.Fatalf("%q: %v", original, err)
		}
		got, reading, err := readPart(changed, Selection{})
		if err != nil {
			refused++
			return
		}
		read++
		// An evenly spaced log that gains or renames a column of numbers is also a valid table of rates, which releases
		// have read as such. It must then have a warning with the flag for the log.
		isLog := func(t fmt.Stringer) bool { return strings.HasPrefix(t.String(), "requests") }
		offersLog := slices.ContainsFunc(reading.Warnings, func(w string) bool { return strings.Contains(w, countAdvice) })
		isTableOfRates := isLog(want) && !isLog(got) && offersLog
		if got.String() != want.String() && !isTableOfRates {
			t.Errorf("seed %d: got %.60q, want %.60q, from\n%s", seed, got, want, changed)
		}
	}
	for seed := range 600 {
		rng := rand.New(rand.NewPCG(1, uint64(seed)))
		original := tables[seed%len(tables)]
		var g grid
		for line := range strings.Lines(original) {
			g = append(g, strings.Split(strings.TrimSpace(line), ","))
		}
		for range 1 + rng.IntN(2) {
			g = g.changed(rng, names)
		}
		check(seed, original, g.String())
	}
	for _, original := range slices.Concat(tables, exampleFiles(t)) {
		if _, err := readAll([]byte(original)); err != nil {
			continue
		}
		for _, line := range firstLines {
			check(0, original, line+"\n"+original)
		}
	}
	if refused > read/2 {
		t.Errorf("%d files were refused, and only %d were read", refused, read)
	}
}
