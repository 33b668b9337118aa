package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"
)

// TestInstall installs the last commit with go install, from a module proxy of files.
func TestInstall(t *testing.T) {
	const path = "github.com/consbench/consbench"
	proxy, bin := t.TempDir(), t.TempDir()
	at := filepath.Join(proxy, path, "@v")
	if err := os.MkdirAll(at, 0o755); err != nil {
		t.Fatal(err)
	}
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	packed, err := os.Create(filepath.Join(at, version+".zip"))
	if err != nil {
		t.Fatal(err)
	}
	sources := t.TempDir()
	shell(t, root, "git", "archive", "-o", filepath.Join(sources, "all.tar"), "HEAD")
	shell(t, sources, "tar", "xf", "all.tar")
	shell(t, sources, "rm", "all.tar")
	if err := zip.CreateFromDir(packed, module.Version{Path: path, Version: version}, sources); err != nil {
		t.Fatal(err)
	}
	if err := packed.Close(); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"list": version + "\n", version + ".info": `{"Version":"` + version + `"}`, version + ".mod": shell(t, root, "git", "show", "HEAD:go.mod"),
	} {
		if err := os.WriteFile(filepath.Join(at, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	env := strings.Fields(shell(t, root, "go", "env", "GOMODCACHE", "GOPROXY", "GOCACHE"))
	c := exec.Command("go", "install", path+"/cmd/consbench@latest")
	c.Dir = bin
	c.Env = append(os.Environ(), "GOBIN="+bin, "GOMODCACHE="+t.TempDir(), "GOFLAGS=-modcacherw -trimpath", "GOSUMDB=off", "GOWORK=off",
		"GOPROXY=file://"+proxy+",file://"+env[0]+"/cache/download,"+env[1])
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	mainJob(t, filepath.Join(bin, "consbench"))
	plays(t, filepath.Join(bin, "consbench"), append(c.Env, "GOCACHE="+env[2])...) // builds the program of the page
}

// TestMakeInstall installs into a staging directory whose name has a space. It then uses every topic, every
// scenario and every example in the help. With -short, it leaves out the expensive examples.
func TestMakeInstall(t *testing.T) {
	bin := installation(*installedBin)
	if bin == "" {
		staging := filepath.Join(t.TempDir(), "staging area")
		shell(t, sourceDir, "make", "install", "DESTDIR="+staging, "PREFIX=/opt", "VERSION="+version)
		checkInstalled(t, filepath.Join(staging, "opt/bin"), filepath.Join(staging, "opt/share/consbench"))
		bin = installation(filepath.Join(staging, "opt/bin"))
	}
	t.Run("topics", bin.checkTopics)
	t.Run("scenarios", bin.checkScenarios)
	t.Run("examples", bin.checkExamples)
}
