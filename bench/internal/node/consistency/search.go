//go:build !js

package consistency

import "github.com/anishathalye/porcupine"

// Limits of the search on one key. They count steps instead of time, so that the verdict does not depend on
// the machine. Each step may keep one bit per operation, which is 70 MB at most.
const (
	maxSearched       = 5_000 // operations
	leastSteps        = 10_000
	stepsPerOperation = 20
)

// search looks for an order of each key that has an [Operation.Mismatched]. It reports false if one has
// none, and counts the keys that exceed the limits in h.Unsearched.
func (h *History) search() bool {
	keys := map[uint32][]Operation{}
	for i := range h.Operations {
		if o := &h.Operations[i]; o.Mismatched() {
			keys[o.Key] = nil
		}
	}
	for _, o := range h.Operations {
		if all, ok := keys[o.Key]; ok && !o.Stale && len(all) <= maxSearched && (o.Return >= 0 || !o.OnlyReads()) {
			keys[o.Key] = append(all, o)
		}
	}
	h.Unsearched = 0
	for _, all := range keys {
		model, left := register(0), leastSteps+stepsPerOperation*len(all)
		step := model.Step
		model.Step = func(state, input, output any) (bool, any) {
			left--
			ok, next := step(state, input, output)
			return ok || left < 0, next // Accepting everything ends the search.
		}
		skipped := h.Part || len(all) > maxSearched
		if ok := skipped || porcupine.CheckOperations(model, asked(all)); skipped || left < 0 {
			h.Unsearched++
		} else if !ok {
			return false
		}
	}
	return true
}
