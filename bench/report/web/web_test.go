package web

import (
	"math"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
)

func written(t *testing.T, documents ...*doc.Document) string {
	t.Helper()
	var b strings.Builder
	if err := Write(&b, documents...); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// inOrder fails if a page does not have the texts, one after the other.
func inOrder(t *testing.T, page string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		_, rest, found := strings.Cut(page, text)
		if !found {
			t.Errorf("no %q after what stands before it", text)
			continue
		}
		page = rest
	}
}

// TestTop: a page begins with what does not count, what the result comes to, and the key figures,
// wherever they stand in the document.
func TestTop(t *testing.T) {
	d := &doc.Document{Kind: "Gate", Title: "It failed", Tone: doc.Bad, Keys: &doc.Table{
		Title: "Medians.", Columns: []doc.Column{{Name: "run"}, {Name: "throughput"}},
		Rows: [][]doc.Cell{{{Text: "raft", Style: 2}, {Value: 5, Unit: doc.PerSecond, Void: true}}},
	}, Sections: []doc.Section{
		{Blocks: []doc.Block{doc.Text("conditions")}},
		{Name: "Details", Blocks: []doc.Block{doc.Text("more"), doc.Finding("One is faster."), doc.Facts{{Label: "INCORRECT", Items: []string{"raft", "paxos"}, Alarm: true}}}},
		{Summary: true, Blocks: []doc.Block{doc.Note("sums up")}},
	}}
	inOrder(t, written(t, d), `<a href="#`, "Details</a>", ">Gate</p>", `class="bad">It failed</h1>`, ">INCORRECT: raft; paxos.</p>", ">One is faster.</p>",
		`<th scope="row">`, `class="marker"`, "raft</th>", `<td class="void">5.00/s</td>`, "Medians.", "sums up", "conditions", "Details</h2>", "more")
}

// TestSections: neighbours of one name share a heading, and folded ones have a title each.
func TestSections(t *testing.T) {
	section := func(title, name string, folded bool) doc.Section {
		return doc.Section{Title: title, Name: name, Folded: folded, Blocks: []doc.Block{doc.Text("of " + title)}}
	}
	page := written(t, &doc.Document{Title: "t", Sections: []doc.Section{section("a", "Runs", true), section("b", "Runs", true), section("Other", "", false)}})
	inOrder(t, page, ">Runs</h2>", "<summary>a</summary><noscript>", "of a", "<summary>b</summary>", "of b", ">Other</h2>", "of Other")
	if n := strings.Count(page, "Runs</h2>"); n != 1 {
		t.Errorf("%d headings", n)
	}
}

// TestFigures: a figure has its values as a table, those of its curves if it has none; tables of a
// section with the same chart are drawn as one.
func TestFigures(t *testing.T) {
	chart := doc.Chart{Kind: doc.Changes, Title: "Ratios"}
	table := func(title string, ratio float64) *doc.Table {
		return &doc.Table{Title: title, Chart: chart, Columns: make([]doc.Column, 2), Rows: [][]doc.Cell{{doc.Words("p50"), {Value: ratio, Unit: doc.Ratio}}}}
	}
	curve := doc.Curve{Name: "raft", X: []float64{1, 2}, Y: []float64{3e6, math.NaN()}}
	page := written(t, &doc.Document{Title: "t", Sections: []doc.Section{{Name: "s", Blocks: []doc.Block{
		&doc.Figure{Title: "Latency", X: doc.Axis{Title: "clients"}, Panels: []doc.Panel{{Y: doc.Axis{Unit: doc.Nanoseconds}, Curves: []doc.Curve{curve}}}},
		table("one", 1.5), table("two", .5),
	}}}})
	inOrder(t, page, ">Latency</h3>", "Values as a table", ">clients</th>", ">raft</th>", ">1.00</th><td>3.00ms</td>", ">2.00</th><td></td>",
		">Ratios</h3>", ">one</text>", "1.500</text>", ">two</text>", "0.500</text>", ">one</th>", ">two</th>")
	if n := strings.Count(page, "<figure "); n != 2 {
		t.Errorf("%d figures", n)
	}
}

// TestFolded: of folded tables the only one of a chart has its values, others are folded on their own.
func TestFolded(t *testing.T) {
	table := func(title string) *doc.Table {
		return &doc.Table{
			Title: title, Folded: true, Chart: doc.Chart{Kind: doc.Changes, Title: "Ratios"},
			Columns: make([]doc.Column, 2), Rows: [][]doc.Cell{{doc.Words("p50"), {Value: 2, Unit: doc.Ratio}}},
		}
	}
	section := func(blocks ...doc.Block) *doc.Document {
		return &doc.Document{Title: "t", Sections: []doc.Section{{Name: "s", Blocks: blocks}}}
	}
	page := written(t, section(table("one")))
	inOrder(t, page, ">Ratios</h3>", "Values as a table", ">2.000</td>", "</figure>")
	if strings.Contains(page, "<summary>one</summary>") {
		t.Error("the table of the chart stands twice")
	}
	inOrder(t, written(t, section(table("one"), table("two"))), ">Ratios</h3>", "</figure>", "<summary>one</summary>", ">2.000</td>", "<summary>two</summary>", ">2.000</td>")
}

// TestPolicy: a page loads nothing, and its policy allows one style sheet and one script, so it has no
// attributes with styles or handlers.
func TestPolicy(t *testing.T) {
	page := written(t, &doc.Document{Title: "t", Sections: []doc.Section{{Blocks: []doc.Block{
		&doc.Table{Columns: make([]doc.Column, 2), Rows: [][]doc.Cell{{doc.Words("1-2ms"), {Value: .5, Unit: doc.Bar}}}},
	}}}})
	if !strings.Contains(page, `content="default-src &#39;none&#39;; style-src &#39;sha256-`) {
		t.Error("no policy")
	}
	page = regexp.MustCompile(`(?s)<(style|script)>.*?</(style|script)>`).ReplaceAllString(page, "")
	if bad := regexp.MustCompile(`<[^>]* (style|on[a-z]+|src)=`).FindString(page); bad != "" {
		t.Errorf("the policy forbids %s", bad)
	}
}

// TestMarkdown: what Markdown would take for markup is text, alarms and findings come first, and what is
// folded can be opened.
func TestMarkdown(t *testing.T) {
	var b strings.Builder
	d := &doc.Document{Title: "The gate failed", Keys: &doc.Table{Columns: []doc.Column{{Name: "run"}}, Rows: [][]doc.Cell{{doc.Words("raft")}}}, Sections: []doc.Section{
		{Title: "a*b*", Blocks: []doc.Block{
			doc.Facts{{Label: "fail", Tone: doc.Bad, Items: []string{"[x](y)", "<b>"}}, {Label: "Left out", Alarm: true, Items: []string{"a run"}}, {Label: "Rerun", Command: true, Items: []string{"consbench", "run *"}}},
			&doc.Table{Title: "Metric", Columns: make([]doc.Column, 3), Rows: [][]doc.Cell{{doc.Words("a|b"), {Value: 2e6, Unit: doc.Nanoseconds, Note: "±1%"}, {Unit: doc.Bar}}}, Notes: []string{"below"}},
		}},
		{Name: "More", Folded: true, Blocks: []doc.Block{doc.Text("text")}},
		{Summary: true, Blocks: []doc.Block{doc.Finding("1 failed."), doc.Note("small")}},
	}}
	err := Markdown(&b, "@me.json", d)
	const want = `### ´@me.json´: The gate failed

**Left out: a run**

1 failed.

| run |
|---|
| raft |

(small)

#### ´a*b*´

- **Fail**: ´[x](y)´; ´<b>´

Rerun:

    consbench run *

| Metric | |
|---|---:|
| <code>a&#124;b</code> | 2.00ms <sub>±1%</sub> |
| <sub>below</sub> | |

<details><summary>More</summary>

text

</details>
`
	if got := strings.ReplaceAll(b.String(), "`", "´"); err != nil || got != want {
		t.Errorf("%v\n%s\nwant\n%s", err, got, want)
	}
}

// TestCells: bars and small curves are drawn in their cells, and notes stand below their rows.
func TestCells(t *testing.T) {
	page := written(t, &doc.Document{Title: "t", Sections: []doc.Section{{Blocks: []doc.Block{&doc.Table{
		Columns: make([]doc.Column, 3), Notes: []string{"slow disk"},
		Rows: [][]doc.Cell{{doc.Words("a"), {Value: .25, Unit: doc.Bar}, {Series: []float64{1, 3, 2}, Unit: doc.Sparkline}}, {doc.Words("b"), {}, {}}},
	}}}}})
	inOrder(t, page, ">a</th>", `<rect class="bar s0" width="25%"`, `<path class="curve s0" d="M1 7l49-6l49 3"/>`, `<th scope="row" colspan="3"> <small>slow disk</small></th>`, ">b</th>")
}

func TestFlagsStayWhole(t *testing.T) {
	text := doc.Text("<b>A warm-up needs --sync-latency (or -d).")
	page := written(t, &doc.Document{Sections: []doc.Section{{Blocks: []doc.Block{text}}}})
	inOrder(t, page, `&lt;b&gt;A warm-up needs <span class="whole">--sync-latency</span> (or <span class="whole">-d</span>).`)
}
