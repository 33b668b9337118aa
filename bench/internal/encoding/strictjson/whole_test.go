package strictjson

import (
	"strings"
	"testing"
)

func TestWholeNumbersInAnyNotation(t *testing.T) {
	type pair struct {
		A int64  `json:"a"`
		B uint64 `json:"b"`
	}
	for text, want := range map[string]int64{
		"1250000000": 1250000000, "1.25e9": 1250000000, "1.25E+09": 1250000000, "1250000000.0": 1250000000,
		"-2.0": -2, "0.0": 0, "-0.0": 0, "100e-2": 1, "9007199254740993.0": 9007199254740993,
	} {
		var got pair
		if err := Unmarshal([]byte(`{"a": `+text+`, "b": 7e0}`), &got); err != nil || got != (pair{want, 7}) {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for text, want := range map[string]string{
		"1.5": "found 1.5 but expected a whole number", "1e-1": "expected a whole number", "1.0000000000000000001": "expected a whole number",
		"1e30": "1e30 is out of range", "1e999999999": "is out of range", "-1.0": "-1.0 must not be negative",
	} {
		if err := Unmarshal([]byte(`{"a": 1, "b": `+text+`}`), new(pair)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}
