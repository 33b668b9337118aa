package main

import (
	"testing"
	"time"
)

func TestDebVersion(t *testing.T) {
	for version, want := range map[string]string{
		"0.16.0":               "0.16.0",
		"0.16.0-dev-g01234567": "0.16.0~dev.20270109120000+g01234567",
		"01234567":             "0~20270109120000.01234567",
	} {
		r := release{version: version, when: time.Date(2027, 1, 9, 12, 0, 0, 0, time.UTC)}
		if got := r.debVersion(); got != want {
			t.Errorf("the package of %s has the version %s, want %s", version, got, want)
		}
	}
}
