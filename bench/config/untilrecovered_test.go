package config

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestUntilRecovered(t *testing.T) {
	known := []smr.Protocol{smr.Exec(Described("redis"))}
	known[0].Endpoints = []string{"127.0.0.1:1"}
	running := func() *Input {
		return NewInput(RunSettings).With("server", "redis", "endpoints", "127.0.0.1:1", "rate", "100/s", "until-recovered", "true")
	}
	c, err := running().Config(known)
	if err != nil || c.Duration != failoverWait {
		t.Fatalf("the default maximum is %v, and the error is %v", c.Duration, err)
	}
	c, _ = running().With("duration", "5m").Config(known)
	for _, want := range []Flag{{RunSettings.Find("until-recovered"), "true"}, {RunSettings.Find("duration"), "5m"}} {
		if !slices.Contains(RerunFlags(c), want) {
			t.Errorf("the flags %v lack %v", RerunFlags(c), want)
		}
	}
	for name, in := range map[string]*Input{
		"a short maximum":      running().With("duration", "10s"),
		"a count":              running().With("count", "10000"),
		"a server that starts": NewInput(RunSettings).With("server", "redis", "until-recovered", "true"),
	} {
		if _, err := in.Config(append(known, smr.Exec(Described("redis")))); err == nil || !strings.Contains(err.Error(), "until-recovered") {
			t.Errorf("with %s, the error is %v", name, err)
		}
	}
}
