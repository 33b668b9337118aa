// Package doc defines a document model that separates the content of a report from its format.
//
// The content packages build a [Document] from a result and know nothing about output formats. The
// renderers know nothing about metrics: package term writes terminal text, and package web writes HTML
// and Markdown.
//
// A report is built once. Each of its parts has a [Level], by which a renderer decides whether to show, omit or
// fold it.
//
// Text in a document has no markup or colors. It may contain µs, ± and ×, which a renderer replaces if
// it must write ASCII. A no-break space (U+00A0) keeps two words on one line.
package doc

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/lists"
)

// Document is the report of one result.
type Document struct {
	Kind     string // the type of report, such as "Comparison"; may be empty
	Title    string
	Tone     Tone // the tone of the title, if it is a verdict
	Sections []Section

	// Keys is an optional table of key figures, for formats that show it below the findings. It only
	// repeats information from the sections.
	Keys *Table

	// Conditions says what was measured, for charts that are shown without the rest of the document.
	Conditions []string
	// Problems repeats for such charts the sentences that qualify their figures.
	Problems []string
	// Warnings are further reasons to doubt such charts, which show the first sentence of each.
	Warnings []string
	// Remarks go only into the description of such charts.
	Remarks []string
}

// Ordered returns the sections with the summary first or last.
func (d *Document) Ordered(summaryFirst bool) []*Section {
	sections := func(summary bool) []*Section {
		return lists.Filter(lists.Pointers(d.Sections), func(s *Section) bool { return s.Summary == summary })
	}
	return append(sections(summaryFirst), sections(!summaryFirst)...)
}

// Blocks returns the blocks of all sections.
func (d *Document) Blocks() []Block {
	return lists.FlatMap(d.Sections, func(s Section) []Block { return s.Blocks })
}

// Only returns the blocks of type T, whatever their level.
func Only[T Block](blocks []Block) (out []T) {
	for _, b := range blocks {
		switch b := b.(type) {
		case *Leveled:
			out = append(out, Only[T](b.Blocks)...)
		case T:
			out = append(out, b)
		}
	}
	return out
}

// Section is a heading and its blocks.
type Section struct {
	Title string

	// Name is the heading in formats that have a table of contents. It defaults to Title.
	Name string

	Level Level

	// Folded collapses the section in formats that support it.
	Folded bool

	// Summary marks the section that summarizes the others. It comes first on a page, and last
	// on a terminal, where the last lines stay visible.
	Summary bool

	Blocks []Block
}

// Add appends blocks to the section. It ignores nil, empty texts, empty lists of facts and tables without rows.
func (s *Section) Add(blocks ...Block) {
	s.Blocks = append(s.Blocks, lists.Filter(blocks, hasContent)...)
}

func hasContent(b Block) bool {
	switch b := b.(type) {
	case Facts:
		return len(b) > 0
	case *Table:
		return b != nil && len(b.Rows) > 0
	case *Figure:
		return b != nil
	case *Leveled:
		return len(b.Blocks) > 0
	}
	return b != nil && b != Text("") && b != Finding("") && b != Note("")
}

// Block is one of [Text], [Finding], [Note], [Facts], [*Table], [*Figure] and [*Leveled].
type Block interface{ block() }

// Text is a paragraph.
type Text string

// Finding is a paragraph that states a conclusion. Pages show all findings at the top, in the order of
// their sections.
type Finding string

// Note is a remark in small print about the preceding block.
type Note string

// Facts is a list of labeled statements.
type Facts []Fact

// Labeled returns one fact with the items, or no fact if they have no text.
func Labeled(label string, items ...string) Facts { return Plain.Labeled(label, items...) }

// Labeled is like the function [Labeled] for a fact in tone t.
func (t Tone) Labeled(label string, items ...string) Facts {
	if cmp.Or(items...) == "" {
		return nil
	}
	return Facts{t.Fact(label, items...)}
}

// Fact returns a fact in tone t.
func (t Tone) Fact(label string, items ...string) Fact {
	return Fact{Label: label, Tone: t, Items: items}
}

// Command returns one fact with the words of a shell command, or no fact if there are none.
func Command(label string, words []string) Facts {
	if len(words) == 0 {
		return nil
	}
	return Facts{{Label: label, Items: words, Command: true}}
}

// ExplainMasks returns the words of a command, followed by a comment if it needs secrets that were removed.
func ExplainMasks(words []string) []string {
	if !slices.ContainsFunc(words, config.NeedsSecrets) {
		return words
	}
	return append(slices.Clip(words), "# "+config.MaskNote)
}

// Add appends a fact with the items, unless they have no text.
func (f *Facts) Add(label string, items ...string) { *f = append(*f, Labeled(label, items...)...) }

// Fact is a label and a few short statements, such as Throughput: 9,971 commands/s, over 5s.
type Fact struct {
	Label string // renderers may capitalize it, so it must not contain user-supplied names
	Tone  Tone
	Items []string // lines break between items if possible
	Level Level

	// Series is drawn as a sparkline after the items on a terminal, if there is room. Its scale starts at 0, and NaN
	// leaves a blank.
	Series []float64

	// Command marks Items as the words of a shell command. It is wrapped so that it can still
	// be pasted into a shell.
	Command bool

	// Path marks the first of Items as the path of a file. It is never broken, so that it can be copied.
	Path bool

	// Alarm marks a fact that invalidates results, such as an incorrect run. Pages show it at
	// the top.
	Alarm bool
}

// Text joins the items with semicolons. An item that ends in a colon introduces the next one.
func (f *Fact) Text() string {
	var text strings.Builder
	for i, item := range f.Items {
		switch {
		case i == 0:
		case strings.HasSuffix(f.Items[i-1], ":"):
			text.WriteString(" ")
		default:
			text.WriteString("; ")
		}
		text.WriteString(item)
	}
	return text.String()
}

// Tone classifies text as good, doubtful or bad. Each format maps tones to its own colors.
type Tone uint8

// Tones.
const (
	Plain Tone = iota
	Good
	Doubt // uncertain or incomplete
	Bad
)

// Figure is a plot of stacked panels that share a horizontal axis. Panels whose vertical axes have the
// same title also share their vertical scale.
type Figure struct {
	Title, Caption string
	Heading        string // replaces Title where there is room for a longer one; may be empty
	Description    string // the text alternative; it defaults to Caption
	Key            string // replaces Caption where there is little room; may be empty
	File           string // names the file of the figure instead of its heading; may be empty

	// Extra marks a figure that repeats a table of the document. A terminal draws it only if all
	// plots are requested.
	Extra bool

	X      Axis
	Panels []Panel
	Lanes  []Lane // shown along the horizontal axis

	// Values is the data of the figure as a table. If it is nil, the points of the curves are used.
	Values *Table
}

// Style selects the color and marker of related curves, bars and names in all figures of a document.
// Styles start at 1; for example, everything about the second run has style 2. With style 0, the
// renderer picks one that differs from the others in the panel.
type Style int

// Axis describes the quantity on an axis.
type Axis struct {
	Title string
	Unit  Unit
	To    float64 // the axis reaches at least this far
	Scale Scale
	Ticks []Tick // if not nil, the only labels of a horizontal axis, in ascending order
}

// Tick is a named position on an axis.
type Tick struct {
	Value float64
	Text  string
}

// Format returns the text of the tick at v, or else v in the unit of the axis.
func (a *Axis) Format(v float64) string {
	if t := lists.Find(a.Ticks, func(t Tick) bool { return t.Value == v }); t != nil {
		return t.Text
	}
	return cmp.Or(a.Unit, One).Format(v)
}

// Scale maps values to positions on an axis.
type Scale uint8

// Scales of an axis.
const (
	Linear Scale = iota // begins at 0
	Log                 // logarithmic if the values span more than an order of magnitude, else linear
	Tail                // for quantiles: 0.9, 0.99 and 0.999 are evenly spaced
)

// Panel is a set of curves over one vertical axis.
type Panel struct {
	Title  string // distinguishes the panel; may be empty if the axis title does
	Y      Axis
	Curves []Curve
	Lanes  []Lane // shown in this panel only
	// Link is an optional URL that replays the run. Renderers append a position on the horizontal
	// axis, such as 2.10s.
	Link string
}

// Curve is a line through points. It is interrupted where Y is NaN.
type Curve struct {
	Name   string
	Family string // the shared name of all curves with this style; it defaults to Name
	Style  Style
	X, Y   []float64
	Area   bool     // each value holds until the next point, and the area below is filled unless it is Faint
	Step   bool     // each value holds until the next point
	Faint  bool     // an uncertain continuation of the curve with the same name, or a reference curve
	Texts  []string // a label for each point; if nil, points have no markers and show their values
	Mark   int      // the 1-based index of the point to emphasize, or 0

	// Low and High are nil, or hold the interval around each Y. A point has none unless Low < High.
	Low, High []float64
	// AtLeast is nil, or says for each Y whether it is a lower bound.
	AtLeast []bool
	// Zero holds the intervals in which an area is 0, in ascending order. They can be shorter than its steps.
	Zero []Span
}

// Lane is a row of events of one kind.
type Lane struct {
	Name  string
	Spans []Span
	Bar   bool // its spans are the states of one thing, and are drawn in a row of their own
	// Outages marks spans that must stand out however short they are. Only the longest is labeled.
	Outages bool
}

// Longest returns the longest span. The lane must have one.
func (l *Lane) Longest() Span {
	return slices.MaxFunc(l.Spans, func(a, b Span) int { return cmp.Compare(a.To-a.From, b.To-b.From) })
}

// Span is one event, from From (inclusive) to To (exclusive). Where both are equal it is an instant.
type Span struct {
	From, To float64
	Sign     rune   // an optional character that fills the span, such as the leader's number
	Name     string // the event; it defaults to the name of the lane
	Text     string // details
}

func (Text) block()     {}
func (Finding) block()  {}
func (Note) block()     {}
func (Facts) block()    {}
func (*Table) block()   {}
func (*Figure) block()  {}
func (*Leveled) block() {}
