//go:build long

package main

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestLongSeriousFindingsReachEveryOutput(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates for about a second or more")
	}
	for _, c := range seriousFindings {
		t.Run(string(c.code), func(t *testing.T) {
			t.Chdir(t.TempDir())
			check := func(name, command, words string) {
				t.Helper()
				runLine(t, 0, fmt.Sprintf("%s -o %s.json --html %[2]s.html", command, name), words)
				fileSays(t, name+".html", words)
				runLine(t, 0, "report --verbose "+name+".json", words)
				runLine(t, 0, "export --to markdown "+name+".json", words)
				runLine(t, 0, "report --format markdown "+name+".json", words)
				isEmptySweep := name == "sweep" && c.code == result.FindingNoCommands
				if name != "gate" && !isEmptySweep { // They have no chart.
					runLine(t, 0, fmt.Sprintf("report %s.json --svg %[1]s.svg", name))
					fileSays(t, name+".svg", cmp.Or(onCharts[[2]string{name, words}], words))
				}
			}
			flags := " --warmup 50ms " + c.flags
			check("run", "run"+flags, c.words)
			check("runs", "run -p raft,multipaxos"+flags, c.words)
			files := []string{"run.json"}
			if c.code == result.FindingNoCommands {
				runLine(t, 2, "gate --baseline run.json", "cannot be a baseline")
			} else {
				check("gate", "gate --baseline run.json", c.words)
				files = append(files, "gate.json")
			}
			for _, file := range files {
				runLine(t, 0, "export --to junit "+file, c.words)
				if data, err := os.ReadFile(file); !strings.Contains(string(data), strconv.Quote(string(c.code))) {
					t.Errorf("%s lacks the code %s (error: %v)", file, c.code, err)
				}
			}
			words := cmp.Or(c.inVerdicts, c.words)
			check("compare", "compare run.json run.json", words)
			check("sweep", "sweep --over retain=16MiB,32MiB --repeat 1"+flags, words)
		})
	}
}

func TestLongShorterOutageIsNoWinIfClientsStillWait(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates for about a second or more")
	}
	text := runLine(t, 0, "compare raft epaxos --scenarios leader-crash --pairs 6",
		"epaxos has the shorter outage, but the longest wait", "leader-crash response.max")
	lacks(t, text, "epaxos wins in the")
}
