package main

import (
	"bytes"
	"compress/gzip"
	"crypto/md5" // required by dpkg, which uses it only to detect corruption
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// debCompletions maps each completion script that Debian has a place for to its path in /usr/share.
var debCompletions = map[string]string{
	"consbench.bash": "bash-completion/completions/consbench",
	"_consbench":     "zsh/vendor-completions/_consbench",
	"consbench.fish": "fish/vendor_completions.d/consbench.fish",
}

// deb creates a Debian package, which is an ar archive of two tar archives; see deb(5).
func (r *release) deb(t target, program file, notices []byte) error {
	share := []file{{"doc/consbench/copyright", 0o644, notices}}
	for _, f := range r.completions {
		if name, ok := debCompletions[f.name]; ok {
			share = append(share, file{name, f.mode, f.data})
		}
	}
	for _, f := range r.manual {
		share = append(share, file{"man/man1/" + f.name + ".gz", f.mode, compressed(f.data, gzip.BestCompression)})
	}
	files := slices.Concat(under("usr/bin", program), under("usr/lib/consbench", r.page...), under("usr/share", share...))
	size, sums := 0, ""
	for _, f := range files {
		size += len(f.data)
		sums += fmt.Sprintf("%x  %s\n", md5.Sum(f.data), f.name)
	}
	version := r.debVersion()
	control := fmt.Sprintf(`Package: consbench
Version: %s
Architecture: %s
Maintainer: consbench <https://github.com/consbench/consbench>
Installed-Size: %d
Section: utils
Priority: optional
Homepage: https://github.com/consbench/consbench
Description: benchmark for replicated logs
 consbench runs Raft, Multi-Paxos and Paxos under a workload with injected
 faults, in simulation, in process or over TCP. It reports latency, throughput
 and failover times.
`, version, t.processor, (size+1023)/1024)
	about, err := tarGzip([]file{{"control", 0o644, []byte(control)}, {"md5sums", 0o644, []byte(sums)}}, r.when)
	if err != nil {
		return err
	}
	data, err := tarGzip(files, r.when)
	if err != nil {
		return err
	}
	out := bytes.NewBufferString("!<arch>\n")
	for _, member := range []file{{"debian-binary", 0, []byte("2.0\n")}, {"control.tar.gz", 0, about}, {"data.tar.gz", 0, data}} {
		fmt.Fprintf(out, "%-16s%-12d%-6d%-6d%-8s%-10d`\n", member.name, r.when.Unix(), 0, 0, "100644", len(member.data))
		out.Write(member.data)
		if len(member.data)%2 == 1 {
			out.WriteByte('\n')
		}
	}
	return r.save(fmt.Sprintf("consbench_%s_%s.deb", r.version, t.processor), out.Bytes())
}

// debVersion begins with a digit and is higher for a later commit, as Debian asks for.
func (r *release) debVersion() string {
	if regexp.MustCompile(`^[0-9]+\.`).MatchString(r.version) {
		return strings.ReplaceAll(r.version, "-", "+")
	}
	return "0~" + r.when.Format("20060102150405") + "." + strings.ReplaceAll(r.version, "-", "+")
}
