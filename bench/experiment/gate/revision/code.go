package revision

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/support/lists"
)

// Code lists the executables, libraries and scripts that the nodes of a program ran, as absolute paths without
// symbolic links. It is empty if they are unknown.
type Code []string

var (
	// interpreter matches the programs that take code as an argument.
	interpreter = regexp.MustCompile(`^(python|pypy|node|nodejs|deno|bun|ruby|perl|php|lua|luajit|java|dotnet|mono|` +
		`beam\.smp|bb|racket|guile|sbcl|julia|R|tclsh|swipl|ocamlrun|wasmtime|sh|bash|dash|zsh|busybox)[\d.]*$`)
	// remoteClient matches the programs that start a node outside their own process tree.
	remoteClient = regexp.MustCompile(`^(docker|podman|nerdctl|kubectl|ssh)$`)
	// sourceFile and compiledFile match the names of files that hold code.
	sourceFile = regexp.MustCompile(`\.(c|h|cc|cpp|cxx|hpp|rs|go|zig|nim|d|swift|java|kt|scala|clj|cs|fs|hs|ml|` +
		`erl|exs?|py|rb|pl|php|lua|jl|[cm]?[jt]s)$`)
	compiledFile = regexp.MustCompile(`\.(jar|class|dll|wasm|beam|pyc|pyz)$`)
)

// CodeOf returns the files that a majority of the nodes run. A node that is still starting may run others.
func CodeOf(nodes [][]program.Process) (code Code) {
	var all []string
	for _, processes := range nodes {
		if slices.ContainsFunc(processes, isRemoteClient) {
			return nil
		}
		all = append(all, lists.Unique(lists.FlatMap(processes, codeOfProcess))...)
	}
	for _, path := range lists.Unique(all) {
		if lists.Count(all, func(other string) bool { return other == path }) > len(nodes)/2 {
			code = append(code, path)
		}
	}
	return code
}

func isRemoteClient(p program.Process) bool {
	return remoteClient.MatchString(filepath.Base(p.Executable))
}

// codeOfProcess returns the scripts of a process, or its executable if it has none. It adds the libraries
// below the working directory, because the others belong to the system.
func codeOfProcess(p program.Process) []string {
	code := scripts(p)
	// The command go run keeps executables in a cache, where equal sources share a path.
	if code == nil && strings.Contains(p.Executable, "/go-build") {
		code = []string{p.Dir}
	}
	if code == nil {
		code = []string{p.Executable}
	}
	libraries := lists.Filter(p.Libraries, func(path string) bool { return within(p.Dir, path) })
	return append(code, libraries...)
}

// scripts returns the arguments of a process that are code and not data. For any program, these are the files
// that begin with #! or have the extension of a programming language. For an interpreter, they also include
// its first operand, and the directories that precede any file, such as those of a class path.
func scripts(p program.Process) (code []string) {
	interprets := interpreter.MatchString(filepath.Base(p.Executable))
	operands := lists.Filter(p.Args, func(arg string) bool { return !strings.HasPrefix(arg, "-") })
	for i, operand := range operands {
		leading := interprets && code == nil
		for name := range strings.SplitSeq(operand, ":") {
			path := resolve(p.Dir, strings.TrimSuffix(name, "*"))
			if path == "" && interprets && i == 0 {
				path = resolveModule(p.Dir, name)
			}
			info, err := os.Stat(path)
			if err != nil {
				continue
			}
			namedAsCode := sourceFile.MatchString(path) || compiledFile.MatchString(path)
			placedAsCode := leading && (i == 0 || info.IsDir())
			if namedAsCode || placedAsCode || bytes.HasPrefix(beginning(path), []byte("#!")) {
				code = append(code, path)
			}
		}
	}
	return code
}

// resolve returns the absolute path, without symbolic links, of a file that is named relative to dir. It
// returns "" if there is no such file.
func resolve(dir, name string) string {
	if name == "" {
		return ""
	}
	if !filepath.IsAbs(name) {
		name = filepath.Join(dir, name)
	}
	path, _ := filepath.EvalSymlinks(name)
	return path
}

// resolveModule is like resolve for the name of a Python module or a Java class, such as raft.node.
func resolveModule(dir, name string) string {
	top, _, _ := strings.Cut(name, ".")
	for _, extension := range []string{"", ".py", ".class"} {
		path := resolve(dir, top+extension)
		if path != "" {
			return path
		}
	}
	return ""
}

// beginning returns the first bytes of a regular file, or nil if it cannot be read.
func beginning(path string) []byte {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() { // Opening a named pipe would block.
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	data, _ := io.ReadAll(io.LimitReader(file, 1024))
	return data
}

// within reports whether path is dir or lies below it.
func within(dir, path string) bool { return strings.HasPrefix(path+"/", dir+"/") }

// without returns the files of c that other lacks.
func (c Code) without(other Code) Code {
	return lists.Filter(c, func(path string) bool { return !slices.Contains(other, path) })
}
