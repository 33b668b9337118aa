package result

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestEveryCodeHasOneRow finds the codes in the source of the package, so that a new one cannot be missed.
func TestEveryCodeHasOneRow(t *testing.T) {
	files, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	declaration := regexp.MustCompile(`(\w+)(?: +WarningCode += | += WarningCode\()"([^"]*)"`)
	codes := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range declaration.FindAllStringSubmatch(string(source), -1) {
			codes++
			name, code := match[1], WarningCode(match[2])
			if _, hasRow := code.Explain(); !hasRow {
				t.Errorf("%s has no row: add one in explanation_warnings.go or explanation_findings.go", name)
			} else if code.IsFinding() != strings.HasPrefix(name, "Finding") {
				t.Errorf("%s is in the wrong category: the findings, and no warnings, are in CategoryFindings", name)
			}
		}
	}
	if rows := len(Explanations()); codes != rows {
		t.Errorf("found %d codes, but %d rows", codes, rows)
	}
}

func TestExplanationsAreComplete(t *testing.T) {
	validCode := regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	for _, row := range Explanations() {
		if !validCode.MatchString(string(row.Code)) {
			t.Errorf("the code %q must be in lower case, with underscores between its words", row.Code)
		}
		if row.Category == "" || row.Severity == "" {
			t.Errorf("%s needs a category and a severity", row.Code)
		}
		if !strings.HasSuffix(row.Meaning, ".") || !strings.HasSuffix(row.Advice, ".") {
			t.Errorf("%s needs a meaning and advice, in complete sentences", row.Code)
		}
	}
}

func TestUnknownWarningCodeIsShown(t *testing.T) {
	if got := WarningCode("from_a_newer_release").Severity(); got != SeverityQualifies {
		t.Errorf("got %q, want %q", got, SeverityQualifies)
	}
}
