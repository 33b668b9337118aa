//go:build long

package main

import (
	"context"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/cmd"
)

const noSync = ",fsync=off"

// drawComparison returns the arguments of a comparison in an open loop, without its seed.
func drawComparison(rng *rand.Rand) (args []string) {
	regions := 0
	if rng.IntN(4) > 0 {
		regions = 3 + rng.IntN(3)
		var trips []string
		for i := range regions {
			for j := range i {
				trips = append(trips, fmt.Sprintf("region%d region%d %dms", j, i, 20+rng.IntN(100)))
			}
		}
		args = append(args, "--topology", strings.Join(trips, "; "))
	} else {
		args = append(args, "--delay", fmt.Sprint(1+rng.IntN(10), "ms"))
	}
	if rng.IntN(2) == 0 {
		args = append(args, "--jitter", "500us")
	}
	mix := []string{"", "ycsb-a", "ycsb-b"}[rng.IntN(3)]
	if mix != "" {
		args = append(args, "--mix", mix, "--size", "64B")
	}
	if rng.IntN(3) == 0 {
		faults := []string{"crash follower at 500ms for 500ms", "crash leader at 1s for 500ms", "crash node 1 at 1s for 500ms", "pause node 2 at 1s for 500ms"}
		args = append(args, "--fault", faults[rng.IntN(len(faults))], "--pairs", "12")
	}
	rate := 100 + rng.IntN(400)
	disk := rng.IntN(3) == 0
	if disk {
		args = append(args, "--storage", "disk", "--sync-latency", "1ms")
	}
	for i := range 2 + rng.IntN(2) {
		all := protocols()
		p := all[rng.IntN(len(all))]
		side := p.Name + ":nodes=" + []string{"3", "5"}[rng.IntN(2)]
		if !p.Leaderless && regions > 0 {
			side += fmt.Sprint(",leader=", 1+rng.IntN(3))
		}
		if mix != "" && p.ServesReads(smr.ReadLease) && rng.IntN(2) == 0 {
			side += ",read-mode=lease"
		}
		if disk && rng.IntN(2) == 0 {
			side += noSync
		}
		// The first side stays healthy, because the planted difference is in its latency.
		if i > 0 && mix == "" && rng.IntN(2) == 0 {
			side += fmt.Sprintf(",apply-latency=%dus", 2_000_000/rate) // it can apply half of the load
		}
		args = append(args, side)
	}
	return append(args, "--rate", fmt.Sprint(rate, "/s"), "-d", "3s", "--warmup", "200ms")
}

// TestLongComparisonProperties checks the conclusions of random comparisons.
func TestLongComparisonProperties(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	var falseVerdicts, missed, verdicts, reversed int
	seeds := sample.Seeds(3)
	for _, seed := range seeds {
		args := drawComparison(rand.New(rand.NewPCG(seed, 46)))
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			defer func() {
				if t.Failed() {
					t.Logf("replay with -sample.first %d -sample.seeds 1, or run consbench compare %q --seed %d", seed, args, 1000*seed)
				}
			}()
			if line := strings.Join(args, " "); strings.Contains(line, "crash") && strings.Contains(line, noSync) {
				checkCrashWithoutSync(t, append(args, "--seed", fmt.Sprint(1000*seed)))
				args = withSyncs(args) // The other properties need valid runs on every seed.
			}
			c, text := comparisonOf(t, append(args, "--seed", fmt.Sprint(1000*seed))...)
			checkSameCommands(t, c)
			checkLossesShown(t, c, text)
			checkRatios(t, text)
			checkHeadlineRules(t, c, text)

			again, _ := comparisonOf(t, append(args, "--seed", fmt.Sprint(1000*seed+500))...)
			before, after := verdictsOf(c), verdictsOf(again)
			for line, v := range before {
				if verdicts++; after[line] != "" && after[line] != v {
					reversed++
					t.Logf("%s was %s and is %s on fresh seeds", line, v, after[line])
				}
			}

			if found := verdictsOf(withVariant(t, c, func(cfg *config.Config) { cfg.Seed += 500 })); len(found) > 0 {
				falseVerdicts++
				t.Logf("verdicts between identical sides: %v", found)
			}
			slower := finding.Compare(withVariant(t, c, slowDown))
			if !losesResponseTime(slower) {
				missed++
				t.Log("delays that are 10% longer were not found")
			}
		})
	}
	sample.Judge(t, sample.Share{Name: "false verdicts", Cases: len(seeds), Misses: falseVerdicts, Limit: 0.05})
	sample.Judge(t, sample.Share{Name: "planted differences", Cases: len(seeds), Misses: missed, Limit: 0.1, Strict: true})
	sample.Judge(t, sample.Share{Name: "reversed verdicts", Cases: verdicts, Misses: reversed, Limit: 0.01, Strict: true})
}

// TestLongPinnedComparisons checks comparisons of kinds that the first few seeds do not draw.
func TestLongPinnedComparisons(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	argsOf := func(seed uint64) []string {
		return append(drawComparison(rand.New(rand.NewPCG(seed, 46))), "--seed", fmt.Sprint(1000*seed))
	}
	t.Run("a crash without syncs", func(t *testing.T) { checkCrashWithoutSync(t, argsOf(5)) })
	t.Run("a crash without syncs that loses nothing", func(t *testing.T) { checkCrashWithoutSync(t, argsOf(86486600005)) })
	for name, seed := range map[string]uint64{"an overload with a late failover": 10, "a long headline": 46} {
		t.Run(name, func(t *testing.T) {
			c, text := comparisonOf(t, withSyncs(argsOf(seed))...)
			checkLossesShown(t, c, text)
			checkHeadlineRules(t, c, text)
		})
	}
}

func withSyncs(args []string) []string {
	return lists.Map(args, func(arg string) string { return strings.ReplaceAll(arg, noSync, "") })
}

// checkCrashWithoutSync checks a comparison in which a crashed replica forgets what it has acknowledged. No protocol
// is meant to survive that. Only those sides may have invalid runs, which must be reported and must not be ranked.
func checkCrashWithoutSync(t *testing.T, args []string) {
	t.Chdir(t.TempDir())
	t.Setenv("COLUMNS", "80")
	var out strings.Builder
	status := cmd.Main(protocols(), slices.Concat(compareCommand, args, []string{"--verbose"}), &out, io.Discard)
	c, text := savedComparison(t), answerOf(out.String())
	allValid := true
	for _, s := range c.Sides {
		if s.Good == len(s.Samples) {
			continue
		}
		allValid = false
		if !strings.Contains(s.Name, noSync) {
			t.Errorf("%s syncs its log, but has invalid runs:\n%s", s.Name, text)
		}
	}
	if allValid != (status == 0) {
		t.Errorf("status %d does not agree with the runs:\n%s", status, text)
	}
	if allValid {
		checkSameCommands(t, c)
		checkLossesShown(t, c, text)
		checkRatios(t, text)
		checkHeadlineRules(t, c, text)
		return
	}
	mustMatch(t, text, "LEFT OUT")
	for _, a := range c.Against {
		validPairs := min(c.Sides[a.Base].Good, c.Sides[a.Side].Good)
		for _, l := range a.Lines {
			if ranked := l.Verdict == "better" || l.Verdict == "worse"; ranked && validPairs < stat.MinPairs {
				t.Errorf("%s is ranked with at most %d valid pairs:\n%s", l.Metric, validPairs, text)
			}
		}
	}
}

// losesResponseTime reports whether the report of two sides shows a significant loss in a response time.
func losesResponseTime(f *finding.Comparison) bool {
	lines := slices.Clone(f.Sides[1].Hidden)
	for _, r := range f.Rows {
		lines = append(lines, r.Cells[1].Line)
	}
	responseTime := regexp.MustCompile(`^(response|read|write)\.`)
	return slices.ContainsFunc(lines, func(l *result.Line) bool { return l.Verdict == "worse" && responseTime.MatchString(l.Metric) })
}

var compareCommand = []string{"compare", "--quiet", "-o", "c.json"}

// comparisonOf runs consbench compare, and returns its result and its report at 80 columns.
func comparisonOf(t *testing.T, args ...string) (*result.Comparison, string) {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	report := outputOf(t, slices.Concat(compareCommand, args, []string{"--verbose"})...)
	return savedComparison(t), answerOf(report)
}

// answerOf removes the sections with details from the verbose report of a comparison.
func answerOf(report string) string {
	answer, details, _ := strings.Cut(report, "\n\nA  ")
	_, rerun, _ := strings.Cut(details, "\nRERUN")
	return answer + "\nRERUN" + rerun
}

// savedComparison reads the result of compareCommand.
func savedComparison(t *testing.T) *result.Comparison {
	t.Helper()
	data, err := os.ReadFile("c.json")
	c := new(result.Comparison)
	if err == nil {
		err = result.Unmarshal(data, c)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func runConfig(ctx context.Context, cfg bench.Config, p bench.Progress) (*result.File, error) {
	return bench.Run(ctx, cfg, protocols(), p)
}

func configOf(t *testing.T, s *result.Side) config.Config {
	cfg := s.Config.Value()
	return cfg
}

// withVariant compares the first side of c with a changed copy of itself.
func withVariant(t *testing.T, c *result.Comparison, change func(*config.Config)) *result.Comparison {
	sides := []compare.Side{{Name: "a", Config: configOf(t, &c.Sides[0])}, {Name: "b", Config: configOf(t, &c.Sides[0])}}
	change(&sides[1].Config)
	out, err := compare.Run(t.Context(), sides, compare.Options{Pairs: c.Pairs, Jobs: runtime.GOMAXPROCS(0), Run: runConfig})
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// slowDown makes every network delay 10% longer.
func slowDown(cfg *config.Config) {
	cfg.Delay += cfg.Delay / 10
	if cfg.Matrix != nil {
		cfg.Matrix = new(*cfg.Matrix) // The other side has the same one.
		cfg.Matrix.RTT = lists.Map(cfg.Matrix.RTT, slices.Clone)
		for _, row := range cfg.Matrix.RTT {
			for i := range row {
				row[i] += row[i] / 10
			}
		}
	}
}

// verdictsOf returns the verdicts "better" and "worse" on the key metrics and the regions.
func verdictsOf(c *result.Comparison) map[string]string {
	found := map[string]string{}
	for i := range c.Against {
		a := &c.Against[i]
		lines := finding.KeyLines(c)[a]
		for k := range a.Regions {
			lines = append(lines, &a.Regions[k])
		}
		for _, l := range lines {
			if isAllocation := strings.HasPrefix(l.Metric, "allocs/"); !isAllocation && l.Ranked() && !finding.IsPause(l) {
				found[fmt.Sprint("side ", a.Side, " ", l.Metric, " ", l.Region)] = l.Verdict
			}
		}
	}
	return found
}

// checkSameCommands checks that all sides were offered equally many reads and writes with every seed, and that
// this also holds for each region with the first seed.
func checkSameCommands(t *testing.T, c *result.Comparison) {
	var first string
	for i := range c.Sides {
		var offered []any
		for _, s := range c.Sides[i].Samples {
			offered = append(offered, s.Values["offered"], s.Values["read.offered"])
		}
		file, err := runConfig(t.Context(), configOf(t, &c.Sides[i]), nil)
		if err != nil {
			t.Fatal(err)
		}
		for _, g := range file.Runs[0].Regions {
			if offered = append(offered, g.Name, g.Offered); g.Reads != nil {
				offered = append(offered, g.Reads.Offered)
			}
		}
		if i == 0 {
			first = fmt.Sprintln(offered...)
		} else if got := fmt.Sprintln(offered...); got != first {
			t.Errorf("%s was offered %sbut %s was offered %s", c.Sides[0].Name, first, c.Sides[i].Name, got)
		}
	}
}

// tableRow is a row of the answer: the metric, the region, and the text of each side's cell.
type tableRow struct {
	metric, region string
	cells          []string
}

// answerRows reads the table of a report. A cell begins where the name of its side begins.
func answerRows(t *testing.T, text string) (rows []tableRow) {
	for _, block := range strings.Split(text, "\n\n")[1:] {
		lines := strings.Split(block, "\n")
		if !strings.HasPrefix(block, "  ") { // facts surround the table, which may be split
			continue
		}
		starts := regexp.MustCompile(`  \S+( \([A-Z]\))?`).FindAllStringIndex(lines[0], -1)
		metric, at := "", 0
		for _, line := range lines {
			if strings.HasPrefix(line, "   ") || strings.HasPrefix(line, " (") {
				continue
			}
			line += strings.Repeat(" ", 200)
			row := tableRow{region: strings.TrimSpace(line[:starts[0][0]])}
			if !strings.HasPrefix(line, "  ") {
				metric, row.region = row.region, ""
			}
			if row.metric = metric; at == len(rows) {
				rows = append(rows, row)
			}
			for k, start := range starts {
				end := len(line)
				if k+1 < len(starts) {
					end = starts[k+1][0]
				}
				rows[at].cells = append(rows[at].cells, strings.TrimSpace(line[start[0]:end]))
			}
			at++
		}
	}
	if len(rows) == 0 {
		t.Fatalf("no table in\n%s", text)
	}
	return rows
}

// admitsLoss matches the words with which the first sentence of a comparison reports a loss.
var admitsLoss = regexp.MustCompile(`worse in|lost most`)

// checkLossesShown checks that the report marks or names every significant loss, that its first ten lines mention
// one, and that it does not call a side with losses better or the same.
func checkLossesShown(t *testing.T, c *result.Comparison, text string) {
	rows := answerRows(t, text)
	_, alsoWorse, _ := strings.Cut(text, "ALSO WORSE")
	alsoWorse, _, _ = strings.Cut(alsoWorse, "\n\n") // The table may follow.
	alsoWorse = unwrapped(alsoWorse)
	lines := strings.Split(text, "\n")
	firstTenLines := unwrapped(strings.Join(lines[:min(len(lines), 10)], "\n"))
	for line, verdict := range verdictsOf(c) {
		words := append(strings.Fields(line), "")
		side, _ := strconv.Atoi(words[1])
		metric, region := words[2], words[3]
		kind, _, _ := strings.Cut(metric, ".")
		marked := slices.ContainsFunc(rows, func(r tableRow) bool {
			isRow := r.region == region && (r.metric == metric || region != "" && r.metric == kind+".p50") || r.metric+"."+r.region == metric
			isRow = isRow || r.metric == measure.InRegion(metric, region) && r.region == ""
			return isRow && side < len(r.cells) && strings.Contains(r.cells[side], "worse")
		})
		own := alsoWorse
		if len(c.Sides) > 2 {
			_, own, _ = strings.Cut(alsoWorse, finding.SideName(c, side)+": ")
		}
		if verdict == "worse" && !marked && !strings.Contains(own, metric) {
			t.Errorf("the loss of %s is neither marked nor named:\n%s", line, text)
		}
		if standing := finding.Compare(c).Sides[side].Standing; verdict == "worse" && !strings.Contains(metric, "/") && standing != finding.Worse && standing != finding.Mixed {
			t.Errorf("the conclusion hides the loss of %s:\n%s", line, text)
		}
		if verdict == "worse" && !strings.Contains(metric, "/") && !admitsLoss.MatchString(firstTenLines) {
			t.Errorf("the first ten lines do not mention a loss, although %s is one:\n%s", line, text)
		}
	}
}

// printed parses a figure such as 1,024B or 70.5ms, and returns the interval of the values that round to it.
func printed(text string) (low, high float64) {
	text = strings.ReplaceAll(text, ",", "")
	digits := regexp.MustCompile(`^[0-9.]+`).FindString(text)
	v, _ := strconv.ParseFloat(digits, 64)
	half, unit := .5, 1.0
	if _, decimals, ok := strings.Cut(digits, "."); ok {
		half /= math.Pow(10, float64(len(decimals)))
	}
	if d, err := time.ParseDuration("1" + text[len(digits):]); err == nil {
		unit = float64(d)
	}
	return (v - half) * unit, (v + half) * unit
}

// checkRatios checks that each printed change agrees with the printed values.
func checkRatios(t *testing.T, text string) {
	change := regexp.MustCompile(`^(\S+) (?:better|worse) ([+-]?[\d.]+)([%x])$`)
	for _, r := range answerRows(t, text) {
		for _, cell := range r.cells[1:] {
			m := change.FindStringSubmatch(cell)
			if m == nil {
				continue
			}
			baseLow, baseHigh := printed(r.cells[0])
			low, high := printed(m[1])
			least, most := printed(m[2])
			if m[3] == "%" {
				percent, _ := strconv.ParseFloat(m[2], 64)
				least, most = 1+(percent-.5)/100, 1+(percent+.5)/100
			} else if high < baseHigh {
				least, most = 1/most, 1/least
			}
			if most < low/baseHigh || least > high/baseLow {
				t.Errorf("%s %s: %q does not agree with %q", r.metric, r.region, cell, r.cells[0])
			}
		}
	}
}
