package config

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// The tests of this file only validate settings, so they contact no address.

// refusedFlag returns the flag of the first error of a run of an existing etcd, or "" if there is none.
func refusedFlag(t *testing.T, flags ...string) string {
	_, err := parse(append([]string{"system", "etcd"}, flags...)...)
	if err == nil {
		return ""
	}
	if strings.Contains(err.Error(), "hunter2") {
		t.Errorf("%q: the error has the password: %v", flags, err)
	}
	if wrong, ok := errors.AsType[*FieldError](err); ok {
		return wrong.Flag
	}
	return err.Error()
}

func TestExistingClusterNeedsALoad(t *testing.T) {
	at := []string{"endpoints", "127.0.0.1:1"}
	for want, loads := range map[string][][]string{"rate": {nil, {"think-time", "1ms"}}, "": {{"rate", "10/s"}, {"clients", "64"}}} {
		for _, load := range loads {
			if got := refusedFlag(t, slices.Concat(at, load)...); got != want {
				t.Errorf("%q: got an error about %q, want %q", load, got, want)
			}
		}
	}
}

func TestEndpointsOfExistingClusters(t *testing.T) {
	const login = "me:hunter2"
	for _, c := range []struct {
		flags     []string
		isRefused bool
	}{
		{[]string{"endpoints", "db.test:1"}, false},
		{[]string{"endpoints", "127.0.0.1:1,localhost,http://[::1]:1/,unix:///run/etcd", "user", login}, false},
		{[]string{"endpoints", "https://db.test:1,tls://db.test:2", "user", login}, false},
		{[]string{"endpoints", "db.test:1", "user", login, "cacert", "ca.crt"}, false},
		{[]string{"endpoints", "db.test:1", "user", login, "insecure", "true"}, false},
		{[]string{"endpoints", "127.0.0.1:1,db.test:1", "user", login}, true},
		{[]string{"endpoints", "localhost.test", "user", login}, true},
		{[]string{"endpoints", "http://db.test:1", "user", login, "cacert", "ca.crt"}, true},
		{[]string{"endpoints", "nats://" + login + "@db.test:1"}, true},
		{[]string{"endpoints", "127.0.0.1:1,password=hunter2"}, true},
		{[]string{"endpoints", "Host=db.test;Password=hunter2"}, true},
		{[]string{"endpoints", "hunter2,hunter2"}, true},
		{[]string{"endpoints", "127.0.0.1:1,,hunter2"}, true},
	} {
		if got := refusedFlag(t, append(c.flags, "rate", "10/s")...); (got == "endpoints") != c.isRefused || got != "" && !c.isRefused {
			t.Errorf("%q: got an error about %q", c.flags, got)
		}
	}
}

func TestOptionsOfAConnectionStringAreNoSecret(t *testing.T) {
	for text, want := range map[string]string{
		"rediss://:hunter2x@a:1,b:2/0?ssl_ca_certs=/ca.crt":  "rediss://***@a:1,b:2/0?ssl_ca_certs=/ca.crt",
		"postgres://a/app?sslmode=require&password=hunter2x": "postgres://a/app?sslmode=require&password=***",
		"postgres://a/app?sslpassword=hunter2x":              "postgres://a/app?sslpassword=***",
		"a:1?hunter2x":                                       "***",
	} {
		if got := SecretsIn([]string{"--endpoints", text}, nil).Redact("use " + text); got != "use "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestUserWithTheNameOfItsDatabaseIsNoSecret(t *testing.T) {
	for line, want := range map[string]string{
		"--endpoints postgresql://postgres@a/app":          "postgres, seed 42",
		"--server postgres --user postgres":                "postgres, seed 42",
		"--server=postgres --user=postgres":                "postgres, seed 42",
		"--endpoints postgresql://postgres:postgres@a/app": "***, seed 42",
		"--endpoints redis://postgres@a":                   "***, seed 42",
		"--server postgres --user app:postgres":            "***, seed 42",
		"--server redis --user postgres":                   "***, seed 42",
	} {
		if got := SecretsIn(strings.Fields(line), nil).Redact("postgres, seed 42"); got != want {
			t.Errorf("with %s, got %q, want %q", line, got, want)
		}
	}
}
