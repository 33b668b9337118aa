package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
)

// file is an entry of an archive.
type file struct {
	name string // with slashes; one that ends in a slash is a directory
	mode int64
	data []byte
}

// under returns files with a directory in front of their names.
func under(dir string, files ...file) []file {
	return lists.Map(files, func(f file) file { return file{dir + "/" + f.name, f.mode, f.data} })
}

// withParents returns files with each of their directories listed before its first file.
func withParents(files []file) (all []file) {
	known := map[string]bool{}
	for _, f := range files {
		known[f.name] = true
		for i, c := range f.name {
			if dir := f.name[:i+1]; c == '/' && !known[dir] {
				known[dir] = true
				all = append(all, file{dir, 0o755, nil})
			}
		}
		all = append(all, f)
	}
	return all
}

// tarOf returns a tar archive of files and their directories.
func tarOf(files []file, when time.Time) ([]byte, error) {
	var out bytes.Buffer
	t := tar.NewWriter(&out)
	for _, f := range withParents(files) {
		if err := t.WriteHeader(&tar.Header{Name: f.name, Mode: f.mode, Size: int64(len(f.data)), ModTime: when, Format: tar.FormatUSTAR}); err != nil {
			return nil, err
		}
		if _, err := t.Write(f.data); err != nil {
			return nil, err
		}
	}
	err := t.Close()
	return out.Bytes(), err
}

// tarGzip is like tarOf, but compresses the archive.
func tarGzip(files []file, when time.Time) ([]byte, error) {
	data, err := tarOf(files, when)
	return compressed(data, gzip.DefaultCompression), err
}

// zipped returns a zip archive of files.
func zipped(files []file, when time.Time) ([]byte, error) {
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, f := range files {
		w, err := z.CreateHeader(&zip.FileHeader{Name: f.name, Method: zip.Deflate, Modified: when})
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(f.data); err != nil {
			return nil, err
		}
	}
	err := z.Close()
	return out.Bytes(), err
}

// compressed returns data in the gzip format, without a name or a time.
func compressed(data []byte, level int) []byte {
	var out bytes.Buffer
	z, _ := gzip.NewWriterLevel(&out, level) // callers pass a valid level
	z.Write(data)                            // writing to memory cannot fail
	z.Close()
	return out.Bytes()
}

// archive creates the archive for a platform, which unpacks into one directory.
func (r *release) archive(b *build) error {
	name := fmt.Sprintf("consbench_%s_%s_%s", r.version, b.system, b.processor)
	files := slices.Concat(b.programs, []file{{"NOTICES", 0o644, b.notices}}, r.page, r.manual,
		under("completions", r.completions...), under("man", r.manPages...))
	pack, suffix := tarGzip, ".tar.gz"
	if b.system == "windows" {
		pack, suffix = zipped, ".zip"
	}
	data, err := pack(under(name, files...), r.when)
	if err != nil {
		return err
	}
	return r.save(name+suffix, data)
}
