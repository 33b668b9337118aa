package described

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/shellword"
	"github.com/consbench/consbench/bench/support/suggest"
)

// Operands are the values of the placeholders that change with each request.
type Operands = protocol.Operands

// The names of the operands, in the order of their fields. A read has the first of them, a write two, and a compare-and-set three.
var operandNames = []string{"key", "value", "expected", memberID, keyList}

// memberID is the operand of an operation: the ID under which the servers list its target.
const memberID = "target.member_id"

func inPattern(_, value string) string { return regexp.QuoteMeta(value) }

var (
	plainWord = regexp.MustCompile(`^[\w./:+=-]+$`)
	// closedQuotes matches the start of a shell command up to a quotation that is still open.
	closedQuotes = regexp.MustCompile(`(?s)^(?:[^'"\\]|\\.|'[^']*'|"(?:[^"\\]|\\.)*")*`)
)

// inShell quotes a value. Within the user's own quotes, it closes them first and opens them again. It does not
// understand the rest of the shell's grammar, so all values are plain words except for {env.NAME} and the quotes of
// the encoding json.
func inShell(before, value string) string {
	if plainWord.MatchString(value) {
		return value
	}
	open := before[len(closedQuotes.FindString(before)):]
	quote := open[:min(len(open), 1)]
	return quote + shellword.QuotePOSIX(value) + quote
}

// encodings holds what may follow the colon in a placeholder.
var encodings = map[string]func(string) string{
	"":       func(value string) string { return value },
	"base64": func(value string) string { return base64.StdEncoding.EncodeToString([]byte(value)) },
	"json": func(value string) string {
		quoted, _ := json.Marshal(value) // A string can always be encoded.
		return string(quoted)
	},
}

// placeholder matches {name} and {name:encoding}. It also matches the texts that only look like them: a variable of
// the shell, and a name in double braces, which stands for one in single braces.
var placeholder = regexp.MustCompile(`\$\{\w+\}|\{(\{[a-z][\w.:]*\})\}|\{([a-z][\w.]*)(?::([a-z]\w*))?\}`)

// list is a template that is repeated for several nodes.
type list struct {
	each      *yaml.Node
	path      string
	others    bool // it leaves out the node for which it is expanded
	separator string
}

// expansion is a template under construction.
type expansion struct {
	protocol.Template
	escape   protocol.Escape
	operands []string // those that may occur
}

// expand returns the template for text, which is the value of n or a part of it.
func (d *decoder) expand(n *yaml.Node, path, text string, escape protocol.Escape, operands []string) protocol.Template {
	e := expansion{escape: escape, operands: operands}
	d.appendText(&e, n, path, text, d.server.ID, d.lists)
	return e.Template
}

// appendText adds a text to e, with the placeholders of one node.
func (d *decoder) appendText(e *expansion, n *yaml.Node, path, text string, id smr.NodeID, lists map[string]list) {
	values := d.placeholders(d.layout, id)
	if d.target != smr.None {
		for name, value := range d.ownPlaceholders(d.layout, d.target) {
			values["target."+name] = value
		}
	}
	ofLeader := d.leaderPlaceholders(values)
	maps.Copy(values, ofLeader)
	for {
		at := placeholder.FindStringIndex(text)
		if at == nil {
			e.Tail += text
			return
		}
		match := placeholder.FindStringSubmatch(text)
		whole, literal, name, encode := match[0], match[1], match[2], encodings[match[3]]
		e.Tail += text[:at[0]]
		text = text[at[1]:]
		value, isFixed := values[name]
		l, isList := lists[name]
		if !isFixed && !isList { // The description's own names come first.
			value, isFixed = d.loginValues[name]
		}
		variable := variablePlaceholder.FindStringSubmatch(name)
		switch operand := slices.Index(operandNames, name); {
		case name == "":
			e.Tail += cmp.Or(literal, whole)
		case encode == nil:
			d.misplaced(n, path, whole, "the encodings are base64 and json")
		case isFixed:
			e.Tail += e.escape(e.Tail, encode(value))
			d.Advertises = d.Advertises || strings.Contains(name, advertised)
			d.namesLeader = d.namesLeader || ofLeader[name] != ""
			d.UsesDir = d.UsesDir || name == "dir"
			d.UsesTimers = d.UsesTimers || strings.HasPrefix(name, "election_")
		case variable != nil:
			d.appendVariable(e, n, path, whole, variable[1], encode)
		case slices.Contains(e.operands, name):
			escape := e.escape
			escaped := func(value string) string { return escape("", encode(value)) }
			e.Parts = append(e.Parts, protocol.Part{Before: e.Tail, Operand: operand, Encode: escaped})
			e.Tail = ""
		case isList && match[3] != "":
			d.misplaced(n, path, whole, "a list has no encoding; put that on the placeholders in the list")
		case isList:
			d.appendList(e, l)
		case d.leader == smr.None && d.isOfLeader(name):
			d.misplaced(n, path, whole, "the leader changes during a run, so it has a value only under the key commands")
		case name == "run_id":
			d.misplaced(n, path, whole, "it has a value only for running servers, whose server config has cleanup instead of start")
		case name == memberID:
			d.misplaced(n, path, whole, "it has a value only in the requests promote, remove and transfer")
		case name == keyList:
			d.misplaced(n, path, whole, "it has a value only in the request "+readMany)
		case operand >= 0:
			d.misplaced(n, path, whole, "it has no value here; the message that read sends has {key}, that of write also {value}, "+
				"and that of cas also {expected}")
		default:
			known := slices.Concat(slices.Sorted(maps.Keys(values)), slices.Sorted(maps.Keys(lists)), e.operands)
			hint := cmp.Or(suggest.Hint(name, known), "; for the text itself, write {"+whole+"}")
			d.misplaced(n, path, whole, "unknown placeholder"+hint)
		}
	}
}

// appendList adds the items of a list to e. They cannot contain further lists.
func (d *decoder) appendList(e *expansion, l list) {
	separator := ""
	for _, id := range d.layout.Members {
		if !l.others || id != d.server.ID {
			e.Tail += separator
			d.appendText(e, l.each, l.path, l.each.Value, id, nil)
			separator = l.separator
		}
	}
}

// misplaced records an error about a placeholder in n. It reports each only once, although a list is expanded often.
func (d *decoder) misplaced(n *yaml.Node, path, placeholder, why string) {
	if d.reported[path+placeholder] {
		return
	}
	d.reported[path+placeholder] = true
	line, column := d.Within(n, strings.Index(n.Value, placeholder))
	d.AtPosition(line, column, path, "%s: %s", placeholder, why)
}
