// Package loadtrace reads recorded loads: tables of times and rates, logs with one line for each request, and the
// replies of Prometheus and CloudWatch. docs/runs/load.md says what a user can give it. It should not learn further
// formats, because any load can be written as a table of times and rates.
//
// # Logs
//
// A file is a log if its lines have a time at the same place, unless it is a table. If a line has several times, the
// first is taken, unless another is evidently the start of the request. Lines without a time of the usual place and
// format are left out.
//
//   - Dates without a year may pass New Year. February then has 28 days, unless a line has the 29th.
//   - Six digits before a time of day, as in "260314 09:30:00", may be a process ID. They count as a date only if they
//     stay the same or advance one day at a time.
//   - If the lines name a rate, as in "qps: 400", and are evenly spaced, that rate is replayed. Evenly spaced lines
//     that have little but numbers are refused, unless they can be read as a table.
//   - The warning about lines with different words comes from a sample of 2,000 lines.
//
// # Tables
//
// A file is a table if it has a header, or if each line has numbers and at most three plain words. If spaces separate
// its columns, repeated headers, messages above the table and a summary below it are skipped.
//
// The column of times is found by its dates, its Unix times or a heading such as "time". A date and a time of day are
// joined. If several columns qualify, a start is preferred to an end, and an exact time to a rounded one. If none does,
// the first column of numbers holds offsets.
//
// Each row is a rate if the table has a heading such as "requests/s", or one column of numbers and evenly spaced times.
// Each row is a request if it has no numbers beside its time. It is also a request if it has only numbers such as sizes
// and latencies, and the times are irregular or a column has HTTP fields.
package loadtrace
