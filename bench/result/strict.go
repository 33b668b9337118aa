package result

import (
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/strictjson"
)

// FormatError describes invalid data in a result file and its position.
type FormatError = strictjson.FormatError

// Unmarshal is a strict version of json.Unmarshal. It rejects unknown and duplicate fields, and
// missing fields that are not tagged omitempty. It checks the stored configurations. Errors are of type
// [FormatError]. It completes an older file with [Upgrade].
func Unmarshal(data []byte, v any) error {
	if err := strictjson.Unmarshal(data, v); err != nil {
		return err
	}
	if err := ValidateConfigs(v); err != nil {
		return err
	}
	Upgrade(v)
	return nil
}

// wrong returns a [FormatError] for a value that has the right type but is invalid.
func wrong(field, format string, args ...any) error {
	return &FormatError{Field: field, Offset: -1, Msg: fmt.Sprintf(format, args...)}
}
