package described

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

var jsonKeys = []string{"a", "b", "0", "my-key"}

// randomJSON returns a value that is nested at most depth times. Some of its strings look like JSON.
func randomJSON(r *rand.Rand, depth int) any {
	scalars := []any{nil, false, true, 7.0, "v", `{"a":[1]}`, `["x"]`, `\`}
	switch kind := r.IntN(3); {
	case depth == 0 || kind == 0:
		return scalars[r.IntN(len(scalars))]
	case kind == 1:
		array := []any{}
		for range r.IntN(4) {
			array = append(array, randomJSON(r, depth-1))
		}
		return array
	}
	object := map[string]any{}
	for range r.IntN(5) {
		object[jsonKeys[r.IntN(len(jsonKeys))]] = randomJSON(r, depth-1)
	}
	return object
}

// randomPath returns a JSON path, and the part of document that it selects, or nil.
func randomPath(r *rand.Rand, document any) (path string, selected any) {
	path, selected = "$", document
	for range 1 + r.IntN(3) {
		object, _ := selected.(map[string]any)
		array, _ := selected.([]any)
		if r.IntN(2) == 0 {
			key := jsonKeys[r.IntN(len(jsonKeys))]
			path, selected = path+"."+key, object[key]
			continue
		}
		index := r.IntN(3)
		path, selected = fmt.Sprintf("%s[%d]", path, index), nil
		if index < len(array) {
			selected = array[index]
		}
	}
	return path, selected
}

func mustSelectors(t *testing.T, text string) selectors {
	s, err := parseSelector(text)
	if err != nil {
		t.Fatal(err)
	}
	return selectors{s}
}

// TestJSONPaths compares the selectors with a walk through the decoded document. A failure prints its whole input.
func TestJSONPaths(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for range 50_000 {
		document := randomJSON(r, 3)
		path, selected := randomPath(r, document)
		body, _ := json.Marshal(document)
		if _, isString := document.(string); isString { // It counts as the text that a command prints around its JSON.
			continue
		}
		want, _ := json.Marshal(selected)
		if text, isString := selected.(string); isString {
			want = []byte(text)
		}
		s := mustSelectors(t, path)
		got, found := s.find(&protocol.Reply{Body: body})
		if found != (selected != nil && selected != false) || found && string(got) != string(want) {
			t.Fatalf("%s in %s: got %q (found: %v), want %s", path, body, got, found, want)
		}
		if array, _ := selected.([]any); len(s.each(&protocol.Reply{Body: body})) != len(array) {
			t.Fatalf("%s in %s: got the items %q, want %d", path, body, s.each(&protocol.Reply{Body: body}), len(array))
		}
	}
}

func TestJSONPathsInUnusualReplies(t *testing.T) {
	for _, c := range []struct{ path, body, want string }{
		{"$.rows[0]", `{"rows":null,"columns":["v"]}`, ""},
		{"$.a.b", "connected\n" + `{"a": {"b": 1}}`, "1"},
		{"$[0].b", "connected\n" + `[{"b": 1}]`, "1"},
		{"$.a", `[INFO] {"a": 1}`, "1"},
		{"$.", `[1]`, "[1]"},
	} {
		if got, _ := mustSelectors(t, c.path).find(&protocol.Reply{Body: []byte(c.body)}); string(got) != c.want {
			t.Errorf("%s in %s: got %q, want %q", c.path, c.body, got, c.want)
		}
	}
}
