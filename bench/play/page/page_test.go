package page

import (
	"encoding/json"
	"html"
	"net/url"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/play/lessons"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/report/web/webtest"
)

func written(t *testing.T, p *Page) string {
	t.Helper()
	var b strings.Builder
	if err := Write(&b, p); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// part is what an element of the page holds.
func part(t *testing.T, text, pattern string) string {
	t.Helper()
	found := regexp.MustCompile(`(?s)` + pattern).FindStringSubmatch(text)
	if found == nil {
		t.Fatalf("the page has no %s", pattern)
	}
	return found[1]
}

// TestPolicy: the policy allows the one style sheet and the one script that stand in the page, which
// together are small, and needs no exception for attributes.
func TestPolicy(t *testing.T) {
	text := written(t, &Page{Title: "t"})
	policy := html.UnescapeString(part(t, text, `Policy" content="([^"]*)"`))
	style, script := part(t, text, `<style>(.*?)</style>`), part(t, text, `<script>(.*?)</script>`)
	for _, want := range []string{"default-src 'none';", "style-src " + web.Hash(style) + ";", "script-src " + web.Hash(script) + " 'wasm-unsafe-eval';"} {
		if !strings.Contains(policy, want) {
			t.Errorf("no %q in the policy %s", want, policy)
		}
	}
	worker := part(t, text, `id="worker">(.*?)</script>`)
	markup := strings.NewReplacer(script, "", worker, "").Replace(text)
	if size := len(style) + len(script) + len(worker); size > 100_000 {
		t.Errorf("%d bytes of script and style", size)
	}
	if bad := regexp.MustCompile(`<[^>]*\s(style|on[a-z]+)=`).FindString(markup); bad != "" {
		t.Errorf("the policy forbids what stands in %s", bad)
	}
}

// TestNames: whatever a page and its topics are called stays text.
func TestNames(t *testing.T) {
	for _, name := range webtest.Names {
		text := written(t, &Page{Title: name, Protocols: []string{name}, Topics: []*lessons.Lesson{{Name: name, Title: name}}, Ready: []Ready{{Result: json.RawMessage(`{}`)}}})
		if n := strings.Count(text, "<script"); n != 5 {
			t.Errorf("%q: %d scripts", name, n)
		}
	}
	if err := Write(&strings.Builder{}, &Page{Support: "a</Script>"}); err == nil {
		t.Error("support code may end its element")
	}
}

// TestTypes: the types that the scripts are checked with are those of what they are given.
func TestTypes(t *testing.T) {
	text, err := os.ReadFile("types.d.ts")
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range []any{play.Trace{}, play.Step{}, play.Decision{}, play.Rule{}, play.Message{}, play.Condition{}, play.Replica{}, play.Slot{}, lessons.Story{}, lessons.Scene{}} {
		kind := reflect.TypeOf(v)
		var want []string
		for i := range kind.NumField() {
			name, omitted := strings.CutSuffix(kind.Field(i).Tag.Get("json"), ",omitempty")
			if omitted {
				name += "?"
			}
			want = append(want, name)
		}
		var have []string
		for _, field := range regexp.MustCompile(`(?m)^  (\w+\??):`).FindAllStringSubmatch(part(t, string(text), `interface `+kind.Name()+` \{(.*?)\n\}`), -1) {
			have = append(have, field[1])
		}
		slices.Sort(want)
		slices.Sort(have)
		if !slices.Equal(have, want) {
			t.Errorf("%v has %v, types.d.ts %v", kind, want, have)
		}
	}
}

func TestLink(t *testing.T) {
	link := Link([]string{"--protocol=raft", "--fault=cut node 1 <-> node 2 at 2s", "--fault=crash {1,2} at 1s; pause any at 3s"}, 5e9)
	values, err := url.ParseQuery(link)
	if err != nil || values.Get("protocol") != "raft" || len(values["fault"]) != 2 || values["fault"][0] != "cut node 1 <-> node 2 at 2s" || values.Get("at") != "5000000000" {
		t.Errorf("%s: %v, %v", link, values, err)
	}
}
