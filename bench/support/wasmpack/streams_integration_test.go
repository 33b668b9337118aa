//go:build long

package wasmpack

import (
	"bytes"
	"math/rand/v2"
	"os/exec"
	"testing"
)

// TestIntegrationScript restores random bytes, return addresses, a truncated instruction and a plain module with the page's script.
func TestIntegrationScript(t *testing.T) {
	if _, err := exec.LookPath("node"); err != nil {
		t.Skip("Node.js is not installed; the tests in tools/browser also run the script")
	}
	random := make([]byte, 1<<18)
	_, _ = rand.NewChaCha8([32]byte{}).Read(random) // It cannot fail.
	for i, b := range random {
		if b == 0x0e && i%64 != 0 { // Otherwise long lists would take up nearly all bytes.
			random[i] = 0x10
		}
	}
	truncated, plain := []byte("ab\x0e\x05\x81\x82cd"), []byte("\x00asm\x01\x00\x00\x00")
	addresses := []byte("\x42\x83\x80\xf0\xc0\x02\x42\x08\x42\x80\x80\xf4\xc0\x01\x42\x81\x82\x83\x84\x85")
	for name, c := range map[string]struct{ packed, want []byte }{
		"random":    {separate(random, 100, len(random)-100), random},
		"truncated": {separate(truncated, 2, 6), truncated},
		"addresses": {separate(addresses, 0, len(addresses)), addresses},
		"plain":     {plain, plain},
	} {
		node := exec.Command("node", "-e", Script+`process.stdout.write(restoreModule(new Uint8Array(require("fs").readFileSync(0)).buffer))`)
		node.Stdin = bytes.NewReader(c.packed)
		if got, err := node.Output(); err != nil || !bytes.Equal(got, c.want) {
			t.Errorf("%s: the script returned %d bytes that differ from the original %d; error: %v", name, len(got), len(c.want), err)
		}
	}
}
