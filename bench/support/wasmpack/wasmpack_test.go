package wasmpack

import "testing"

func TestMergeData(t *testing.T) {
	const (
		before = "\x00asm\x01\x00\x00\x00" + "\x05\x03\x01\x00\x01" // the preamble and a memory section
		after  = "\x00\x02\x01x"                                    // a custom section
		split  = "\x0b\x0e\x02" + "\x00\x41\x05\x0b\x01c" + "\x00\x41\x01\x0b\x02ab"
		merged = "\x0b\x0c\x01" + "\x00\x41\x00\x0b\x06\x00ab\x00\x00c"
	)
	if got := string(mergeData([]byte(before + split + after))); got != before+merged+after {
		t.Errorf("got %q, want %q", got, before+merged+after)
	}
	for name, module := range map[string]string{
		"data count":      before + "\x0c\x01\x02" + split,
		"passive segment": before + "\x0b\x04\x01\x01\x01a",
		"negative offset": before + "\x0b\x07\x01\x00\x41\x7f\x0b\x01a",
		"truncated":       before + split[:len(split)-1],
	} {
		if got := string(mergeData([]byte(module))); got != module {
			t.Errorf("%s: the module was changed to %q", name, got)
		}
	}
}
