package sheet

import (
	"regexp"
	"slices"
	"strings"
)

var (
	number = regexp.MustCompile(`^~?([0-9.,'’\x{a0}\x{202f}]*[0-9][.,]?)([eE][-+]?[0-9]+)?[\s\x{a0}]*([\pL/][\pL/ ]*)?$`)
	// grouped matches a number whose separator could mark either thousands or decimals.
	grouped = regexp.MustCompile(`^[1-9][0-9]{0,2}[.,][0-9]{3}$`)
	// thousands matches a number with thousands separators.
	thousands = regexp.MustCompile(`^[0-9]{1,3}([.,'’\x{a0}\x{202f}][0-9]{3})+$`)
	ungroup   = strings.NewReplacer(".", "", ",", "", "'", "", "’", "", "\u00a0", "", "\u202f", "")
)

// Missing reports whether s is a placeholder for a missing value.
func Missing(s string) bool {
	return slices.Contains([]string{"", "-", "–", "—", "--", "n/a", "na", "nan", "null", "none", "x"}, strings.ToLower(s))
}

// Number is a number without a sign as a cell spells it. Its value depends on the decimal mark of its table.
type Number struct {
	digits, exponent string
	Unit             string // the words after the number; may be empty
}

// SplitNumber splits text such as "1,220.5 ms". It reports whether the text is a number.
func SplitNumber(text string) (Number, bool) {
	m := number.FindStringSubmatch(text)
	if m == nil {
		return Number{}, false
	}
	return Number{digits: m[1], exponent: m[2], Unit: m[3]}, true
}

// Plain returns n without its unit, for strconv.ParseFloat. decimal is the result of [DecimalMark].
func (n Number) Plain(decimal string) string {
	whole, fraction := n.digits, ""
	if decimal != "" {
		whole, fraction, _ = strings.Cut(n.digits, decimal)
	}
	if thousands.MatchString(whole) {
		whole = ungroup.Replace(whole)
	}
	return whole + "." + fraction + n.exponent
}

// DecimalMark returns the decimal mark of the numbers in some cells, or "" if none has one. A number such as 1.220 is
// ambiguous and does not decide it, unless plausible rejects the digits 1220. noun names the numbers in errors.
func DecimalMark(all []Cell, separator rune, noun string, plausible func(digits, unit string) bool) (string, error) {
	var open *Cell
	decimal := ""
	for i, c := range all {
		marks := strings.Count(c.Text, ".") + strings.Count(c.Text, ",")
		agrees := decimal != "" && marks == 1 && strings.Contains(c.Text, decimal)
		if marks == 0 || agrees || strings.Contains(c.Text, ":") { // Such a cell decides nothing, and splitting it is slow.
			continue
		}
		n, _ := SplitNumber(c.Text)
		at := strings.LastIndexAny(n.digits, ".,")
		if at < 0 {
			continue
		}
		mark := n.digits[at : at+1]
		switch {
		case strings.Count(n.digits, mark) > 1: // Only a thousands separator can repeat.
			mark = otherMark(mark)
		case n.exponent == "" && grouped.MatchString(n.digits) && plausible(ungroup.Replace(n.digits), n.Unit):
			if open == nil {
				open = &all[i]
			}
			continue
		}
		if decimal != "" && decimal != mark {
			return "", c.Errorf("%q: earlier %s use %q as the decimal mark", c.Text, noun, decimal)
		}
		decimal = mark
	}
	if open == nil || decimal != "" {
		return decimal, nil
	}
	if strings.Contains(open.Text, ".") && strings.ContainsRune(",| ", separator) { // no such table has decimal commas
		return ".", nil
	}
	n, _ := SplitNumber(open.Text)
	whole, fraction := n.digits[:len(n.digits)-4], n.digits[len(n.digits)-3:]
	return "", open.Errorf("%q is ambiguous: write %s%s or %s.%s0", open.Text, whole, fraction, whole, fraction)
}

func otherMark(mark string) string {
	if mark == "." {
		return ","
	}
	return "."
}
