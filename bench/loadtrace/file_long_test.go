//go:build long

package loadtrace

import (
	"math/rand/v2"
	"testing"
)

func TestLongDamagedFiles(t *testing.T) {
	const alphabet = "0159.,;:-e\"\n []{}#|"
	for _, text := range exampleFiles(t) {
		rng := rand.New(rand.NewPCG(1, uint64(len(text))))
		for range 100 {
			data := []byte(text[:len(text)-rng.IntN(len(text)/2)])
			for range rng.IntN(4) {
				data[rng.IntN(len(data))] = alphabet[rng.IntN(len(alphabet))]
			}
			checkParse(t, data, "")
		}
	}
}
