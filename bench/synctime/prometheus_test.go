package synctime

import (
	"fmt"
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
