package synctime

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestRoundingErrorsOfPrometheus(t *testing.T) {
	const reply = `{"data": {"resultType": "vector", "result": [
		{"metric": {"le": "0.001"}, "value": [1, "%s"]}, {"metric": {"le": "0.002"}, "value": [1, "0.3"]},
		{"metric": {"le": "0.004"}, "value": [1, "%s"]}, {"metric": {"le": "8"}, "value": [1, "0.6"]},
		{"metric": {"le": "+Inf"}, "value": [1, "0.6"]}]}}`
	for _, count := range []string{"0.6000000000000001", "0.5999999999999999"} {
		d, err := parsePrometheus(fmt.Sprintf(reply, "0.30000000000000004", count))
		if err != nil || d.Longest() != 4*time.Millisecond {
			t.Errorf("with a count of %s: got %v, %v; want syncs of up to 4ms", count, d, err)
		}
	}
	if _, err := parsePrometheus(fmt.Sprintf(reply, "0.3001", "0.6")); err == nil {
		t.Error("counts that really decrease were accepted")
	}
}

func TestWarningsOfPrometheus(t *testing.T) {
	d, err := parsePrometheus(`{"warnings": ["a store is down"], "data": {"resultType": "vector", "result": [
		{"metric": {"le": "0.001"}, "value": [1, "5"]}, {"metric": {"le": "+Inf"}, "value": [1, "5"]}]}}`)
	if err != nil {
		t.Fatal(err)
	}
	if flaws := d.Flaws(); len(flaws) != 1 || !strings.Contains(flaws[0], "a store is down") {
		t.Errorf("the flaws are %q", flaws)
	}
}
