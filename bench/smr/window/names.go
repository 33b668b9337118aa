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
		count++
		switch {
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

// mostDescribed is the maximum number of entries that Describe lists.
const mostDescribed = 8

// Describe formats the index, ballot and value of the first encoded entries in run, for a transcript.
// formatBallot returns the protocol's notation for a ballot, such as "term 3".
func Describe(run []byte, formatBallot func(uint64) string) string {
	var words []string
	for len(run) > 0 && len(words) < mostDescribed {
		e, rest, err := Decode(run)
		if err != nil {
			return "truncated or corrupt entries"
		}
		words = append(words, fmt.Sprintf("%d of %s = %s", e.Index, formatBallot(e.Ballot), e.DescribeValue()))
		run = rest
	}
	switch {
	case len(words) == 0:
		return "no entries"
	case len(run) > 0:
		words = append(words, "...")
	}
	return "entries " + strings.Join(words, ", ")
}

// DescribeValue formats the commands or the membership in the entry.
func (e *Encoded) DescribeValue() string {
	if !e.Membership {
		return smr.Name(e.Data)
	}
	m, err := smr.ParseMembership(e.Data, smr.MaxNodes)
	if err != nil {
		return "invalid membership"
	}
	return "membership (" + m.String() + ")"
}
