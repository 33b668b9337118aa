package node

import (
	"reflect"
	"regexp"
	"strings"
)

// The kinds of messages in the node protocol.
const (
	replication = "replication"
	election    = "election"
	heartbeat   = "heartbeat"
	catchUp     = "catch-up"
)

const unknownTerm = -1

// An observation is what the name and the arguments of an RPC reveal. Each solution defines its own RPCs, so this
// relies on names like those in the Raft paper. It affects the counts of messages and the phases of elections, but
// no check of correctness.
type observation struct {
	from    string // empty if this node is the caller
	kind    string
	preVote bool
	term    int // of the caller, or unknownTerm
}

// termField matches the usual names of the caller's term, but not those of an entry's term.
var termField = regexp.MustCompile(`(?i)^(cur|curr|current|leader|candidate)?_?term$`)

func describe(method string, args reflect.Value) observation {
	o := observation{kind: heartbeat, term: unknownTerm}
	o.inspect(args)
	switch name := strings.ToLower(method); {
	case strings.Contains(name, "vote"):
		o.kind = election
		o.preVote = strings.Contains(name, "prevote")
	case strings.Contains(name, "snap"):
		o.kind = catchUp
	}
	return o
}

// inspect looks for entries and for the term in a struct. Its own term takes precedence over that of a nested struct.
func (o *observation) inspect(args reflect.Value) {
	args = reflect.Indirect(args)
	if args.Kind() != reflect.Struct {
		return
	}
	term := o.term
	for i := range args.NumField() {
		field, value := args.Type().Field(i), args.Field(i)
		isTerm := term == unknownTerm && termField.MatchString(field.Name)
		switch {
		case !field.IsExported(): // It is not sent.
		case isTerm && value.CanInt():
			term = int(value.Int())
		case isTerm && value.CanUint():
			term = int(value.Uint())
		case value.Kind() == reflect.Slice && value.Len() > 0:
			o.kind = replication
		default:
			o.inspect(value)
		}
	}
	if term != unknownTerm {
		o.term = term
	}
}
