package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
)

const (
	growthPart = "growth"
	sizeFactor = 10 // the large size of a job is this many times its usual one

	// cpuGrowth limits the growth of the CPU time, and of the HTML page.
	cpuGrowth = 15

	// The peak memory may grow by memorySlack, which allows for the moment at which the garbage collector runs, and by
	// memoryPerResultByte for each byte that the result gains. A run keeps several records for each figure that it stores, and
	// its collector lets the heap grow to five times what is live.
	memorySlack         = 2
	memoryPerResultByte = 50

	// growthAttempts is how often a job is measured before it fails. Other programs can only add to its CPU time.
	growthAttempts = 2
)

// cost is what one execution of a job took and wrote.
type cost struct {
	seconds float64 // of user and system time, including child processes
	start   float64 // the part of seconds that the program takes whatever the size is
	memory  float64 // the peak resident bytes of the largest process; 0 if the system does not tell
	result  float64 // the bytes of the result that it wrote or read
	page    float64 // the bytes of its HTML page
}

// A meter executes a job at a size.
type meter func(ctx context.Context, j job, size int) (cost, error)

// growth is the cost of a job at both sizes.
type growth struct{ usual, large cost }

// cpu returns the factor by which the CPU time grew. It leaves out the start of the program, which would hide the growth,
// but at most half of the usual time, because the rest would be mostly noise.
func (g growth) cpu() float64 {
	start := min(g.usual.start, g.usual.seconds/2)
	return (g.large.seconds - start) / (g.usual.seconds - start)
}

// memoryLimit returns the highest peak memory that the large size of j may have.
func (g growth) memoryLimit(j job) float64 {
	return cmp.Or(j.memoryLimit, memorySlack)*g.usual.memory + memoryPerResultByte*max(g.large.result-g.usual.result, 0)
}

// excesses names what grew more than j may.
func (g growth) excesses(j job) (names []string) {
	if g.cpu() > cmp.Or(j.cpuLimit, cpuGrowth) {
		names = append(names, "CPU")
	}
	if g.large.memory > g.memoryLimit(j) {
		names = append(names, "memory")
	}
	if g.large.page > cpuGrowth*g.usual.page {
		names = append(names, "page")
	}
	return names
}

// measureGrowth executes j at both sizes, and again if it grew too much. It returns the last attempt.
func measureGrowth(ctx context.Context, execute meter, j job) (g growth, err error) {
	for range growthAttempts {
		if g.usual, err = execute(ctx, j, j.size); err != nil {
			return g, err
		}
		if g.large, err = execute(ctx, j, sizeFactor*j.size); err != nil || g.excesses(j) == nil {
			return g, err
		}
	}
	return g, nil
}

const (
	growthRowFormat = "%-26s %7s %7s %6s %8s %8s %8s  %s\n"
	growthLegend    = `
CPU and MEMORY are the CPU time and the peak memory at the usual size, and 10X
are those at ten times that size. GROWTH is the ratio of the CPU times without
the start of the program. It may be at most 15, as may that of the HTML pages.
LIMIT is twice the usual memory, plus 50 bytes for each that the result gained.
`
)

// checkGrowth prints a row for each job. A job that cannot run fails, but does not stop the others.
func checkGrowth(ctx context.Context, out io.Writer, execute meter, jobs []job) error {
	seconds := func(s float64) string { return fmt.Sprintf("%.2f s", s) }
	megabytes := func(bytes float64) string { return fmt.Sprintf("%.0f MB", bytes/1e6) }
	fmt.Fprintf(out, growthRowFormat, "JOB", "CPU", "10X", "GROWTH", "MEMORY", "10X", "LIMIT", "RESULT")
	failed := 0
	for _, j := range jobs {
		g, err := measureGrowth(ctx, execute, j)
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			failed++
			fmt.Fprintf(out, "%-26s fail: %v\n", j.name, err)
			continue
		}
		outcome := "pass"
		if excesses := g.excesses(j); excesses != nil {
			failed++
			outcome = "fail: " + strings.Join(excesses, ", ")
		}
		if j.reason != "" {
			outcome += " (it may grow more, because " + j.reason + ")"
		}
		fmt.Fprintf(out, growthRowFormat, j.name, seconds(g.usual.seconds), seconds(g.large.seconds), fmt.Sprintf("%.1f", g.cpu()),
			megabytes(g.usual.memory), megabytes(g.large.memory), megabytes(g.memoryLimit(j)), outcome)
	}
	io.WriteString(out, growthLegend)
	if failed > 0 {
		return fmt.Errorf("%d of %d jobs grew too much or could not run", failed, len(jobs))
	}
	return nil
}
