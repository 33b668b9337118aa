package result

// ScenarioRow is one scenario of a comparison that ran in several.
type ScenarioRow struct {
	Scenario string `json:"scenario"`
	Doc      string `json:"doc,omitempty"`
	Outcome  string `json:"outcome"` // the metric that decides the row, which is chosen before it runs

	// Unable holds, for each side of the whole comparison, the reason why it did not run here, or "".
	Unable []string `json:"unable"`
	// Scaled says how the load differs from that of the scenario.
	Scaled string `json:"scaled,omitempty"`

	// Comparison has the sides that ran, in their order. Its verdicts are corrected for the number of rows. It is
	// nil if the first side, or all the others, did not run.
	Comparison *Comparison `json:"comparison,omitempty"`
}

// LacksTableSignificance is the [Line.Lacks] of a difference that is significant only within its own scenario.
const LacksTableSignificance = "not significant over all scenarios"

// Against returns the comparison of a side of the whole table with the first one, or nil if it has none.
func (r *ScenarioRow) Against(side int) *Against {
	if r.Comparison == nil || r.Unable[side] != "" {
		return nil
	}
	index := 0 // among the sides that ran
	for _, reason := range r.Unable[:side] {
		if reason == "" {
			index++
		}
	}
	for i := range r.Comparison.Against {
		if a := &r.Comparison.Against[i]; a.Side == index {
			return a
		}
	}
	return nil
}

// PerScenario returns the comparisons of the scenarios of c that ran, or c itself if it has no scenarios.
func (c *Comparison) PerScenario() (parts []*Comparison) {
	if len(c.Scenarios) == 0 {
		return []*Comparison{c}
	}
	for _, row := range c.Scenarios {
		if row.Comparison != nil {
			parts = append(parts, row.Comparison)
		}
	}
	return parts
}
