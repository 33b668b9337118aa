package program

import (
	"runtime/debug"
	"syscall/js"

	"github.com/consbench/consbench/bench/smr"
)

// Serve gives the page its functions and never returns.
func Serve(protocols []smr.Protocol) {
	debug.SetGCPercent(400) // there is one thread, and a run leaves little behind
	p := New(protocols)
	function := func(f func(args [4]js.Value) any) js.Func {
		return js.FuncOf(func(_ js.Value, given []js.Value) any {
			var args [4]js.Value // missing arguments are undefined
			copy(args[:], given)
			return f(args)
		})
	}
	number := func(v js.Value) int {
		if v.Type() != js.TypeNumber {
			return 0
		}
		return v.Int()
	}
	text := func(v js.Value) string {
		if v.Type() != js.TypeString {
			return ""
		}
		return v.String()
	}
	js.Global().Set("consbench", map[string]any{
		"run":        function(func(a [4]js.Value) any { return p.Run(text(a[0]), text(a[1])) }),
		"transcript": function(func([4]js.Value) any { return p.Transcript() }),
		"diagram":    function(func(a [4]js.Value) any { return p.Diagram(number(a[0]), number(a[1]), number(a[2]), a[3].Truthy()) }),
	})
	select {}
}
