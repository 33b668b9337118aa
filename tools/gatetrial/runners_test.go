package main

import (
	"cmp"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// branchRepository returns a repository in which the current branch is two commits ahead of the tag "base".
// Its main branch has moved on too.
func branchRepository(t *testing.T) string {
	dir := t.TempDir()
	const commit = "commit --allow-empty -m "
	err := git(t.Context(), dir, "init -b main", commit+"a", "tag base", commit+"b", "checkout -b change base",
		commit+"c", commit+"d", "remote add origin .", "update-server-info")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

// dryRun runs a step of a template with a home directory that does not exist. It prints the commands of go and
// consbench instead of running them.
func dryRun(t *testing.T, dir string, s step, variables ...string) (string, error) {
	script := regexp.MustCompile(`\S*consbench"? gate|go build`).ReplaceAllString(s.Run, "echo")
	temp := t.TempDir()
	cmd := command(t.Context(), dir, "bash", "-ec", script)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + filepath.Join(temp, "missing"), "TMPDIR=" + temp, "RUNNER_TEMP=" + temp}
	for name, value := range s.Env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	cmd.Env = append(cmd.Env, variables...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func templateJobs(t *testing.T, path string) []*job {
	jobs, err := readJobs(filepath.Join(root, path))
	if err != nil {
		t.Fatal(err)
	}
	return jobs
}

// TestTemplatesWithoutAPullRequest runs the gates of a GitHub merge queue and of a GitLab branch pipeline.
func TestTemplatesWithoutAPullRequest(t *testing.T) {
	dir := branchRepository(t)
	hash, err := gitCommand(t.Context(), dir, "rev-parse", "base").Output()
	if err != nil {
		t.Fatal(err)
	}
	base := strings.TrimSpace(string(hash))
	for _, path := range []string{template, "docs/ci/gitlab.yml", execTemplate, execGitLabTemplate} {
		for _, j := range templateJobs(t, path) {
			for _, s := range j.Steps {
				if !s.isGate() {
					continue
				}
				out, err := dryRun(t, dir, s, "QUEUE_BASE="+base, "CI_DEFAULT_BRANCH=main", "CI_PROJECT_DIR="+dir)
				hasBase := j.name == "exact" || j.depth == "0" && strings.Contains(out, "--against "+base)
				checksOwnCode := strings.Contains(out, "--protocol mine") || strings.Contains(out, "--exec ./raft.py")
				if err != nil || !hasBase || !checksOwnCode {
					t.Errorf("%s, job %s: %v\n%s", path, j.name, err, out)
				}
			}
		}
	}
}

// GitLab runs no pipeline that has only the stage .post, and that stage always exists.
func TestGitLabJobsCreateNoPipeline(t *testing.T) {
	for _, path := range []string{"docs/ci/gitlab.yml", execGitLabTemplate} {
		var p pipeline
		if err := decodeFile(filepath.Join(root, path), &p); err != nil {
			t.Fatal(err)
		}
		for name, j := range p {
			for j.Stage == nil && j.Extends != "" {
				j = p[j.Extends]
			}
			if j.Stage != ".post" {
				t.Errorf("%s: %s is in the stage %v", path, name, cmp.Or(j.Stage, "test"))
			}
		}
	}
}

func TestInstallFromAPrivateRepository(t *testing.T) {
	files := http.FileServer(http.Dir(branchRepository(t)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if _, password, _ := r.BasicAuth(); password != "valid" {
			w.Header().Set("WWW-Authenticate", `Basic realm="git"`)
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		files.ServeHTTP(w, r)
	}))
	defer server.Close()
	install := templateJobs(t, execTemplate)[0].Steps[0]
	for _, c := range []struct{ token, revision, want string }{
		{"valid", "base", "./cmd/consbench"},
		{"valid", "", "SOURCE_REVISION: set it"},
		{"", "base", "Authentication failed"},
	} {
		out, err := dryRun(t, t.TempDir(), install,
			"SOURCE_URL="+server.URL+"/.git", "SOURCE_TOKEN="+c.token, "SOURCE_REVISION="+c.revision)
		if !strings.Contains(out, c.want) {
			t.Errorf("%+v: %v\n%s", c, err, out)
		}
	}
}
