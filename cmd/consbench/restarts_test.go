package main

import (
	"regexp"
	"strings"
	"testing"
)

// openingOf runs a command, and returns the sentences before the settings of its run as one line.
func openingOf(t *testing.T, line string) string {
	t.Helper()
	opening, _, _ := strings.Cut(runLine(t, 0, line+" --quiet"), "\nraft, ")
	return strings.Join(strings.Fields(opening), " ")
}

// advisedIn returns what the first group of a pattern matches in an opening.
func advisedIn(t *testing.T, opening, pattern string) string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(opening)
	if match == nil {
		t.Fatalf("the opening lacks %q:\n%s", pattern, opening)
	}
	return match[1]
}

func TestRestartWithoutDurationShowsWhatToType(t *testing.T) {
	const command = "run upgrade-in-turn --like etcd --rate 100/s "
	flags := advisedIn(t, openingOf(t, command), `took no time, .* use (--fault '.*' --duration \d+s)`)
	opening := openingOf(t, command+flags)
	advisedIn(t, opening, `(no current replica to spare for 9\.\d+s)`)
	lacks(t, opening, "took no time")
	runLine(t, 0, "compare raft multipaxos --rate 100/s -d 1s --fault 'restart leader at 200ms'", "simulated shutdown and start")
}

func TestRunTooShortForItsRestarts(t *testing.T) {
	const command = "run --rate 80/s --apply-latency 10ms --fault 'restart all in turn at 1s for 2s' "
	runLine(t, 2, command, "use --duration 13s")
	duration := advisedIn(t, openingOf(t, command+"-d 8s"), `too short for its restarts, so try (--duration \d+s)`)
	advisedIn(t, openingOf(t, command+duration), `(The longest of 3 operations took)`)

	neverCatchesUp := openingOf(t, "run --rate 120/s --apply-latency 10ms -d 8s --fault 'restart follower at 1s for 2s'")
	advisedIn(t, neverCatchesUp, `(was still catching up)`)
	lacks(t, neverCatchesUp, "too short")
}

func TestRefusedRestartGivesItsReasonFirst(t *testing.T) {
	opening := openingOf(t, "run --leader 1 --rate 2k/s -d 20s --fault 'slow 300kB/s node 1 -> node 3 at 0s; restart all in turn at 8s'")
	advisedIn(t, opening, `restart n2 at 8.00s was refused after 3\.\d+s, because (n3 stayed behind) .* Throughput was`)
	lacks(t, opening, "took no time")
}

func TestEmptySnapshotStandsBesideTheTimeAtRisk(t *testing.T) {
	const caveat = `to spare for \S+ (That time was shortened by a snapshot without state)`
	for _, event := range []string{"crash", "restart"} {
		command := "run --rate 500/s --retain 64KiB -d 4s --fault '" + event + " follower at 500ms for 2s' "
		advisedIn(t, openingOf(t, command), caveat)
		lacks(t, openingOf(t, command+"--keys 100 --read-ratio 0%"), "without state")
	}
}
