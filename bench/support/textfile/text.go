// Package textfile reads input files up to a size limit, and normalizes the encodings and line
// endings that editors, shells and spreadsheets produce.
package textfile

import (
	"bytes"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts the contents of a text file to UTF-8 without a byte-order mark, with
// lines that end in \n or \r\n.
//
// It converts UTF-16 that has a byte-order mark, which Windows PowerShell 5 writes for redirected
// output and Excel for "Unicode Text". It also converts lines that end in \r alone, as in Excel's
// "CSV (Macintosh)". Any other input is returned unchanged, even if it is not valid UTF-8.
func Decode(data []byte) []byte {
	// The decoder copies its input, which may be large. Text that begins with ASCII has no mark and does not need it.
	if len(data) > 0 && data[0] >= utf8.RuneSelf {
		data, _, _ = transform.Bytes(unicode.BOMOverride(transform.Nop), data) // It replaces invalid UTF-16 with U+FFFD.
	}
	if !bytes.ContainsRune(data, '\n') {
		data = bytes.ReplaceAll(data, []byte{'\r'}, []byte{'\n'})
	}
	return data
}

// WithEncodingAdvice adds a fix to the error of a parser if its input, data, may be UTF-16 without a byte-order mark.
// err may be nil.
func WithEncodingAdvice(err error, data []byte) error {
	startHasZero := bytes.Contains(data[:min(len(data), 2)], []byte{0})
	if err == nil || !startHasZero {
		return err
	}
	return fmt.Errorf("%w; the file contains zero bytes, so if it is in UTF-16, save it as UTF-8", err)
}
