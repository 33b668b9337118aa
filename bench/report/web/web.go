// Package web renders documents as a self-contained HTML page or as GitHub-flavored Markdown.
//
// A page makes no network requests. Its content security policy (default-src 'none') allows only the
// inline style sheet and script, by their hashes. Figures and tables work without the script, which
// adds tooltips for the pointer and the arrow keys, and a button that saves a figure.
//
// A page starts with alarms about invalid results, then the conclusion and the key figures. Documents
// may contain untrusted names, so all HTML is generated with html/template.
package web

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // the style sheet, the script and the template
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
)

var (
	// Colors is the part of the style sheet that defines the light and dark themes as custom
	// properties for colours and typefaces.
	//
	//go:embed colors.css
	Colors string
	// Head is the template "head", which starts every page. It uses Title, Policy and Style.
	//
	//go:embed head.html
	Head string
	//go:embed style.css
	rules string
	//go:embed script.js
	scriptSource string
	//go:embed links.js
	links string // added only if a figure has a link
	//go:embed page.html
	source string
)

var style = Colors + rules

// sourceLayout matches what only a reader of the script needs: its indentation, and the lines with only a comment.
var sourceLayout = regexp.MustCompile(`(?m)^ *(//.*\n)?`)

var script = sourceLayout.ReplaceAllString(scriptSource, "")

var pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{"prose": prose}).Parse(Head + source))

// flagName matches a flag and the character before it. The limit on its length lets it fit on a narrow screen.
var flagName = regexp.MustCompile(`(^|[^\w-])(--?[a-z][a-z0-9-]{0,30})`)

// prose escapes a text and marks its flags, because browsers would otherwise break lines after their dashes.
func prose(text any) template.HTML {
	escaped := template.HTMLEscapeString(fmt.Sprint(text))
	return template.HTML(flagName.ReplaceAllString(escaped, `$1<span class="whole">$2</span>`))
}

// policy returns a content security policy that allows only the style sheet and the given script.
func policy(script string) string {
	return "default-src 'none'; style-src " + Hash(style) + "; script-src " + Hash(script) + "; img-src data:; base-uri 'none'; form-action 'none'"
}

// Hash returns the content security policy source that allows an inline script or style sheet.
func Hash(text string) string {
	// A browser converts line endings before it computes the hash. The embedded files may have been saved with CRLF.
	text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
	sum := sha256.Sum256([]byte(text))
	return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
}

// page is what the template shows.
type page struct {
	Title, Policy string
	Style         template.CSS
	Script        template.JS
	Articles      []*article
}

// article is one document.
type article struct {
	ID, Kind, Title, Class string
	Alarms                 []string
	Findings               []doc.Finding
	Keys                   *table
	Blocks                 []block // below the key figures
	Sections               []*section
}

// Name returns the entry of the article in the table of contents.
func (a *article) Name() string {
	if a.Kind == "" {
		return a.Title
	}
	return a.Kind + ": " + a.Title
}

// Write writes a page of documents, one below the other.
func Write(w io.Writer, documents ...*doc.Document) error {
	p, m := &page{Style: template.CSS(style)}, &maker{}
	var titles []string
	for _, d := range documents {
		d.Clean()
		p.Articles = append(p.Articles, m.article(d))
		titles = append(titles, d.Title)
	}
	p.Title = strings.Join(titles, "; ")
	code := script
	if m.links {
		code += links
	}
	p.Policy, p.Script = policy(code), template.JS(code)
	var out bytes.Buffer
	if err := pageTemplate.Execute(&out, p); err != nil {
		return fmt.Errorf("cannot render the HTML page: %w", err)
	}
	_, err := w.Write(out.Bytes())
	return err
}

// maker converts documents to template data.
type maker struct {
	ids   int
	links bool // some figure has one
}

// id returns a new element ID with the given prefix.
func (m *maker) id(letter string) string {
	m.ids++
	return letter + "-" + strconv.Itoa(m.ids)
}

// classes maps tones to CSS classes.
var classes = [...]string{doc.Plain: "", doc.Good: "good", doc.Doubt: "doubt", doc.Bad: "bad"}

func (m *maker) article(d *doc.Document) *article {
	a := &article{ID: m.id("a"), Kind: d.Kind, Title: d.Title, Class: classes[d.Tone]}
	for _, s := range d.Sections {
		main, _ := s.Split(doc.Page)
		a.Findings = append(a.Findings, doc.Only[doc.Finding](main)...)
	}
	if d.Keys != nil {
		a.Keys = newTable(d.Keys, "keys", "Key metrics")
		a.Keys.Caption = ""
		if d.Keys.Title != "" {
			a.Blocks = append(a.Blocks, block{Note: d.Keys.Title})
		}
		if len(d.Keys.Rows) > 4 {
			a.Keys.Class += " many"
		}
	}
	for _, s := range d.Ordered(true) {
		m.section(a, s)
	}
	return a
}
