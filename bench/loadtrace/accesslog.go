package loadtrace

import (
	"bytes"
	"regexp"

	"github.com/consbench/consbench/bench/support/sheet"
)

// accessTime matches the time in a line of the common or combined log format, which nginx and Apache write by default.
var accessTime = regexp.MustCompile(`\[(\d\d/\pL{3}/\d{4}:\d\d:\d\d:\d\d(?:\.\d+)? [+-]\d{4})\]`)

// parseAccessLog reads a log of a web server, which has one request in each line.
func parseAccessLog(data []byte) (*contents, error) {
	log := new(requestLog)
	position := sheet.Cell{Column: 1}
	for line := range bytes.Lines(data) {
		position.Line++
		if len(bytes.TrimSpace(line)) == 0 {
			continue
		}
		match := accessTime.FindSubmatchIndex(line)
		if match == nil {
			return nil, position.Errorf("this line of the access log has no time such as [14/Mar/2026:09:30:00 +0000]; remove it")
		}
		from, to := match[2], match[3]
		log.times.cells = append(log.times.cells, sheet.Cell{Line: position.Line, Column: from + 1, Text: string(line[from:to])})
	}
	return &contents{separator: ',', log: log}, nil
}
