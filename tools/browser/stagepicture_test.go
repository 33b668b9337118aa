package browser

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/consbench/consbench/bench/report/web/webtest"
)

// TestPicturesStage takes the picture in docs/guides/learn.md, of the stage in the middle of an
// election, if the page or its topics have changed: make pictures.
func TestPicturesStage(t *testing.T) {
	if *pictures == "" {
		t.Skip("only for make pictures")
	}
	known, err := webtest.ReadTaken(*pictures)
	if err != nil {
		t.Fatal(err)
	}
	const name = "stage"
	file := filepath.Join(*pictures, name+".png")
	source := stageSource(t)
	old, _ := os.ReadFile(file)
	if known[name].Source == source && known[name].Picture == webtest.Hash(old) {
		return
	}
	b := open(t)
	b.at(stage(t), "#topic=raft-election&at=173500000", 1000, "light")
	b.do(chromedp.EmulateViewport(1000, 780))
	data := b.run(chromedp.CaptureScreenshot())
	if err := os.WriteFile(file, data, 0o644); err != nil {
		t.Fatal(err)
	}
	known[name] = webtest.Taken{Picture: webtest.Hash(data), Source: source}
	if err := webtest.WriteTaken(*pictures, known); err != nil {
		t.Fatal(err)
	}
	t.Logf("%s: %d bytes", file, len(data))
}

// stageSource is a hash of what the stage is made of: its page, and the topics.
func stageSource(t *testing.T) string {
	t.Helper()
	var all strings.Builder
	for _, pattern := range []string{"page/*.css", "page/*.js", "page/*.html", "lessons/raft.go"} {
		files, err := filepath.Glob(filepath.Join("../../bench/play", pattern))
		if err != nil || len(files) == 0 {
			t.Fatalf("%s: %d files, %v", pattern, len(files), err)
		}
		for _, file := range files {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			all.Write(text)
		}
	}
	return webtest.Hash(all.String())
}
