//go:build !js

package cmd

import (
	"cmp"
	"io"
	"os"
	"runtime"
	"strconv"
	"strings"

	tty "golang.org/x/term"

	"github.com/consbench/consbench/bench/report/term"
)

// terminalFile is w as a file, if it is a terminal.
func terminalFile(w io.Writer) (*os.File, bool) {
	if p, ok := w.(*helpText); ok {
		w = p.to
	}
	f, isFile := w.(*os.File)
	return f, isFile && tty.IsTerminal(int(f.Fd()))
}

// terminal returns the columns of w, if it is a terminal.
func terminal(w io.Writer) (columns int, ok bool) {
	f, ok := terminalFile(w)
	if !ok {
		return 0, false
	}
	columns, _, err := tty.GetSize(int(f.Fd()))
	if err != nil || columns <= 0 {
		columns = 80
	}
	return columns, true
}

// obeysEscapes reports whether w is a terminal that supports ANSI escape sequences.
func obeysEscapes(w io.Writer) bool {
	f, ok := terminalFile(w)
	return ok && enableEscapes(f)
}

// width returns the width of a report on w: COLUMNS, the terminal width or 80, in that order, and
// at most 160.
func width(w io.Writer) int {
	columns, err := strconv.Atoi(os.Getenv("COLUMNS"))
	if err != nil || columns <= 0 {
		var ok bool
		if columns, ok = terminal(w); !ok {
			columns = 80
		}
	}
	return min(columns, 160)
}

// colored reports whether output to w uses color. With --color auto, the order of precedence is
// NO_COLOR, CLICOLOR_FORCE, CLICOLOR, and whether w is a color terminal.
func colored(flag string, w io.Writer, env func(string) string) bool {
	obeys := obeysEscapes(w)
	switch force := env("CLICOLOR_FORCE"); {
	case flag == "always":
		return true
	case flag == "never" || env("NO_COLOR") != "":
		return false
	case force != "" && force != "0":
		return true
	}
	return obeys && env("CLICOLOR") != "0" && env("TERM") != "dumb"
}

// plots selects the plots of a report on w and their character set. With --plot auto it uses
// Unicode on a terminal with a UTF-8 locale, except on the Linux console and dumb terminals, which
// lack the glyphs. Files and pipes get ASCII.
func plots(flag string, w io.Writer, env func(string) string) (which term.Plots, unicode bool) {
	switch flag {
	case "unicode":
		return term.All, true
	case "ascii":
		return term.All, false
	case "none":
		return term.None, false
	}
	_, ok := terminal(w)
	return term.Telling, ok && unicodeTerminal(runtime.GOOS, env)
}

func unicodeTerminal(system string, env func(string) string) bool {
	if kind := env("TERM"); kind == "dumb" || kind == "linux" {
		return false
	}
	if system == "windows" {
		return env("WT_SESSION") != "" // Windows Terminal; older consoles lack the fonts
	}
	locale := strings.ToLower(cmp.Or(env("LC_ALL"), env("LC_CTYPE"), env("LANG")))
	return strings.Contains(locale, "utf-8") || strings.Contains(locale, "utf8")
}
