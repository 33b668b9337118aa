//go:build !js

package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestUTF16WithoutAMarkIsRefused checks that the error names the file and the fix.
func TestUTF16WithoutAMarkIsRefused(t *testing.T) {
	for flag, text := range map[string]string{
		"--rate-file":    "time,rate\n0,100\n1,200\n",
		"--topology":     "region,a,b\na,1,2\nb,2,1\n",
		"--sync-latency": `{"fio version": "fio-3.33"}`,
	} {
		path := filepath.Join(t.TempDir(), "input.txt")
		littleEndian := strings.Join(strings.Split(text, ""), "\x00") + "\x00"
		if err := os.WriteFile(path, []byte(littleEndian), 0o644); err != nil {
			t.Fatal(err)
		}
		var stdout, stderr strings.Builder
		status := Main(protocols, []string{"run", flag, path}, &stdout, &stderr)
		message := stderr.String()
		if status != 2 || !strings.Contains(message, path) || !strings.Contains(message, "save it as UTF-8") {
			t.Errorf("%s: status %d: %s", flag, status, message)
		}
	}
}
