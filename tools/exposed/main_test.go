package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestExposedTypes(t *testing.T) {
	const public = `package public

import "example.com/m/internal/inner"

type Alias = inner.Aliased

type Own struct {
	inner.Embedded
	ByName map[string][]*inner.Element
	hidden inner.Hidden
}

func New() inner.Box[inner.Argument] { return inner.Box[inner.Argument]{} }
`
	const inner = `package inner

type Aliased struct{ Callback func(Parameter) error }

func (Aliased) Method() Result { return 0 }
func (Aliased) method() Hidden { return 0 }

type Box[T any] struct{}

type (
	Argument  int
	Element   int
	Embedded  int
	Hidden    int
	Parameter int
	Result    int
)
`
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":                  {Data: []byte("module example.com/m\n\ngo 1.26\n")},
		"public/public.go":        {Data: []byte(public)},
		"internal/inner/inner.go": {Data: []byte(inner)},
	})
	if err != nil {
		t.Fatal(err)
	}
	var want []string
	for _, name := range []string{"Aliased", "Argument", "Box", "Element", "Embedded", "Parameter", "Result"} {
		want = append(want, "internal/inner "+name)
	}
	if got, err := exposedTypes(dir, []string{"./public"}); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q and the error %v, want %q", got, err, want)
	}
}
