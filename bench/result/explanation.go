package result

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
)

// Explanation describes the warnings or the findings with one code. It is the source of consbench help CODE, and of the
// tables that make reference writes in docs/reports/sections-and-warnings.md.
//
// The texts are in Markdown, with links relative to that page. A terminal shows them without the targets of the links,
// so they must be clear without those.
type Explanation struct {
	Code     WarningCode
	Category Category
	Severity Severity
	Meaning  string // its first sentence is the summary in consbench help warnings
	Advice   string // what the user can do about it

	// CannotFlatter are the subjects whose metrics this cannot make look better than they are. A met limit on any other
	// metric is inconclusive. If the row names none, every met limit is.
	CannotFlatter measure.Traits
	// Doubt is the reason that such a limit gets, as a clause that can follow "but". It may be empty.
	Doubt string
	Roles Roles
	// OpensBefore moves a warning to the opening of a report, where it precedes the finding with this code.
	OpensBefore WarningCode
}

// Category is the heading under which the manual and the help list a code. Its wording may change between releases.
type Category string

// Categories. All findings are in [CategoryFindings], and the other categories divide the warnings by their subject.
const (
	CategoryFindings  Category = "Findings"
	CategoryFigures   Category = "The results"
	CategorySettings  Category = "Settings and input files"
	CategoryNetwork   Category = "The network"
	CategoryMachine   Category = "The machine"
	CategoryFaults    Category = "Faults, operations and leaders"
	CategoryOwnSystem Category = "Your own system"
)

var explanations = slices.Concat(findingRows, warningRows)

// Explanations returns the explanations of all findings and warnings, in the order of the manual.
func Explanations() []Explanation { return slices.Clone(explanations) }

// Explain returns the explanation of c. It returns false if c is unknown, as a code from a newer release may be.
func (c WarningCode) Explain() (Explanation, bool) {
	for _, row := range explanations {
		if row.Code == c {
			return row, true
		}
	}
	return Explanation{}, false
}
