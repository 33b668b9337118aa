package topology

import (
	"bytes"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// Names of the built-in topologies.
const (
	WAN5 = "wan5"
	WAN9 = "wan9"
)

// Limits on a topology file.
const (
	MaxRegions = 128              // the same as the maximum number of nodes
	maxFile    = 1 << 20          // bytes
	maxRTT     = 60 * time.Second // of one entry
)

//go:embed aws_rtt_ms.csv
var aws []byte

// wan5 are the regions of that topology, in the order of its nodes.
var wan5 = []string{"us-east-1", "us-west-1", "us-west-2", "ap-northeast-1", "eu-west-1"}

// Matrix holds the round-trip times between regions.
type Matrix struct {
	Regions []string          `json:"regions"`          // one-word names
	Labels  []string          `json:"labels,omitempty"` // full name of each region, if the file has names as well as codes
	RTT     [][]time.Duration `json:"rtt_ns"`           // [from][to]

	Note  string `json:"-"` // what Parse inferred or skipped; may be empty
	Homes []int  `json:"-"` // indexes of the regions that nodes are assigned to round-robin; nil means all, in order

	Placed []int `json:"-"` // index of the region of each of the first nodes; it takes precedence over Homes
}

// Builtin returns the built-in topology with the given name, or nil if there is none.
func Builtin(name string) *Matrix {
	switch name {
	case WAN9:
		return builtin()
	case WAN5:
		return builtin().sub(wan5)
	}
	return nil
}

var builtin = sync.OnceValue(func() *Matrix {
	all, err := Parse(bytes.NewReader(aws))
	if err != nil {
		panic(err) // a test reads it
	}
	return all
})

// Typed reports whether name is an inline topology: a list of round-trip times between pairs of
// regions, such as "paris oslo 30ms; paris rome 20ms; oslo rome 45ms". Every time must have a unit.
func Typed(name string) bool {
	for pair := range strings.SplitSeq(name, ";") {
		words := strings.Fields(pair)
		if len(words) != 3 || !isTime(words[2]) || isTime(words[2]+"ms") {
			return false
		}
	}
	return true
}

// Load returns the topology for name, which is a built-in name, an inline topology (see [Typed]) or
// a file name.
func Load(name string) (*Matrix, error) {
	if m := Builtin(name); m != nil {
		return m, nil
	}
	if Typed(name) {
		m, err := Parse(strings.NewReader(strings.ReplaceAll(name, ";", "\n")))
		if err != nil {
			return nil, fmt.Errorf("%q, counting each pair as a line:%w", name, err)
		}
		m.Note = m.asymmetry() // the other notes do not apply, because an inline time is meant for both directions
		return m, nil
	}
	f, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		if len(strings.Fields(name)) > 2 { // meant as the round trips themselves
			return nil, fmt.Errorf("%q is not a file; inline round-trip times need units and semicolons, such as 'paris oslo 30ms; paris rome 20ms; oslo rome 45ms'", name)
		}
		if strings.Contains(name, ",") {
			return nil, fmt.Errorf("%q is not a file; to select regions, use --topology %s and list them in --replica-regions", name, WAN9)
		}
		return nil, fmt.Errorf("%q is not %s, %s or a file%s", name, WAN5, WAN9, suggest.Hint(filepath.Base(name), []string{WAN5, WAN9}))
	}
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Stat(); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a directory, not a topology file", name)
	}
	m, err := Parse(f)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", name, err)
	}
	return m, nil
}

// Validate checks the dimensions, names and times of a matrix that was not produced by [Parse].
func (m *Matrix) Validate() error {
	n := len(m.Regions)
	labelsFit := len(m.Labels) == 0 || len(m.Labels) == n
	if n == 0 || n > MaxRegions || len(m.RTT) != n || !labelsFit {
		return fmt.Errorf("invalid matrix: %d regions and %d rows", len(m.Regions), len(m.RTT))
	}
	for i, row := range m.RTT {
		if len(row) != len(m.Regions) || !validName(m.Regions[i]) || slices.Contains(m.Regions[:i], m.Regions[i]) {
			return fmt.Errorf("the row of region %q has an invalid or duplicate name, or does not have %d times", m.Regions[i], len(m.Regions))
		}
		for _, rtt := range row {
			if rtt < 0 || rtt > maxRTT {
				return fmt.Errorf("%v is not a valid round-trip time; use 0s to %v", rtt, maxRTT)
			}
		}
	}
	return nil
}

// sub is the matrix of some of the regions.
func (m *Matrix) sub(names []string) *Matrix {
	s := &Matrix{Regions: names}
	for _, from := range names {
		if m.Labels != nil {
			s.Labels = append(s.Labels, m.Labels[m.Index(from)])
		}
		row := lists.Map(names, func(to string) time.Duration { return m.RTT[m.Index(from)][m.Index(to)] })
		s.RTT = append(s.RTT, row)
	}
	return s
}

// Of returns the index of a node's region. Nodes that Placed does not cover are assigned round-robin
// to Homes, or to all regions if Homes is empty.
func (m *Matrix) Of(id smr.NodeID) int {
	if int(id) <= len(m.Placed) && id != smr.None {
		return m.Placed[id-1]
	}
	if len(m.Homes) > 0 {
		return m.Homes[int(id-1)%len(m.Homes)]
	}
	return int(id-1) % len(m.Regions)
}

// Occupied returns the indexes of the regions that contain any of the first n nodes, in node order.
func (m *Matrix) Occupied(n int) (regions []int) {
	for i := range n {
		if at := m.Of(smr.NodeID(i + 1)); !slices.Contains(regions, at) {
			regions = append(regions, at)
		}
	}
	return regions
}

// OneWay returns the one-way delay between two regions, given by index.
func (m *Matrix) OneWay(from, to int) smr.Time { return smr.Time(m.RTT[from][to] / 2) }

// Longest returns the longest round-trip time among the regions that contain any of the first n
// nodes. A round trip is the sum of the one-way delays in both directions.
func (m *Matrix) Longest(n int) time.Duration {
	longest, regions := time.Duration(0), m.Occupied(n)
	for _, i := range regions {
		for _, j := range regions {
			longest = max(longest, (m.RTT[i][j]+m.RTT[j][i])/2)
		}
	}
	return longest
}
