package bench

import (
	"context"
	"testing"
)

func TestContextWrappersKeepEachOthersOption(t *testing.T) {
	notify := func(string) {}
	for i, ctx := range []context.Context{
		WithHeap(WithNotices(t.Context(), notify)),
		WithNotices(WithHeap(t.Context()), notify),
	} {
		if o := optionsOf(ctx); !o.Heap || o.Notify == nil {
			t.Errorf("order %d: the options are %+v", i, o)
		}
	}
}
