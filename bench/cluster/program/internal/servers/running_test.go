package servers

import (
	"strings"
	"testing"
)

func TestUnencryptedWarning(t *testing.T) {
	loopback := []string{"127.0.0.1:1", "127.8.9.1:1", "[::1]:1", "localhost:1"}
	if text := unencryptedWarning(loopback); text != "" {
		t.Errorf("loopback addresses have the warning %q", text)
	}
	for _, remote := range []string{"192.0.2.1:1", "localhost.test:1", "[2001:db8::1]:1"} {
		text := unencryptedWarning(append(loopback, remote))
		if !strings.Contains(text, remote) || strings.Contains(text, loopback[0]) {
			t.Errorf("%s has the warning %q", remote, text)
		}
	}
}
