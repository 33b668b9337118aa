package fault

import (
	"cmp"
	"slices"
	"strings"
)

// This file turns the words of an invalid fault into a valid one that probably means the same.

// synonyms maps words that people guess to those of the grammar.
var synonyms = map[string]string{
	"kill": "crash", "stop": "crash", "fail": "crash", "down": "crash", "shutdown": "crash", "terminate": "crash",
	"hang": "pause", "freeze": "pause", "suspend": "pause", "disconnect": "isolate", "unplug": "isolate",
	"split": "partition", "netsplit": "partition", "drop": "loss", "lose": "loss", "packet-loss": "loss",
	"lag": "delay", "latency": "delay", "throttle": "slow", "bandwidth": "slow", "skew": "clock drift",
	"reboot": "restart", "after": "at", "during": "for", "master": "leader", "primary": "leader", "random": "any",
	"replica": "node", "server": "node", "join": "add", "leave": "remove", "delete": "remove", "decommission": "remove",
	"demote": "remove", "swap": "replace", "upgrade": "restart",
	"move": "transfer", "move-leader": "transfer", "handover": "transfer", "stepdown": "transfer",
	"arbiter": "witness", "monitor": "witness", "priority": "prefer", "pin": "prefer",
}

var usualAmounts = map[amountKind]string{
	aTime: "10ms", aTimeRange: "50ms", aSignedTime: "1s", aPercent: "10%", aSignedPercent: "1%", aBandwidth: "1MB/s", aFactor: "4x",
}

// usualTargets has the verbs for which "leader" is no suitable target.
var usualTargets = map[Verb]string{
	Cut: "leader -> follower", Loss: "all", Delay: "all", Duplicate: "all", Reorder: "all",
	Transfer: "to follower", Add: "node 4", AddLearner: "4", Promote: "node 4", Run: "failover on node 2",
	Prefer: "node 1",
}

// separators are the marks with which people join the words of a fault.
var separators = strings.NewReplacer("@", " at ", ":", " ", "=", " ", "_", " ")

// exampleFor returns a valid fault that keeps as many parts of an invalid one as it can.
func exampleFor(text string) string {
	const mostWords = 30 // The search below is quadratic in them.
	var words []string
	for _, t := range lex(strings.ToLower(separators.Replace(text))) {
		words = append(words, t.text)
	}
	words = words[:min(len(words)-1, mostWords)]
	verb, words := takeVerb(words)
	amount, target := usualAmounts[verbs[verb].amount], cmp.Or(usualTargets[verb], "leader")
	var clauses []string
	phrase := func(amount, target string, clauses ...string) string {
		return strings.Join(strings.Fields(strings.Join(append([]string{verb.String(), amount, target}, clauses...), " ")), " ")
	}
	isValid := func(text string) bool {
		_, err := (&parser{text: text, tokens: lex(text)}).fault()
		return err == nil
	}
	start := "at 2s"
	// A repetition is valid only after its duration has been added.
	for _, keyword := range []string{"at", "for", "every"} {
		i := slices.Index(words, keyword)
		if i < 0 || i+1 == len(words) {
			continue
		}
		clause := keyword + " " + words[i+1]
		words = slices.Delete(words, i, i+2)
		if keyword == "at" && isValid(phrase(amount, target, clause)) {
			start = clause
		} else if keyword != "at" && isValid(phrase(amount, target, append([]string{start, clause}, clauses...)...)) {
			clauses = append(clauses, clause)
		}
	}
	if i := slices.IndexFunc(words, func(w string) bool { return amount != "" && isValid(phrase(w, target, start)) }); i >= 0 {
		amount = words[i]
		words = slices.Delete(words, i, i+1)
	}
	longest := 0
	for from := range words {
		for to := from + longest + 1; to <= len(words); to++ {
			if own := strings.Join(words[from:to], " "); isValid(phrase(amount, own, start)) {
				target, longest = own, to-from
			}
		}
	}
	text = phrase(amount, target, append([]string{start}, clauses...)...)
	f, err := (&parser{text: text, tokens: lex(text)}).fault()
	if err != nil { // Parts that are valid alone may not be so together.
		return phrase(amount, cmp.Or(usualTargets[verb], "leader"), start)
	}
	return f.String()
}

// takeVerb returns the first verb that the words name, or else [Crash], and the other words without their synonyms.
func takeVerb(typed []string) (Verb, []string) {
	var words []string
	for i, w := range typed {
		namesDevice := i > 0 && devices[typed[i-1]] != "" // as in disk fail
		if meant := synonyms[w]; meant != "" && !namesDevice {
			w = meant
		} else if !namesDevice && !slices.Contains(firstWords, w) {
			w = cmp.Or(closest(w, targetWords), w)
		}
		words = append(words, strings.Fields(w)...)
	}
	for i := range words {
		for _, length := range []int{2, 1} {
			end := min(i+length, len(words))
			name := strings.Join(words[i:end], " ")
			if v := slices.IndexFunc(verbs[:], func(info verbInfo) bool { return info.name == name }); v >= 0 {
				return Verb(v), slices.Delete(words, i, end)
			}
		}
		if example := devices[words[i]]; example != "" {
			verb, _ := takeVerb(strings.Fields(example))
			return verb, words[i+1:]
		}
	}
	if len(words) > 0 {
		if meant := closest(words[0], firstWords); meant != "" {
			return takeVerb(append([]string{meant}, words[1:]...))
		}
	}
	return Crash, words
}
