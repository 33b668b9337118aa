package scenario

import (
	"encoding/json"
	"maps"
	"strings"

	"github.com/consbench/consbench/bench/config"
)

type object = map[string]any

// orNumber allows a number as well as a string, because YAML parses values such as 0 or 0.01 as
// numbers.
var orNumber = []string{"string", "number"}

// kinds maps the type of a setting to its schema.
var kinds = map[string]object{
	"number":      {"type": "integer"},
	"bool":        {"type": "boolean"},
	"text":        {"type": "string"},
	"name":        {"type": "string"},
	"list":        {"type": "array", "items": object{"type": "string"}, "minItems": 1, "uniqueItems": true},
	"duration":    {"type": orNumber, "minimum": 0, "maximum": 0, "pattern": `^(0|([0-9.]+(ns|us|µs|μs|ms|s|m|h))+)$`},
	"range":       {"type": "string", "pattern": `^[0-9.a-zµμ]+(-[0-9.a-zµμ]+)?$`},
	"size":        {"type": orNumber, "minimum": 0, "maximum": 0, "pattern": `^(0|[0-9.]+([KMGkmg][Ii]?)?[Bb])$`},
	"rate":        {"type": "string", "pattern": `^[0-9.]+[kKMG]?/[smh]$`},
	"factor":      {"type": orNumber, "exclusiveMinimum": 0, "pattern": `^[0-9.]+(/[0-9.]+)?$`},
	"decimal":     {"type": orNumber, "minimum": 0, "pattern": `^[0-9.]+$`},
	"probability": {"type": orNumber, "minimum": 0, "exclusiveMaximum": 1, "pattern": `^[0-9.]+%?$`},
	"percent":     {"type": orNumber, "minimum": 0, "maximum": 1, "pattern": `^[0-9.]+%?$`},
	"bandwidth":   {"type": orNumber, "minimum": 0, "maximum": 0, "pattern": `^(0|[0-9.]+ ?([KMGkmg]i?)?([Bb]|[Bb]it)/s|[0-9.]+ ?[KMGkmg]?bps)$`},
	"fault":       {"type": "array", "items": object{"type": "string", "description": "A fault in the syntax of --fault. See consbench help faults."}},
	"proposal":    {"type": "array", "minItems": 1, "items": object{"type": "string", "pattern": `^\s*[a-zA-Z0-9]+\s`}},
	"phase":       {"type": "array", "minItems": 1, "items": object{"type": "string", "pattern": `^\s*([sS][tT][eE][aA][dD][yY]|[rR][aA][mM][pP]|[bB][uU][rR][sS][tT]|[pP][aA][uU][sS][eE])\s`}},
}

// Schema returns the JSON Schema for scenario files.
func Schema() []byte {
	top := object{
		"doc": object{"type": "string", "description": "A one-line description of the scenario."},
		"outcome": object{
			"type": "string", "examples": []string{"response.p99"},
			"description": "The metric that decides the scenario in consbench compare --scenarios. The default is unavailable with faults, and otherwise response.p50.",
		},
		"expect": object{"type": "array", "description": "Thresholds that every run must meet. The exit status is 99 if one is missed.", "items": object{
			"description": "A threshold, optionally under a key that lists the protocols it applies to, such as \"raft, multipaxos\". consbench metrics lists the metrics. With a topology, a region may follow the metric after an @.", "examples": []string{"unavailable<=500ms", "p99@eu-west-1<=250ms"},
			"anyOf": []object{{"type": "string"}, {"type": "object", "minProperties": 1, "maxProperties": 1, "additionalProperties": object{"type": "string"}}},
		}},
	}
	for i := range config.RunSettings {
		s := &config.RunSettings[i]
		if s.Key == "" {
			continue
		}
		v := s.Value(new(config.Config))
		p := maps.Clone(kinds[v.Type()])
		p["description"], p["examples"] = s.Help, []string{s.Example}
		if len(s.Choices) > 0 {
			p["enum"] = s.Choices
		}
		if s.Max > 0 {
			p["minimum"], p["maximum"] = s.Min, s.Max
		}
		if s.Name == "sync-latency" { // it may name a file
			delete(p, "pattern")
		}
		if s.Name == "size" {
			const size = `(0|[0-9.]+([KMGkmg][Ii]?)?[Bb])`
			const class = size + `( ?- ?` + size + `)?( ?= ?[0-9.]+%?)?`
			p["pattern"] = `^` + class + `(, ?` + class + `)*$`
		}
		if s.Name == "clients" {
			p["type"], p["pattern"] = []string{"integer", "string"}, `^(max|.+=.+)$`
		}
		if s.Name == "leader" || config.SelectsTrace(s.Name) {
			p["type"] = orNumber
		}
		if s.Default != "" && v.Type() != "list" {
			p["default"] = s.Default
			if v.Type() == "number" || v.Type() == "bool" {
				p["default"] = json.RawMessage(s.Default)
			}
		}
		section, key, within := strings.Cut(s.Key, ".")
		if !within {
			top[section] = p
			continue
		}
		if top[section] == nil {
			top[section] = object{"type": "object", "additionalProperties": false, "properties": object{}}
		}
		top[section].(object)["properties"].(object)[key] = p
	}
	out, err := json.MarshalIndent(object{
		"$schema": "https://json-schema.org/draft/2020-12/schema", "title": "consbench scenario", "type": "object", "additionalProperties": false, "properties": top,
	}, "", "  ")
	if err != nil {
		panic(err) // a test writes it
	}
	return append(out, '\n')
}
