package topology

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/support/suggest"
)

const unknown = time.Duration(-1)

// unmatchedRow is a row whose name matches no column.
type unmatchedRow struct {
	cell
	row int
}

// matrix builds the matrix from the entries. A missing time is taken from the opposite direction.
func (p *parser) matrix() (*Matrix, error) {
	m, err := p.named()
	if err != nil {
		return nil, err
	}
	n := len(m.Regions)
	for range n {
		m.RTT = append(m.RTT, slices.Repeat([]time.Duration{unknown}, n))
	}
	index := func(name string) int {
		if i := slices.IndexFunc(p.regions, func(c cell) bool { return c.Text == name }); i >= 0 {
			return i
		}
		return m.Index(name)
	}
	var unmatched []unmatchedRow
	inOrder, last, row, line := true, 0, -1, 0
	for _, e := range p.entries {
		if e.from.Line != line {
			row++
			line = e.from.Line
		}
		from, to := index(e.from.Text), index(e.to.Text)
		if from < 0 {
			if isTime(e.rtt.Text) && !slices.ContainsFunc(unmatched, func(s unmatchedRow) bool { return s.Text == e.from.Text }) {
				unmatched = append(unmatched, unmatchedRow{e.from, row})
			}
			continue
		}
		inOrder = inOrder && from >= last
		last = from
		if sheet.Missing(e.rtt.Text) {
			continue
		}
		rtt, err := p.time(e.rtt)
		if err != nil {
			return nil, err
		}
		if old := m.RTT[from][to]; old != unknown && old != rtt {
			return nil, e.rtt.Errorf("conflicting time from %s to %s: an earlier entry has %v", m.Regions[from], m.Regions[to], old)
		}
		m.RTT[from][to] = rtt
	}
	if !inOrder && !p.listed {
		p.note("rows are matched by name")
	}
	if p.factor == 2 {
		p.note("one-way times are doubled")
	}
	if p.unit != time.Millisecond {
		p.note("times are in units of %v", p.unit)
	}
	if err := p.complete(m, unmatched); err != nil {
		return nil, err
	}
	p.checkScale(m)
	if uneven := m.asymmetry(); uneven != "" {
		p.note("%s", uneven)
	}
	m.Note = strings.Join(p.notes, "; ")
	return m, nil
}

// named returns a matrix that has the region names but no times.
func (p *parser) named() (*Matrix, error) {
	if len(p.regions) > MaxRegions {
		return nil, p.regions[MaxRegions].Errorf("%d regions exceed the limit of %d", len(p.regions), MaxRegions)
	}
	m, labels := &Matrix{}, []string(nil)
	for _, name := range []func(string) string{shortName, oneWord} {
		m.Regions = lists.Map(p.regions, func(c cell) string { return name(c.Text) })
		if len(lists.Unique(m.Regions)) == len(m.Regions) {
			break // or else several have the same code
		}
	}
	for i, c := range p.regions {
		switch {
		case !validName(m.Regions[i]):
			return nil, c.Errorf("%q is not a valid region name; use up to 64 letters and digits", c.Text)
		case slices.Contains(m.Regions[:i], m.Regions[i]):
			return nil, c.Errorf("%s is named twice", c.Text)
		}
		p.places[m.Regions[i]] = c
		labels = append(labels, strings.Join(strings.Fields(c.Text), " "))
		if m.Regions[i] != oneWord(c.Text) {
			m.Labels = labels[:0] // there is a code
		}
	}
	if m.Labels != nil {
		m.Labels = labels
	}
	return m, nil
}

// complete fills in missing times and drops regions that have too few.
func (p *parser) complete(m *Matrix, unmatched []unmatchedRow) error {
	m.dropHalfOfZeros()
	var without []string // regions without a row
	half := true         // no pair has a time in both directions
	for i, row := range m.RTT {
		if !slices.ContainsFunc(row, func(rtt time.Duration) bool { return rtt != unknown }) {
			without = append(without, m.Regions[i])
		}
		for j := range i {
			half = half && (row[j] == unknown || m.RTT[j][i] == unknown)
		}
	}
	for _, s := range unmatched {
		hint := suggest.Hint(s.Text, without)
		if s.row < len(m.Regions) && slices.Contains(without, m.Regions[s.row]) {
			hint = fmt.Sprintf("; if it is %s, use the same name for the row and the column", m.Regions[s.row])
		}
		if hint != "" {
			return s.Errorf("%q does not match any column%s", s.Text, hint)
		}
		p.left = append(p.left, s.Text+" (no column)")
	}
	if !half && !p.listed {
		for _, name := range without {
			p.left = append(p.left, name+" (no row)")
			m.drop(name)
		}
	}
	for {
		worst, gaps, other := m.gaps()
		if gaps == 0 {
			break
		}
		if other != "" {
			return p.places[worst].Errorf("no time between %s and %s in either direction; add one, or remove one of the two regions", worst, other)
		}
		p.left = append(p.left, fmt.Sprintf("%s (%d times missing)", worst, gaps))
		m.drop(worst)
	}
	if len(p.left) > 0 {
		p.note("skipped: %s", strings.Join(p.left, ", "))
	}
	p.mirror(m)
	return nil
}

func (m *Matrix) drop(region string) {
	*m = *m.sub(slices.DeleteFunc(slices.Clone(m.Regions), func(name string) bool { return name == region }))
}

// gaps finds the region that lacks a time, in both directions, to the most other regions. If one of
// those regions has as many gaps, it is returned as other, because it is then unclear which of the
// two to drop.
func (m *Matrix) gaps() (worst string, most int, other string) {
	gap := func(i, j int) bool { return i != j && m.RTT[i][j] == unknown && m.RTT[j][i] == unknown }
	count := make([]int, len(m.Regions))
	for i := range count {
		for j := range count {
			if gap(i, j) {
				count[i]++
			}
		}
	}
	most = slices.Max(count)
	i := slices.Index(count, most)
	for j, n := range count {
		if n == most && gap(i, j) {
			other = m.Regions[j]
		}
	}
	return m.Regions[i], most, other
}

// dropHalfOfZeros marks the upper or lower triangle as unknown if it holds only zeros, as in the
// output of numpy.triu.
func (m *Matrix) dropHalfOfZeros() {
	var upperHasTime, lowerHasTime bool
	for i := range m.RTT {
		for j := range i {
			lowerHasTime = lowerHasTime || m.RTT[i][j] > 0
			upperHasTime = upperHasTime || m.RTT[j][i] > 0
		}
	}
	if upperHasTime == lowerHasTime {
		return
	}
	for i := range m.RTT {
		for j := range i {
			if upperHasTime {
				m.RTT[i][j] = unknown
			} else {
				m.RTT[j][i] = unknown
			}
		}
	}
}

// mirror fills each missing time from the opposite direction, or with 0 on the diagonal.
func (p *parser) mirror(m *Matrix) {
	mirrored, within := 0, 0
	for i, row := range m.RTT {
		for j, rtt := range row {
			switch {
			case rtt != unknown:
			case i == j:
				row[j] = 0
				within++
			default:
				row[j] = m.RTT[j][i]
				mirrored++
			}
		}
	}
	n := len(m.Regions)
	eachRoundTripListedOnce := p.listed && p.factor == 1 && mirrored == n*(n-1)/2
	if mirrored > 0 && !eachRoundTripListedOnce {
		p.note("%d missing times are taken from the opposite direction", mirrored)
	}
	if within > 0 {
		p.note("0 ms is assumed within a region where no time is given")
	}
}
