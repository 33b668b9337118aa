// Package program runs the consbench-peers binary and writes Markdown pages. The cells and places
// commands share it.
package program

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/support/atomicfile"
)

// Result runs the binary at path with args in dir, and decodes its JSON result into v. The result passes
// through a temporary file there. If the command fails, the error includes its output.
func Result(path, dir string, v any, args ...string) error {
	file, err := os.CreateTemp(dir, "result-*.json")
	if err != nil {
		return err
	}
	file.Close()
	defer os.Remove(file.Name())
	command := exec.Command(path, append(args, "--quiet", "--output", filepath.Base(file.Name()))...)
	command.Dir = filepath.Dir(file.Name())
	if command.Path, err = filepath.Abs(command.Path); err != nil {
		return err
	}
	output, err := command.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s %s: %w\n%s", filepath.Base(path), args[0], err, output)
	}
	text, err := os.ReadFile(file.Name())
	if err != nil {
		return err
	}
	return json.Unmarshal(text, v)
}

// Write writes a document to a file as Markdown.
func Write(path, title string, d *doc.Document) error {
	text, err := Markdown(title, d)
	if err != nil {
		return err
	}
	return atomicfile.WriteFile(path, []byte(text))
}

// embeddedHeading matches the start of a heading of web.Markdown, whose output is meant to be part of another page.
var embeddedHeading = regexp.MustCompile(`(?m)^###`)

// Markdown renders a document as a page of its own, whose headings begin at level 1.
func Markdown(title string, d *doc.Document) (string, error) {
	var text strings.Builder
	err := web.Markdown(&text, title, d)
	return embeddedHeading.ReplaceAllString(text.String(), "#"), err
}
