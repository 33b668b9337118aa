package measure

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	definitionRow = regexp.MustCompile("(?m)^\\| (`[^|]+`) \\| [^| ]")
	codeSpan      = regexp.MustCompile("`([^`]+)`")
	statisticName = regexp.MustCompile(`\.(p[\d.]+|min|mean|max)$`)
)

// TestManualDefinesEveryMetric checks that the tables of docs/reports/metrics.md have exactly the metrics of
// the registry. A row such as response.* defines the statistics that its section names.
func TestManualDefinesEveryMetric(t *testing.T) {
	page, err := os.ReadFile("../../docs/reports/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	sectionOf := map[string]string{}
	for _, section := range strings.Split(string(page), "\n#") {
		for _, row := range definitionRow.FindAllStringSubmatch(section, -1) {
			for _, name := range codeSpan.FindAllStringSubmatch(row[1], -1) {
				sectionOf[name[1]] = section
			}
		}
	}
	used := map[string]bool{}
	for _, m := range Metrics() {
		if sectionOf[m.Name] != "" {
			used[m.Name] = true
			continue
		}
		suffix := statisticName.FindString(m.Name)
		family := strings.TrimSuffix(m.Name, suffix) + ".*"
		used[family] = true
		switch section := sectionOf[family]; {
		case section == "":
			t.Errorf("docs/reports/metrics.md has no row for %s", m.Name)
		case suffix != "" && !strings.Contains(section, "`"+suffix[1:]+"`"):
			t.Errorf("docs/reports/metrics.md does not list %s among the statistics of %s", suffix[1:], family)
		}
	}
	for name := range sectionOf {
		if !used[name] {
			t.Errorf("docs/reports/metrics.md defines %s, which is not in the registry", name)
		}
	}
}
