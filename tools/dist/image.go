package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
)

// image makes an image FROM scratch, with nothing but the program, what belongs to it, and a
// place for temporary files, as docker load and podman load take it: a layer, its configuration
// (docker's Image Specification v1.2), and a manifest that names both.
func (r *release) image(t target, program file, notices []byte) error {
	files := []file{
		program, {"tmp/", 0o1777, nil}, {"work/", 0o1777, nil}, {"usr/share/doc/consbench/copyright", 0o644, notices},
	}
	files = append(files, under("lib/consbench", r.page...)...)
	layer, err := tarOf(files, r.when)
	if err != nil {
		return err
	}
	type object = map[string]any
	config, err := json.Marshal(object{
		"architecture": t.processor, "os": t.system, "created": r.when,
		"config":  object{"Entrypoint": []string{"/consbench"}, "WorkingDir": "/work"},
		"rootfs":  object{"type": "layers", "diff_ids": []string{fmt.Sprintf("sha256:%x", sha256.Sum256(layer))}},
		"history": []object{{"created": r.when, "created_by": "make dist"}},
	})
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%x.json", sha256.Sum256(config))
	manifest, err := json.Marshal([]object{{"Config": name, "RepoTags": []string{"consbench:" + r.version}, "Layers": []string{"layer.tar"}}})
	if err != nil {
		return err
	}
	data, err := tarOf([]file{{"manifest.json", 0o644, manifest}, {name, 0o644, config}, {"layer.tar", 0o644, layer}}, r.when)
	if err != nil {
		return err
	}
	return r.save(fmt.Sprintf("consbench_%s_image_%s.tar", r.version, t.processor), data)
}
