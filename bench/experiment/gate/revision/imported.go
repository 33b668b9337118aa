package revision

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"strings"

	"github.com/consbench/consbench/bench/internal/run/environment"
)

// identifyImport gives consbench a version in all later results, if this is a user's program that takes it from a
// local directory. Go records no version for such a module, so a checksum of its source stands for one. The binary must
// match the working tree. Outside that tree, the version stays unknown.
func identifyImport(ctx context.Context) error {
	info := ownBuild()
	isOurs := strings.HasPrefix(info.Main.Path, OwnModule+"/")
	if isOurs || environment.Modules()[OwnModule] != environment.Unversioned {
		return nil
	}
	module, err := findSource(ctx, info)
	if err != nil || module == "" {
		return err
	}
	sum, err := importedChecksum(ctx, module)
	if err != nil {
		return fmt.Errorf("cannot identify the version of consbench in this program: %w", err)
	}
	environment.KnowVersion(OwnModule, fmt.Sprintf("source checksum %.4x", sum))
	return nil
}

// importedChecksum returns a checksum of the consbench source that a module builds with. It covers what package cmd
// needs on one fixed platform, so it is the same on all machines, and for a clone and its copy in vendor.
func importedChecksum(ctx context.Context, module string) ([]byte, error) {
	const listFiles = `{{if and .Module (eq .Module.Path "` + OwnModule + `")}}` +
		`{{range .GoFiles}}{{$.Dir}}/{{println .}}{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{println .}}{{end}}{{end}}`
	platform := []string{"GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=0"}
	paths, err := outputWithEnv(ctx, platform, module, "go", "list", "-deps", "-tags=", "-f", listFiles, OwnModule+"/cmd")
	if err != nil {
		return nil, err
	}
	hash := sha256.New()
	for path := range strings.Lines(paths) {
		text, err := os.ReadFile(strings.TrimSpace(path))
		if err != nil {
			return nil, err
		}
		hash.Write(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))) // Git may convert line endings on Windows.
	}
	return hash.Sum(nil), nil
}
