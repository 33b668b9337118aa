package fault

import "testing"

func TestEveryVerbHasACompleteRow(t *testing.T) {
	for v, row := range verbs {
		if row.name == "" || row.on == 0 || row.impact == 0 || row.needs == nil {
			t.Errorf("verb %d needs a name, a subject, an impact and a capability, but has %+v", v, row)
		}
	}
}

func TestReleasedVerbsKeepTheirValues(t *testing.T) {
	if CPUSlow != 18 || Transfer != 19 || Drain != 25 {
		t.Error("released verbs were renumbered; add a new verb at the end of the constants")
	}
}
