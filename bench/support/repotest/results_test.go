//go:build long && unix

package repotest

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var livePages = flag.String("results", "", "measure these `pages` of results/ again, such as 'capacity peers'")

// liveTable matches output in results/ that comes from runs in real time:
//
//	<!-- make results shows "REGIONS" -->
//
//	    consbench run --network tcp --topology wan5
//
//	OUTPUT, and the line that names the machine
//	<!-- end -->
//
// The indented lines are a shell script. Each quoted text is a regular expression for the start of a line, and the
// page shows the output from that line until the next empty one.
var liveTable = regexp.MustCompile(`(?m)^(<!-- make results shows (".*") -->\n\n((?:    .*\n)+)\n)(?s:.*?)^<!-- end -->$`)

// TestMeasureResults is make results. It needs consbench and consbench-peers on PATH, and a quiet machine.
func TestMeasureResults(t *testing.T) {
	if *livePages == "" {
		t.Skip("needs -results")
	}
	t.Chdir(root)
	for name := range strings.FieldsSeq(*livePages) {
		t.Run(name, func(t *testing.T) {
			path := "results/" + name + ".md"
			tables := liveTable.FindAllString(ReadPage(t, path), -1)
			if len(tables) == 0 {
				t.Fatalf("%s has no live table", path)
			}
			for _, old := range tables {
				began := time.Now()
				measured, err := measureTable(old, t.TempDir(), describeMachine(t, old), t.Output())
				if err != nil {
					t.Errorf("%s keeps its earlier table: %v", path, err)
					continue
				}
				page := strings.Replace(ReadPage(t, path), old, measured, 1)
				if err := os.WriteFile(path, []byte(page), 0o644); err != nil {
					t.Fatal(err)
				}
				t.Logf("measured a table in %v", time.Since(began).Round(time.Second))
			}
		})
	}
}

// measureTable runs the script of a match of liveTable in dir, and returns the table with its new output.
func measureTable(table, dir, machine string, log io.Writer) (string, error) {
	checkout, err := os.Getwd()
	if err != nil {
		return "", err
	}
	match := liveTable.FindStringSubmatch(table)
	head, script := match[1], match[3]
	starts := strings.Split(strings.Trim(match[2], `"`), `" "`)

	var output bytes.Buffer
	shell := exec.Command("bash", "-eu", "-o", "pipefail", "-c", script)
	shell.Dir = dir
	shell.Env = append(os.Environ(), "CHECKOUT="+checkout, "COLUMNS=100", "NO_COLOR=1", "GODEBUG=")
	shell.Stdout = io.MultiWriter(&output, log)
	shell.Stderr = log
	if err := shell.Run(); err != nil {
		return "", fmt.Errorf("%w in\n%s", err, script)
	}
	shown, err := paragraphs(output.String(), starts)
	if err != nil {
		return "", err
	}
	if isMarkdown := strings.HasPrefix(shown, "|"); !isMarkdown {
		shown = "```\n" + shown + "\n```"
	}
	return fmt.Sprintf("%s%s\n\nMeasured with %s.%s\n<!-- end -->", head, shown, machine, warningsIn(output.String())), nil
}

// paragraphs returns the parts of text that begin with a match of one of starts, and end before an empty line. Each of
// starts must match.
func paragraphs(text string, starts []string) (string, error) {
	for _, start := range starts {
		if found, err := regexp.MatchString(`(?m)^`+start, text); err != nil {
			return "", err
		} else if !found {
			return "", fmt.Errorf("no line of the output begins with %q", start)
		}
	}
	paragraph := regexp.MustCompile(`(?m)^(?:` + strings.Join(starts, "|") + `).*(?:\n.+)*`)
	return strings.Join(paragraph.FindAllString(text, -1), "\n\n"), nil
}

var warningCode = regexp.MustCompile(`(?m)\[([a-z_]+)\]$`)

// warningsIn returns a sentence with the codes of the warnings in the output, so that no excerpt hides them.
func warningsIn(output string) string {
	var codes []string
	for _, match := range warningCode.FindAllStringSubmatch(output, -1) {
		codes = append(codes, "`"+match[1]+"`")
	}
	if len(codes) == 0 {
		return ""
	}
	slices.Sort(codes)
	return " Warnings in some runs: " + strings.Join(slices.Compact(codes), ", ") + "."
}

// describeMachine names the versions and the machine with which a table is measured.
func describeMachine(t *testing.T, table string) string {
	t.Helper()
	outputOf := func(name string, args ...string) []byte {
		output, err := exec.Command(name, args...).Output()
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		return output
	}
	var run struct {
		Environment struct {
			Version, Go, OS, Arch, CPU string
			CPUs                       int
		}
	}
	if err := json.Unmarshal(outputOf("consbench", "run", "--quiet", "--format=json", "--duration=100ms"), &run); err != nil {
		t.Fatal(err)
	}
	e := run.Environment
	text := fmt.Sprintf("consbench %s and %s, on %d CPUs (%s, %s/%s)", e.Version, e.Go, e.CPUs, e.CPU, e.OS, e.Arch)
	if strings.Contains(table, "--start etcd:") {
		version, _, _ := strings.Cut(string(outputOf("etcd", "--version")), "\n")
		text = "etcd " + strings.TrimPrefix(version, "etcd Version: ") + ", " + text
	}
	return text
}

// TestIntegrationLiveTablesAreWellFormed finds a table that make results would pass over.
func TestIntegrationLiveTablesAreWellFormed(t *testing.T) {
	t.Chdir(root)
	listed := regexp.MustCompile(`(?m)^RESULTS := (.*)$`).FindStringSubmatch(ReadPage(t, "Makefile"))
	if listed == nil {
		t.Fatal("the Makefile does not set RESULTS")
	}
	for _, path := range FindPages(t, "results/*.md") {
		page := ReadPage(t, path)
		tables := len(liveTable.FindAllString(page, -1))
		if tables != strings.Count(page, "<!-- make results") {
			t.Errorf("%s has a live table without an indented script or without <!-- end -->", path)
		}
		name := strings.TrimSuffix(strings.TrimPrefix(path, "results/"), ".md")
		if isListed := slices.Contains(strings.Fields(listed[1]), name); isListed != (tables > 0) {
			t.Errorf("%s has %d live tables, but RESULTS in the Makefile is %q", path, tables, listed[1])
		}
	}
}

func TestIntegrationMeasureTable(t *testing.T) {
	const (
		shows = `<!-- make results shows "A" " +B" -->` + "\n\n    "
		end   = "old\n<!-- end -->"
	)
	for script, want := range map[string]string{
		`printf 'x\nA\n 1\n\ny [late]\n\n  B\n'`: "```\nA\n 1\n\n  B\n```\n\nMeasured with M. Warnings in some runs: `late`.\n<!-- end -->",
		`printf 'A\n'`:                           "",
		`printf 'A\n\n B\n'; false | true`:       "",
	} {
		head := shows + script + "\n\n"
		got, err := measureTable(head+end, t.TempDir(), "M", io.Discard)
		if wantError := want == ""; (err != nil) != wantError || !wantError && got != head+want {
			t.Errorf("%s: got error %v and\n%s\nwant\n%s", script, err, got, want)
		}
	}
}
