package doc

import (
	"slices"
	"strings"
)

// Table is rows of cells. Each row has a cell for every column.
type Table struct {
	Title   string // also the heading of the first column, if that has no name
	Columns []Column
	Rows    [][]Cell

	// List marks a table of independent rows. On a terminal its rows are not indented, so that
	// tools such as cut can read the first column.
	List bool

	// ByRow makes the cells of each row share a time unit on a terminal, for example for one metric in
	// several runs. By default, the cells of each column share one.
	ByRow bool

	// Notes is empty or has one entry per row, which is shown in small print below that row. Long
	// notes may be truncated.
	Notes []string

	Tight  bool  // in a default report, no blank line separates the table from the block above it
	Folded bool  // collapse the table in formats that support it
	Chart  Chart // drawn in formats that support charts
}

// Chart describes how to draw the values of a table. Tables in one section share a chart if their
// charts have the same title.
type Chart struct {
	Kind           ChartKind // 0 means no chart
	Title, Caption string
	File           string // as in [Figure]

	// InWords, if not nil, rewords the text cells that go into the titles of groups of bars.
	InWords func(string) string
}

// ChartKind is a kind of chart.
type ChartKind uint8

// Kinds of charts.
const (
	Changes    ChartKind = iota + 1 // a point for the [Ratio] or [Change] of each row, with its interval
	Stages                          // a bar for each row, in parts that end at the values of its columns with Stage
	Bars                            // a group for each row, and in it a bar for each value; groups have scales of their own
	ScaledBars                      // like Bars, but all groups share one scale
	Stacked                         // a bar for each row, in parts whose lengths are the values of its columns with Stage
)

// Column describes the heading, alignment and priority of a table column.
type Column struct {
	Name  string
	Words bool // aligned left, as the first column always is; figures are aligned right
	Level Level

	// Optional orders the columns that are dropped from a table that is too wide: the highest
	// number goes first, and 0 is never dropped. A column with [WideOnly] or more appears only
	// in wide output.
	Optional int

	// Least is the width to which long texts may be truncated before columns are dropped. With 0,
	// texts are not truncated.
	Least int

	// Annotated marks a column of values that are each followed by their note. The values line up, and so do
	// the notes. Its name may be broken after punctuation.
	Annotated bool

	Stage bool  // its times are segments of the bars of a [Stages] or [Stacked] chart
	Style Style // the style of its bars in a chart
}

// WideOnly is the lowest [Column.Optional] of columns that only wide outputs show.
const WideOnly = 10

// Cell is text or, if it has a unit, a value.
type Cell struct {
	Text  string // shown instead of the value if both are set
	Value float64
	Unit  Unit
	Tone  Tone
	Note  string // small print, such as the spread of the value
	Void  bool   // the value is not valid
	Link  string // the URL that replays the event behind the value
	Style Style  // the style of the run or curve that the cell names
	Level Level  // in the first cell of a row, the level of that row

	Nested  bool // it names a part of the nearest row above that is not nested, and is indented
	AtLeast bool // the value is only a lower bound, and is shown as >10s

	Series []float64 // of a [Sparkline]

	// Low and High are the range or confidence interval of the value. Both are 0 if it has none.
	Low, High   float64
	HighAtLeast bool // High is only a lower bound
}

// Words is a cell of text.
func Words(s string) Cell { return Cell{Text: s} }

// Cell is a cell of a value in unit u.
func (u Unit) Cell[N number](v N) Cell { return Cell{Value: float64(v), Unit: u} }

// Time is a cell of a time in nanoseconds, or an empty one if ns is nil.
func Time(ns *int64) Cell {
	if ns == nil {
		return Cell{}
	}
	return Nanoseconds.Cell(*ns)
}

// Bound marks the text of a value as a lower bound if atLeast is set: >10s.
func Bound(text string, atLeast bool) string {
	if atLeast && text != "" {
		return ">" + text
	}
	return text
}

// Format returns the value of the cell as text, and marks a lower bound.
func (c Cell) Format() string { return Bound(c.Unit.Format(c.Value), c.AtLeast) }

// Empty reports whether the cell has nothing to show.
func (c *Cell) Empty() bool { return c.Text == "" && c.Unit == "" && c.Note == "" }

// Bounded reports whether the value has bounds.
func (c *Cell) Bounded() bool { return c.Low != 0 || c.High != 0 }

// SmallPrint returns the interval of the cell and its note. It may lack either.
func (c *Cell) SmallPrint() string {
	if !c.Bounded() {
		return c.Note
	}
	interval := c.Unit.Between(c.Low, c.High)
	if c.Unit == Change || c.HighAtLeast {
		interval = c.Unit.Format(c.Low) + " to " + Bound(c.Unit.Format(c.High), c.HighAtLeast)
	}
	return strings.TrimSpace(interval + " " + c.Note)
}

// Texts returns the cells as text, without their small print. Each time has the unit that suits it, so
// a figure reads the same in every table, chart and sentence.
func (t *Table) Texts() [][]string {
	return t.texts(func(row, column int) string { return Duration(t.Rows[row][column].Value) })
}

// TextsInSharedUnits is like [Table.Texts], but makes times easy to compare without a chart. The whole
// table uses one unit if that suits all of them. Otherwise each column has its own unit, or each row
// if ByRow is set.
func (t *Table) TextsInSharedUnits() [][]string {
	group := func(row, column int) int {
		if t.ByRow {
			return row
		}
		return column
	}
	var all []float64
	grouped := map[int][]float64{}
	for r, row := range t.Rows {
		for c, cell := range row {
			if cell.Unit == Nanoseconds && cell.Text == "" {
				all = append(all, cell.Value)
				grouped[group(r, c)] = append(grouped[group(r, c)], cell.Value)
			}
		}
	}
	common, hasCommon := oneUnit(all)
	return t.texts(func(row, column int) string {
		ns := t.Rows[row][column].Value
		if hasCommon && !t.ByRow {
			return common.format(ns)
		}
		if shared := sharedUnit(grouped[group(row, column)]); !shared.overflows(ns) {
			return shared.format(ns)
		}
		return Duration(ns)
	})
}

func (t *Table) texts(formatTime func(row, column int) string) [][]string {
	out := make([][]string, len(t.Rows))
	for r, row := range t.Rows {
		out[r] = make([]string, len(row))
		for c, cell := range row {
			switch {
			case cell.Unit == "" || cell.Unit.Drawn() || cell.Text != "":
				out[r][c] = cell.Text
			case cell.Unit != Nanoseconds:
				out[r][c] = cell.Unit.Format(cell.Value)
			default:
				out[r][c] = formatTime(r, c)
			}
			if cell.Text == "" {
				out[r][c] = Bound(out[r][c], cell.AtLeast)
			}
		}
	}
	return out
}

// Compact removes the columns in which every cell is empty.
func (t *Table) Compact() {
	for c := len(t.Columns) - 1; c > 0; c-- {
		if slices.ContainsFunc(t.Rows, func(row []Cell) bool { return !row[c].Empty() }) {
			continue
		}
		t.Columns = slices.Delete(t.Columns, c, c+1)
		for i := range t.Rows {
			t.Rows[i] = slices.Delete(t.Rows[i], c, c+1)
		}
	}
}

// AddKnown appends a row with a name and values, unless all the values are empty.
func (t *Table) AddKnown(name Cell, values []Cell) {
	if slices.ContainsFunc(values, func(c Cell) bool { return !c.Empty() }) {
		t.Rows = append(t.Rows, append([]Cell{name}, values...))
	}
}
