package strictjson

import (
	"errors"
	"testing"
	"time"
)

// object accepts any object, as a stored configuration does.
type object struct{ text string }

func (o *object) UnmarshalJSON(data []byte) error {
	o.text = string(data)
	return nil
}

type shared struct {
	Wait time.Duration `json:"wait"`
}

type row struct {
	shared
	Maybe object  `json:"maybe,omitzero" strict:"nullable"`
	Other object  `json:"other,omitzero"`
	Ends  *[2]int `json:"ends,omitempty"`
}

func TestErrorsHaveTheirFieldAndLine(t *testing.T) {
	for text, want := range map[string]string{
		`{"wait": 1e3, "maybe": null, "other": {"a": null}, "ends": null}`: "",

		`{}`:                         "rows[1].wait: missing",
		`{"Wait": 1}`:                "rows[1].Wait: unknown field",
		`{"wait": 1, "wait": 2}`:     "rows[1].wait: duplicate field",
		`{"wait": null}`:             "rows[1].wait: found null but expected a number",
		`{"wait": "1s"}`:             "rows[1].wait: found a string but expected a number",
		`{"wait": NaN}`:              "rows[1].wait: NaN is not a valid JSON number",
		`{"wait": 0.5}`:              "rows[1].wait: found 0.5 but expected a whole number",
		`{"wait": 1, "other": null}`: "rows[1].other: found null but expected an object",
		`{"wait": 1, "maybe": []}`:   "rows[1].maybe: found a list but expected an object",
		`{"wait": 1, "ends": [1]}`:   "rows[1].ends: found a list of 1 values but expected 2",
		`null`:                       "rows[1]: found null but expected an object",
	} {
		var file struct {
			Rows []row `json:"rows"`
		}
		err := Unmarshal([]byte("{\"rows\": [\n{\"wait\": 1, \"maybe\": {}},\n"+text+"\n]}"), &file)
		e, isRefused := errors.AsType[*FormatError](err)
		if isRefused && (e.Field+": "+e.Msg != want || e.Line != 3) || !isRefused && (err != nil || want != "") {
			t.Errorf("%s: got %v, want %q in line 3", text, err, want)
		}
	}
}
