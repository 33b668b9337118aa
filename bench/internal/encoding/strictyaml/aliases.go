package strictyaml

import "go.yaml.in/yaml/v4"

// MaxExpandedSize is the most bytes that a file may have if its aliases are written out. Aliases of aliases grow
// exponentially, so a small file could otherwise take hours to decode.
const MaxExpandedSize = 4 * MaxSize

// resolveAliases replaces each alias below root by the node that it names. It records an error and returns false if the
// result would be too large.
func (d *Decoder) resolveAliases(root *yaml.Node) bool {
	const separator = 2               // the bytes after each key and value, such as ": "
	sizes := map[*yaml.Node]int{}     // of the nodes that have been visited completely
	total := 0                        // of the file so far
	var visit func(n *yaml.Node) bool // An anchor precedes its aliases, so no node is visited twice.
	visit = func(n *yaml.Node) bool {
		before := total
		total += len(n.Value) + separator
		for i, child := range n.Content {
			if child.Kind != yaml.AliasNode {
				if !visit(child) {
					return false
				}
				continue
			}
			size, isComplete := sizes[child.Alias]
			if !isComplete {
				d.At(child, "", "*%s: an alias cannot be a part of the value that it names", Clip(child.Value))
				return false
			}
			if total += size; total > MaxExpandedSize {
				d.At(child, "", "*%s: with its aliases written out, the file is larger than %dKiB, the limit for a %s; "+
					"use fewer aliases", Clip(child.Value), MaxExpandedSize>>10, d.format.Noun)
				return false
			}
			n.Content[i] = child.Alias
		}
		sizes[n] = total - before
		return true
	}
	return visit(root)
}
