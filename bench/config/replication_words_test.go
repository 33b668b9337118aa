package config

import (
	"slices"
	"testing"
)

func TestDifferencesNameEffectiveValues(t *testing.T) {
	changed := Defaults()
	changed.Forward, changed.ZipfSkew = ForwardAlways, new(0.5)
	want := []Difference{{"zipf-skew", "unset", "0.5"}, {"forward", "never", "always"}}
	if got := Differences(Defaults(), changed); !slices.Equal(got, want) {
		t.Errorf("the differences are %v, want %v", got, want)
	}
}
