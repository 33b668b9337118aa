package window

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// mostNames is the maximum number of entries that Names lists.
const mostNames = 2

// Names returns a diagram label for the encoded entries in run, such as "red, blue +3". It
// returns "" if there are none.
func Names(run []byte) string {
	var names []string
	count := 0
	for len(run) > 0 {
		e, rest, err := Peek(run)
		if err != nil {
			break
		}
		switch count++; {
		case count > mostNames:
		case e.Membership:
			names = append(names, "membership")
		default:
			names = append(names, smr.Unquoted(smr.Name(e.Data)))
		}
		run = rest
	}
	text := strings.Join(names, ", ")
	if count > mostNames {
		text += fmt.Sprintf(" +%d", count-mostNames)
	}
	return text
}
