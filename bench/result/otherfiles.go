package result

import "strings"

// IsCaseSchema reports whether schema is any version of the cases that consbench check saves.
func IsCaseSchema(schema string) bool { return strings.HasPrefix(schema, "consbench.case/") }

// OtherFile returns an error that says which command reads a file with the given schema, if
// consbench writes such files but does not show them as results. Otherwise it returns nil.
func OtherFile(schema string) error {
	if IsCaseSchema(schema) {
		return &OtherFileError{"a case that consbench check saved, not a result; run it with consbench check --replay FILE, or view it with consbench play FILE --open"}
	}
	what, known := map[string]string{
		"consbench.cost/v1":  "a cost model, not a result; use it with consbench run --cost FILE",
		"consbench.trial/v1": "a trial of the regression gate, not a result; consbench gate --self-test tests the gate on this machine",
		"consbench.trend/v1": "the JSON output of consbench history trend, not a result; run that command on the store to see it as a report",
		SweepDiffSchema:      "the difference of two sweeps, not a result; give the two sweeps to consbench history diff to see it as a report",
	}[schema]
	if !known {
		return nil
	}
	return &OtherFileError{what}
}

// An OtherFileError reports a file that consbench wrote but that is not a result.
type OtherFileError struct{ what string }

func (e *OtherFileError) Error() string { return "is " + e.what }
