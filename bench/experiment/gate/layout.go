package gate

import (
	"bytes"
	"encoding/json"
	"io"
	"slices"
)

// The layout of a baseline keeps its diffs short enough to review. A field takes one line unless it is listed here.
var (
	// expandedFields have a line for each member or element, such as a setting, a distribution or a period.
	expandedFields = []string{
		"config", "environment", "expectations", "metrics",
		"latency_ns", "distributions", "periods", "combined_periods", "regions", "sizes", "operations",
	}
	// recordLists also have a line for each member of their elements.
	recordLists = []string{"runs", "settings", "seeds"}
)

// WriteBaseline writes the same JSON value as [result.Write], but with each distribution, series and period on one line.
func WriteBaseline(w io.Writer, file any) error {
	compact, err := json.Marshal(file)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	if err := layOut(&out, compact, "", 1); err != nil {
		return err
	}
	out.WriteByte('\n')
	_, err = out.WriteTo(w)
	return err
}

// expandedLevels returns how many levels of a field's value are spread over several lines.
func expandedLevels(field string) int {
	switch {
	case slices.Contains(recordLists, field):
		return 2
	case slices.Contains(expandedFields, field):
		return 1
	}
	return 0
}

// layOut appends a compact JSON value to out, and spreads the given number of its levels over several lines.
func layOut(out *bytes.Buffer, value json.RawMessage, indent string, levels int) error {
	isObject := value[0] == '{'
	hasParts := (isObject || value[0] == '[') && len(value) > len("{}")
	if levels == 0 || !hasParts {
		out.Write(value)
		return nil
	}
	parts := json.NewDecoder(bytes.NewReader(value))
	if _, err := parts.Token(); err != nil {
		return err
	}
	inner := indent + "  "
	for separator := value[0]; parts.More(); separator = ',' {
		out.WriteByte(separator)
		out.WriteString("\n" + inner)
		partLevels := levels - 1
		if isObject {
			key, err := parts.Token()
			if err != nil {
				return err
			}
			quoted, _ := json.Marshal(key) // A key is a string, which cannot fail.
			out.Write(quoted)
			out.WriteString(": ")
			partLevels = expandedLevels(key.(string))
		}
		var part json.RawMessage
		if err := parts.Decode(&part); err != nil {
			return err
		}
		if err := layOut(out, part, inner, partLevels); err != nil {
			return err
		}
	}
	out.WriteString("\n" + indent)
	out.WriteByte(value[len(value)-1])
	return nil
}
