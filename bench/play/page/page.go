// Package page writes the interactive page of consbench play. The page is a single HTML file that
// contains everything it needs, including the simulator as WebAssembly.
//
//	page.html     the document structure
//	style.css     the style sheet, which uses the colours of package web
//	dom.js        helpers for elements and formatting
//	timeline.js   maps simulated time to playback time
//	link.js       reads and writes the URL fragment
//	program.js    calls the simulator
//	worker.js     the worker in which the simulator runs
//	cluster.js    draws replicas and messages
//	logs.js       draws their logs
//	page.js       playback, and the user's changes to the run
//	menus.js      menus and dialogs
//	start.js      startup and event handlers
//	types.d.ts    the types of the simulator's output
//
// The scripts are plain JavaScript with JSDoc types. The tests in tools/browser type-check them
// and test the page in a browser.
//
// The page makes no network requests. Its Content Security Policy allows only WebAssembly and the
// embedded style sheet and script, which it identifies by their hashes.
package page

import (
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io"
	"net/url"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/play/lessons"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/smr"
)

//go:embed *.js *.css *.html
var files embed.FS

// scripts in the order in which they stand on the page.
var scripts = []string{"dom.js", "timeline.js", "link.js", "program.js", "cluster.js", "logs.js", "page.js", "menus.js", "start.js"}

// Page is the input of [Write].
type Page struct {
	Title     string            `json:"-"`
	Start     string            `json:"start"`     // the [Link] to show first
	Protocols []string          `json:"protocols"` // the protocols in Program
	Usual     []string          `json:"usual"`     // default settings of a custom run, each as name=value
	Topics    []*lessons.Lesson `json:"topics"`
	Ready     []Ready           `json:"ready"`              // precomputed runs, shown before Program has loaded
	Diagrams  []string          `json:"diagrams,omitempty"` // wide and narrow SVG of Ready[0], for a page without Program

	Program []byte `json:"-"` // WebAssembly, compressed with gzip; without it nothing can be changed on the page
	Support string `json:"-"` // wasm_exec.js of the Go that built Program
}

// Ready is the precomputed result of Program for some flags.
type Ready struct {
	Args   []string        `json:"args"`
	Topic  string          `json:"topic"`
	Result json.RawMessage `json:"result"`
}

// Link returns the URL fragment for a run with the given flags, each as --name=value, at a time
// since the cluster started.
func Link(args []string, at smr.Time) string {
	var b strings.Builder
	for _, a := range args {
		name, value, _ := strings.Cut(strings.TrimLeft(a, "-"), "=")
		b.WriteString(url.QueryEscape(name) + "=" + url.QueryEscape(value) + "&")
	}
	return b.String() + "at=" + strconv.FormatInt(int64(at), 10)
}

// Write writes the page.
func Write(w io.Writer, p *Page) error {
	read := func(name string) string {
		text, err := files.ReadFile(name)
		if err != nil {
			panic(err) // it is embedded
		}
		return string(text)
	}
	script := "\"use strict\";\n"
	for _, name := range scripts {
		script += read(name)
	}
	if strings.Contains(strings.ToLower(p.Support), "</script") {
		return errors.New("page: wasm_exec.js contains </script and cannot be embedded")
	}
	data, err := pack(&Page{Start: p.Start, Protocols: list(p.Protocols), Usual: list(p.Usual), Topics: list(p.Topics), Ready: list(p.Ready), Diagrams: p.Diagrams})
	if err != nil {
		return fmt.Errorf("page: %w", err)
	}
	style := web.Colors + read("style.css")
	// A policy allows the worker by where it comes from, for its text differs with the Go that built the program.
	policy := "default-src 'none'; style-src " + web.Hash(style) + "; script-src " + web.Hash(script) + " 'wasm-unsafe-eval'; worker-src blob:; img-src data:; base-uri 'none'; form-action 'none'"
	err = template.Must(template.New("page").Parse(web.Head+read("page.html"))).Execute(w, map[string]any{
		"Title": p.Title, "Policy": policy, "Style": template.CSS(style), "Script": template.JS(script),
		"Data": template.HTML(data), "Worker": template.HTML(read("worker.js")), "Support": template.HTML(p.Support),
		"Program": template.HTML(text(p.Program)), "Fixed": p.Program == nil,
	})
	if err != nil {
		return fmt.Errorf("page: %w", err)
	}
	return nil
}

// list is never null in JSON.
func list[T any](l []T) []T { return append([]T{}, l...) }

// unsafeInHTML lists the ASCII characters that a block of data cannot contain. An HTML parser changes
// NUL and carriage return, and < could end the element.
const unsafeInHTML = "\x00\r<"

// text encodes data with seven bits per byte of UTF-8, which takes 14% less room than base64. Each
// group of seven bits is one ASCII character, unless it is in unsafeInHTML. Such a group shares a
// two-byte character with the next group: 256 + 128 × its position in that list + the next group.
// If it is the last group, 1024 is added to it instead.
func text(data []byte) string {
	var groups []byte
	var pending, n uint // the low n bits of pending are not in a group yet
	for _, b := range data {
		for pending, n = pending<<8|uint(b), n+8; n >= 7; n -= 7 {
			groups = append(groups, byte(pending>>(n-7))&127)
		}
	}
	if n > 0 {
		groups = append(groups, byte(pending<<(7-n))&127)
	}
	var out strings.Builder
	for i := 0; i < len(groups); i++ {
		switch k := strings.IndexByte(unsafeInHTML, groups[i]); {
		case k < 0:
			out.WriteByte(groups[i])
		case i == len(groups)-1:
			out.WriteRune(1024 + rune(groups[i]))
		default:
			i++
			out.WriteRune(256 + 128*rune(k) + rune(groups[i]))
		}
	}
	return out.String()
}

// pack returns v as compressed JSON.
func pack(v any) (string, error) {
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, gzip.BestCompression) // the level is valid
	err := errors.Join(json.NewEncoder(z).Encode(v), z.Close())
	return text(out.Bytes()), err
}
