package fault

import "testing"

func TestEveryVerbHasACompleteRow(t *testing.T) {
	for v, row := range verbs {
		if row.name == "" || row.on == 0 || row.impact == 0 || row.needs == nil {
			t.Errorf("verb %d needs a name, a subject, an impact and a capability, but has %+v", v, row)
		}
	}
}
