package scenario

import (
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
)

// faults adds one Setting for each fault in text, which must be valid.
func (d *decoder) faults(n *yaml.Node, option, text, path string) {
	pos := 0
	for one := range strings.SplitSeq(text, ";") {
		if word := strings.TrimSpace(one); word != "" {
			line, column := d.Within(n, pos+strings.Index(one, word))
			d.Settings = append(d.Settings, Setting{option, word, path, line, column, nil})
		}
		pos += len(one) + 1
	}
}

// mostExamples is the number of errors in a file that show a valid fault. Finding one takes a search.
const mostExamples = 20

// refused records why a value is invalid. For faults, it records each error with its position
// within the text.
func (d *decoder) refused(n *yaml.Node, err error, path string) {
	for _, one := range config.Flatten(err) {
		if p, ok := one.(*fault.ParseError); ok {
			line, column := d.Within(n, p.Pos)
			message := p.Msg
			if d.examples < mostExamples {
				d.examples++
				message += "; " + p.Advice()
			}
			d.AtPosition(line, column, path, "%q: %s", strictyaml.Clip(n.Value), message)
			continue
		}
		firstLine, _, _ := strings.Cut(one.Error(), "\n")
		d.At(n, path, "%s", firstLine)
	}
}
