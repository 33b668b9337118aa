package bench

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestChangelogBeginsWithThisRelease(t *testing.T) {
	text, err := os.ReadFile("../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	want := regexp.QuoteMeta(Release) + ` \(\d{4}-\d\d-\d\d\)`
	if number, isDevelopment := strings.CutSuffix(Release, "-dev"); isDevelopment {
		want = regexp.QuoteMeta(number + " (unreleased)")
	}
	first := regexp.MustCompile(`(?m)^## .*`).Find(text)
	if !regexp.MustCompile("^## " + want).Match(first) {
		t.Errorf("the version is %s, but the changelog begins with %q", Release, first)
	}
}
