// Command dist builds the release files for every platform, without any packaging tools:
//
//	consbench_VERSION_OS_ARCH.tar.gz or .zip   both programs, the manual, examples, completions and notices
//	consbench_VERSION_ARCH.deb                 the same files as a Debian package
//	consbench_VERSION_image_ARCH.tar           a container image (FROM scratch) for docker load
//	checksums.txt                              checksums for sha256sum -c
//
// The flag -only restricts the build to some platforms. The build is reproducible: the same commit
// and Go version produce the same bytes.
//
// With -install, it installs the files for this machine under a prefix instead.
package main

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
)

// target is a system and a processor, by the names of Go.
type target struct{ system, processor string }

// String returns the target in the form that -only accepts.
func (t target) String() string { return t.system + "/" + t.processor }

// env returns the variables with which Go builds a static binary for the target.
func (t target) env() []string {
	return []string{"CGO_ENABLED=0", "GOOS=" + t.system, "GOARCH=" + t.processor}
}

var targets = []target{
	{"linux", "amd64"}, {"linux", "arm64"},
	{"darwin", "amd64"}, {"darwin", "arm64"},
	{"windows", "amd64"}, {"windows", "arm64"},
}

// sourceDir is the root of the repository.
const sourceDir = "../.."

// release is what all files have in common.
type release struct {
	out         string
	tag         string    // the version that the programs report
	version     string    // the tag without a leading v
	when        time.Time // of every file in an archive
	manual      []file    // see readManual
	manPages    []file
	completions []file
	page        []file // the WebAssembly files for consbench play
	sums        strings.Builder
}

func newRelease(tag string, when time.Time) (*release, error) {
	r := &release{tag: tag, version: strings.TrimPrefix(tag, "v"), when: when}
	return r, r.generateCommon()
}

func main() {
	log.SetFlags(0)
	out := flag.String("o", "../../dist", "output directory")
	version := flag.String("version", "", "version that the binary reports (required)")
	only := flag.String("only", "", "comma-separated list of platforms to build, such as linux/amd64 (default: all)")
	prefix := flag.String("install", "", "install under this directory, such as /usr/local, instead of building release files")
	flag.Parse()
	if *version == "" || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	var err error
	if *prefix != "" {
		err = install(*prefix, *version)
	} else {
		err = run(*out, *version, *only)
	}
	if err != nil {
		log.Fatal("dist: ", err)
	}
}

func run(out, version, only string) error {
	chosen := lists.Filter(targets, func(t target) bool { return only == "" || slices.Contains(strings.Split(only, ","), t.String()) })
	if len(chosen) == 0 {
		return fmt.Errorf("-only: %q matches no platform; choose from %v", only, targets)
	}
	when, err := committed(sourceDir)
	if err != nil {
		return err
	}
	r, err := newRelease(version, when)
	if err != nil {
		return err
	}
	r.out = out
	if err := os.MkdirAll(r.out, 0o755); err != nil {
		return err
	}
	for _, t := range chosen {
		if err := r.target(t); err != nil {
			return fmt.Errorf("%v: %w", t, err)
		}
	}
	return os.WriteFile(filepath.Join(r.out, "checksums.txt"), []byte(r.sums.String()), 0o644)
}

// committed is when the commit was made, or what SOURCE_DATE_EPOCH says.
func committed(source string) (time.Time, error) {
	text := os.Getenv("SOURCE_DATE_EPOCH")
	if text == "" {
		said, err := output(source, nil, "git", "log", "-1", "--format=%ct")
		if err != nil {
			return time.Time{}, fmt.Errorf("%w\nto build outside a Git clone, set SOURCE_DATE_EPOCH", err)
		}
		text = strings.TrimSpace(string(said))
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return time.Time{}, fmt.Errorf("invalid release time %q; set SOURCE_DATE_EPOCH to a number of seconds since 1970", text)
	}
	return time.Unix(seconds, 0).UTC(), nil
}

// target creates the files for one platform.
func (r *release) target(t target) error {
	b, err := r.build(t)
	if err != nil {
		return err
	}
	if err := r.archive(b); err != nil || t.system != "linux" {
		return err
	}
	if err := r.deb(b); err != nil {
		return err
	}
	return r.image(b)
}

// save writes a file of the release and notes its checksum.
func (r *release) save(name string, data []byte) error {
	fmt.Fprintf(&r.sums, "%x  %s\n", sha256.Sum256(data), name)
	fmt.Printf("%6.1f MB  %s\n", float64(len(data))/1e6, name)
	return os.WriteFile(filepath.Join(r.out, name), data, 0o644)
}

// output runs a command in dir with additional variables, and returns its standard output.
func output(dir string, env []string, name string, args ...string) ([]byte, error) {
	c := exec.Command(name, args...)
	c.Dir, c.Env = dir, append(os.Environ(), env...)
	return child.Output(c)
}
