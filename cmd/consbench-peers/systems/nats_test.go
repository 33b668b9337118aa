package systems

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/consbench/consbench/bench/smr"
)

func TestNATSAddressHidesSecrets(t *testing.T) {
	for endpoint, want := range map[string]string{
		"nats://u:secret@a:1":      "nats://a:1",
		"tls://secret@a":           "tls://a:4222",
		"u:secret/#%@x@[::1]:2":    "nats://[::1]:2",
		"nats://u:secret":          "",
		"http://u:secret@a:1":      "",
		"nats://u:secret@a:secret": "",
		"":                         "",
	} {
		a, err := parseNATSAddress(endpoint)
		if want == "" && (err == nil || strings.Contains(err.Error(), "secret")) {
			t.Errorf("%q: got the error %v, want one without the secret", endpoint, err)
		} else if want != "" && (err != nil || a.String() != want || a.login == nil) {
			t.Errorf("%q: got %v and the error %v, want %s with credentials", endpoint, a, err, want)
		}
	}
}

func TestNATSStreamAcceptsAnyPrefix(t *testing.T) {
	for _, prefix := range []string{"consbench/x/", "/a//b.c/x/", "$SYS/> *\r\né/x/", "/", strings.Repeat("long", 100) + "/"} {
		s := newNATSStream(prefix)
		if strings.ContainsAny(s.name, ". */>\\\r\n") || len(s.name) > 100 {
			t.Errorf("%q: the stream name %q is invalid", prefix, s.name)
		}
		key := prefix + "a.b *>%+"
		subject := s.subject(key)
		if strings.ContainsAny(subject, "$ *>\r\n") || strings.Contains("."+subject, "..") || s.key(subject) != key {
			t.Errorf("%q has the subject %q, which decodes to %q", key, subject, s.key(subject))
		}
	}
}

func TestNATSPlanReducesOnlyWhatWasRefused(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		code     jetstream.ErrorCode
		text     string
		replicas int
		want     *jetstream.StreamConfig // nil if Prepare must fail
	}{
		{natsNoPeers, "no suitable peers", 4, &jetstream.StreamConfig{Replicas: 3, MaxBytes: gib, Duplicates: time.Hour}},
		{natsNoPeers, "no suitable peers", 3, nil},
		{natsNoPeers, "insufficient storage", 3, &jetstream.StreamConfig{Replicas: 3, MaxBytes: gib / 2, Duplicates: time.Hour}},
		{natsNotClustered, "", 5, &jetstream.StreamConfig{Replicas: 1, MaxBytes: gib, Duplicates: time.Hour}},
		{natsInvalidConfig, "duplicates window can not be larger then server limit of 5m0s", 3, &jetstream.StreamConfig{Replicas: 3, MaxBytes: gib, Duplicates: 5 * time.Minute}},
		{natsInvalidConfig, "duplicates window can not be larger then server limit of 1s", 3, nil},
		{natsTooManyStreams, "", 5, nil},
	} {
		got := jetstream.StreamConfig{Replicas: c.replicas, MaxBytes: gib, Duplicates: time.Hour}
		err := natsPlan{leastReplicas: 3, wantedBytes: gib}.reduce(&got, &jetstream.APIError{ErrorCode: c.code, Description: c.text})
		if (err != nil) != (c.want == nil) || err == nil && (got.Replicas != c.want.Replicas || got.MaxBytes != c.want.MaxBytes || got.Duplicates != c.want.Duplicates) {
			t.Errorf("%d %q: got %d replicas, %d bytes, a window of %v and the error %v", c.code, c.text, got.Replicas, got.MaxBytes, got.Duplicates, err)
		}
	}
}

func TestNATSErrorsKeepUnknownOutcomesUnknown(t *testing.T) {
	for response, refused := range map[string]bool{
		`{"error":{"err_code":10077,"description":"maximum bytes exceeded"}}`:  true,
		`{"error":{"err_code":10002,"description":"account limits exceeded"}}`: true,
		`{"error":{"err_code":10077,"description":"input/output error"}}`:      false,
		`{"error":{"err_code":10158,"description":"id is in process"}}`:        false,
		`hello`: false,
	} {
		if err := decodeNATS([]byte(response), nil); err == nil || errors.Is(err, smr.ErrRefused) != refused || errors.Is(err, smr.ErrNotApplied) != refused {
			t.Errorf("%s: got %v", response, err)
		}
	}
}

func TestNATSServerStatesItsDurability(t *testing.T) {
	c := smr.ServerConfig{ID: 1, Clients: []string{"a:1"}, Peers: []string{"a:2"}}
	for version, synced := range map[string]bool{"nats-server: v2.9.10\n": false, "nats-server: v2.10.0\n": true, "": true} {
		s := natsServerOfVersion(c, version)
		if strings.Contains(s.Files["nats.conf"], "sync_interval") != synced || strings.Contains(s.Setup, "every message is synced") != synced {
			t.Errorf("%q: got %q with the configuration\n%s", version, s.Setup, s.Files["nats.conf"])
		}
	}
	c.Peers = append(c.Peers, "a:3")
	for version, synced := range map[string]bool{"nats-server: v2.10.22\n": false, "nats-server: v2.10.23\n": true, "nats-server: v2.11.0\n": true} {
		if s := natsServerOfVersion(c, version); strings.Contains(s.Setup, "every message is synced") != synced {
			t.Errorf("%q: a cluster has the setup %q", version, s.Setup)
		}
	}
}
