package main

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// image creates a container image for docker load and podman load. It has no base image, and holds only
// consbench, the simulator for play, the notices and two writable directories.
func (r *release) image(b *build) error {
	files := []file{
		b.programs[0], {"tmp/", 0o1777, nil}, {"work/", 0o1777, nil}, {"usr/share/doc/consbench/copyright", 0o644, b.notices},
	}
	contents, err := tarOf(append(files, under("lib/consbench", r.page...)...), r.when)
	if err != nil {
		return err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(contents)), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithCompressedCaching)
	if err != nil {
		return err
	}
	created := v1.Time{Time: r.when}
	image, err := mutate.ConfigFile(empty.Image, &v1.ConfigFile{
		Architecture: b.processor,
		OS:           b.system,
		Created:      created,
		RootFS:       v1.RootFS{Type: "layers"},
		Config:       v1.Config{Entrypoint: []string{"/consbench"}, WorkingDir: "/work"},
	})
	if err != nil {
		return err
	}
	image, err = mutate.Append(image, mutate.Addendum{Layer: layer, History: v1.History{Created: created, CreatedBy: "make dist"}})
	if err != nil {
		return err
	}
	tag, err := name.NewTag("consbench:" + strings.ReplaceAll(r.version, "+", "_")) // a tag cannot contain a plus sign
	if err != nil {
		return err
	}
	var out bytes.Buffer
	if err := tarball.Write(tag, image, &out); err != nil {
		return err
	}
	return r.save(fmt.Sprintf("consbench_%s_image_%s.tar", r.version, b.processor), out.Bytes())
}
