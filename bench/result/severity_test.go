package result

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// TestEveryWarningCodeHasASeverity finds the codes in the source of the package, so that a new one cannot be missed.
func TestEveryWarningCodeHasASeverity(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	declaration := regexp.MustCompile(`(Warn\w+) +WarningCode += "(\w+)"`)
	codes := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range declaration.FindAllStringSubmatch(string(source), -1) {
			codes++
			if severities[WarningCode(match[2])] == "" {
				t.Errorf("%s has no severity: add it to severities in severity.go", match[1])
			}
		}
	}
	if codes != len(severities) {
		t.Errorf("found %d codes, but %d severities", codes, len(severities))
	}
}

func TestUnknownWarningCodeIsShown(t *testing.T) {
	if got := WarningCode("from_a_newer_release").Severity(); got != SeverityQualifies {
		t.Errorf("got %q, want %q", got, SeverityQualifies)
	}
}
