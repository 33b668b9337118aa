package export

import (
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/sheet"
)

// cell makes text safe for a spreadsheet: no control characters, and nothing that would be taken for a formula.
func cell(s string) string { return sheet.Text(doc.Clean(s)) }

// comment makes text a part of a comment line in a histogram log, whose readers
// look for #[StartTime: and #[BaseTime: anywhere in it.
func comment(s string) string { return strings.ReplaceAll(doc.Clean(s), "#", `\x23`) }
