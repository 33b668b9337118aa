// Package export converts result files to formats for other tools:
//
//	csv       one row per run and metric, for spreadsheets and data frames
//	jsonl     the same rows as JSON lines
//	hlog      HdrHistogram log, with one histogram per run and kind of latency
//	hgrm      HdrHistogram's table of percentiles of the response time
//	gobench   Go benchmark format, for benchstat
//	junit     JUnit XML, for CI systems
//	markdown  tables for a pull request or a job summary
//
// [Read] loads a file of any kind, [Check] reports whether a format supports it, and [Write] converts
// it. Metrics keep the names and units of the registry in bench/measure, unless the format has its
// own conventions.
//
// Every format identifies a configuration by its [result.ConfigName], which does not depend on the other
// files in the export.
//
// Runs that are not correct must not be compared by accident. The formats that feed comparison tools
// (hlog, hgrm and gobench) omit them and return a note. The other formats include each run's status.
//
// Names in a file are untrusted. Each format escapes them, so that a name cannot end a cell, line or
// element, be interpreted as a formula, markup or CI command, or control a terminal.
package export
