package config

import (
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/support/lists"
)

// CheckWritten returns an error if the command would overwrite one of its input files. The inputs
// are the files named by settings, plus others.
func (in *Input) CheckWritten(others ...string) error {
	read := others
	for _, a := range in.assigned {
		if s := in.Settings.Find(a.Name); NamesFile(a.Name, a.Value) || s.Kind == "file" && !s.Writes {
			read = append(read, a.Value)
		}
	}
	for _, a := range in.Written() {
		for _, path := range read {
			if holds(path, a.Value) {
				return &FieldError{Flag: a.Name, Msg: a.Value + " is also an input of this command and would be overwritten; choose another file"}
			}
		}
	}
	return nil
}

// Written returns the assignments that name files the command will write.
func (in *Input) Written() []Assignment {
	return lists.Filter(in.assigned, func(a Assignment) bool { return in.Settings.Find(a.Name).Writes && a.Value != "" && a.Value != "-" })
}

// holds reports whether path is the regular file name, or the directory that contains it.
func holds(path, name string) bool {
	file, err := os.Stat(name)
	if err != nil || !file.Mode().IsRegular() { // a terminal can be both input and output
		return false
	}
	at, err := os.Stat(path)
	if err != nil {
		return false
	}
	if at.IsDir() {
		if real, err := filepath.EvalSymlinks(name); err == nil {
			name = real
		}
		file, err = os.Stat(filepath.Dir(name))
	}
	return err == nil && os.SameFile(at, file)
}
