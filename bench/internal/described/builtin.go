package described

import (
	"embed"
	"slices"
)

//go:embed builtin/*.yaml
var builtinFiles embed.FS

// BuiltinNames returns the names of the descriptions of running servers that are part of the program.
func BuiltinNames() []string { return []string{"postgres", "mysql", "redis", "etcd"} }

// Builtin returns the text of a built-in description, or nil if there is none of that name.
func Builtin(name string) []byte {
	if !slices.Contains(BuiltinNames(), name) {
		return nil
	}
	text, _ := builtinFiles.ReadFile("builtin/" + name + ".yaml") // A test loads each of them.
	return text
}
