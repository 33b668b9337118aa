package wording

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
)

// ReplicaRegions returns the region of each replica. It caps the number of replicas, because the configuration
// may come from an untrusted file.
func ReplicaRegions(c *config.Config) []string {
	real := *c
	real.Nodes = min(c.Nodes, smr.MaxNodes)
	return real.NodeRegions()
}

// RoundTrips returns the round-trip times between the regions that have replicas or clients. It
// shows each distinct matrix once.
func RoundTrips(configs []*config.Config) (out []doc.Block) {
	const perTable = 9 // columns that fit a terminal
	var seen []string
	for _, c := range configs {
		m := c.World()
		if m == nil || m.Validate() != nil {
			continue
		}
		homes, clients := ReplicaRegions(c), c.ClientPlaces()
		var used []int
		for i, name := range m.Regions {
			if slices.Contains(homes, name) || slices.Contains(clients, i) {
				used = append(used, i)
			}
		}
		id := fmt.Sprint(m.Regions, m.RTT, used)
		if len(used) < 2 || slices.Contains(seen, id) {
			continue
		}
		seen = append(seen, id)
		for first := 0; first < len(used); first += perTable {
			columns := used[first:min(first+perTable, len(used))]
			t := &doc.Table{Title: "Round trip (ms)", Columns: []doc.Column{{}}}
			for k := range columns {
				t.Columns = append(t.Columns, doc.Column{Name: strconv.Itoa(first + k + 1)})
			}
			for k, from := range used {
				row := []doc.Cell{doc.Words(strconv.Itoa(k+1) + " " + m.Regions[from])}
				for _, to := range columns {
					row = append(row, doc.One.Cell(float64(m.OneWay(from, to)+m.OneWay(to, from))/1e6))
				}
				t.Rows = append(t.Rows, row)
			}
			out = append(out, t)
		}
		out = append(out, doc.Note("Each column number refers to the region in the row with that number."))
	}
	return out
}
