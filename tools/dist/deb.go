package main

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
)

const (
	homepage       = "https://github.com/consbench/consbench"
	debDescription = `benchmark for replicated logs
consbench runs Raft and several variants of Paxos under a workload with
injected faults, in simulation, in process or over TCP. It reports latency,
throughput and failover times. The manual is in /usr/share/consbench.`
)

// deb creates a Debian package.
func (r *release) deb(b *build) error {
	staging, err := os.MkdirTemp("", "consbench-deb-") // nfpm reads the contents from disk
	if err != nil {
		return err
	}
	defer os.RemoveAll(staging)
	contents := r.installed(b, "vendor-completions")
	if err := writeFiles(staging, contents); err != nil {
		return err
	}
	info := nfpm.WithDefaults(&nfpm.Info{
		Name:            "consbench",
		Version:         r.debVersion(),
		VersionSchema:   "none",
		Arch:            b.processor,
		Maintainer:      "consbench <" + homepage + ">",
		Section:         "utils",
		Priority:        "optional",
		Homepage:        homepage,
		Description:     debDescription,
		MTime:           r.when,
		DisableGlobbing: true,
	})
	for _, f := range contents {
		info.Contents = append(info.Contents, &files.Content{
			Source:      filepath.Join(staging, f.name),
			Destination: "/usr/" + f.name,
			FileInfo:    &files.ContentFileInfo{Mode: fs.FileMode(f.mode), MTime: r.when},
		})
	}
	var out bytes.Buffer
	if err := deb.Default.Package(info, &out); err != nil {
		return err
	}
	return r.save(fmt.Sprintf("consbench_%s_%s.deb", r.version, b.processor), out.Bytes())
}

// debVersion begins with a digit and is higher for a later commit, as Debian asks for.
func (r *release) debVersion() string {
	if number, commit, isDevelopment := strings.Cut(r.version, "-dev"); isDevelopment { // A tilde sorts before the release.
		return number + "~dev." + r.when.Format("20060102150405") + strings.ReplaceAll(commit, "-", "+")
	}
	if regexp.MustCompile(`^[0-9]+\.`).MatchString(r.version) {
		return strings.ReplaceAll(r.version, "-", "+")
	}
	return "0~" + r.when.Format("20060102150405") + "." + strings.ReplaceAll(r.version, "-", "+")
}
