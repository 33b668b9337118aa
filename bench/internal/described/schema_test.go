package described

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol/httpclient"
	"github.com/consbench/consbench/bench/internal/described/protocol/redisclient"
)

var update = flag.Bool("update", false, "write the part of the schema that follows from the table of protocols")

// generatedSchema returns the last definitions of the schema, which follow from the table of protocols.
func generatedSchema() string {
	var keys, required, sections []string
	for _, p := range protocols {
		for _, key := range keysOf(p) {
			keys = append(keys, fmt.Sprintf("%q: %s", key, p.Schema[key]))
		}
		required = append(required, fmt.Sprintf(`{"required": [%q]}`, p.Key))
	}
	for _, p := range withLoginSection() {
		definition := "login-section"
		if p.HasTokens {
			definition = "token-section"
		}
		const section = `%q: {"description": "The credentials of the requests with %[1]s.", "$ref": "#/$defs/%s", "unevaluatedProperties": false}`
		sections = append(sections, fmt.Sprintf(section, p.Key, definition))
	}
	const nextKey = ",\n        "
	return fmt.Sprintf(`    "protocols": {
      "$comment": "make reference writes the rest of this file.",
      "properties": {
        %s
      },
      "oneOf": [%s, {"required": ["command"]}]
    },
    "logins": {
      "properties": {
        %s
      }
    }
  }
}
`, strings.Join(keys, nextKey), strings.Join(required, ", "), strings.Join(sections, nextKey))
}

// TestSchema compares the keys that editors offer with those that the decoder accepts.
func TestSchema(t *testing.T) {
	path := filepath.Join(examplesDir, "server.schema.json")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	written, _, _ := strings.Cut(string(text), `    "protocols": {`)
	fresh := []byte(written + generatedSchema())
	if *update {
		err = os.WriteFile(path, fresh, 0o644)
	} else if !bytes.Equal(text, fresh) {
		t.Errorf("%s is stale; run make reference", path)
	}

	type object struct {
		Properties map[string]any
		Ref        string            `json:"$ref"`
		Defs       map[string]object `json:"$defs"`
	}
	var schema object
	if err = errors.Join(err, json.Unmarshal(fresh, &schema)); err != nil {
		t.Fatal(err)
	}
	compare := func(name string, o object, want []string) {
		var got []string
		for ; o.Properties != nil || o.Ref != ""; o = schema.Defs[strings.TrimPrefix(o.Ref, "#/$defs/")] {
			got = slices.AppendSeq(got, maps.Keys(o.Properties))
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			t.Errorf("%s has the keys %q in the schema, want %q", name, got, want)
		}
	}
	compare("the file", schema, topKeys)
	for name, keys := range map[string][]string{
		"operations": operationKeys, "sql": sqlKeys, "tls": tlsKeys, "witness": witnessKeys, "list": listKeys,
		"login-section": loginSectionKeys(redisclient.Protocol), "token-section": loginSectionKeys(httpclient.Protocol),
		"login": tokenKeys(httpclient.Protocol),
	} {
		compare(name, schema.Defs[name], keys)
	}
	for section := range furtherKeys {
		compare(section, schema.Defs[section], requestKeysOf(section))
	}
}
