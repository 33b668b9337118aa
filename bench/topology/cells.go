package topology

import (
	"bytes"
	"fmt"
	"regexp"

	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/support/textfile"
)

type cell = sheet.Cell

// table is the cells of a topology file.
type table struct{ *sheet.Table }

// maxCells is enough for all pairs of regions with a few columns more.
const maxCells = 16 * MaxRegions * MaxRegions

const asPairs = "write the header from,to,ms and then one line for each pair of regions"

// nested matches YAML structure: keys or a list under a key, or inline lists and maps.
var nested = regexp.MustCompile(`(?m)^[^\s#|,;][^|,;\t\n]*:[ \t\r]*\n[ \t]*(- |[^|,;\t\n]+:[ \t])|^- +[\w-]+:[ \t]|^[\w.-]+:[ \t]*[\[{]`)

// cells splits a file into cells.
func cells(data []byte) (*table, error) {
	data = textfile.Decode(data)
	if bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		return nil, fmt.Errorf("1:1: JSON is not supported; %s", asPairs)
	}
	if at := nested.FindIndex(data); at != nil {
		return nil, fmt.Errorf("%d:1: YAML is not supported; %s", 1+bytes.Count(data[:at[0]], []byte("\n")), asPairs)
	}
	t, err := sheet.Split(data, maxCells, fmt.Sprint(MaxRegions, " regions"))
	return &table{t}, err
}
