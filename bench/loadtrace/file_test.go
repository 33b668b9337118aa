package loadtrace

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

func readPart(text string, s Selection) (*Trace, *Reading, error) {
	r, err := parseFile([]byte(text), choice{column: s.Column, times: s.Times, match: s.Match})
	if err != nil {
		return nil, nil, err
	}
	return r.part(s)
}

func readAll(data []byte) (*Trace, error) {
	t, _, err := readPart(string(data), Selection{})
	return t, err
}

func rangeReply(values string) string {
	return `{"status":"success","data":{"resultType":"matrix","result":[{"metric":{},"values":[` + values + `]}]}}`
}

// withTimes returns a table with the rates of [spellings].
func withTimes(heading, a, b, c string) string {
	return fmt.Sprintf("%s;rate\n%s;1500\n%s;0\n%s;2.5\n", heading, a, b, c)
}

const spelled = "every 1m: 1500 0 2.5"

// spellings are files that all hold the trace spelled.
var spellings = map[string]string{
	"no header": "0,1500\n60,0\n120,2.5",
	"Grafana, formatted": "\ufeff\"Time\",\"rate(a{path=\"\"/h\"\"}[1m])\"\r\n2026-03-14 09:30:00,1.50K req/s\r\n" +
		"2026-03-14 09:31:00,0 req/s\r\n2026-03-14 09:32:00,2.50 req/s",
	"Grafana, raw":         "sep=,\r\n\"Time\",\"200\"\r\n1773480600000,1500\r\n1773480660000,0\r\n1773480720000,2.5",
	"series named by host": "Time,10.0.0.1:2379\n0,1.50 K\n60,0\n120,150 ops/m\n",
	"series as rows": "Series;Time;Value\n10.0.0.1:2379;2026-03-29T01:59:00+01:00;1500\n" +
		"10.0.0.1:2379;2026-03-29T03:00:00+02:00;0\n10.0.0.1:2379;2026-03-29T03:01:00+02:00;2.5\n",
	"German spreadsheet": "Last;;\n;;\nDatum;Zeit;Rate\n14.03.2026;09:30;1.500\n14.03.2026;09:31;0\n14.03.2026;09:32;2,5\n",
	"title and total":    "Load test\nHost,db1\nminute,requests per minute\n0,90000\n1,0\n2,150\nTotal,90150\n",
	"pandas":             ",time,rps\n0,0,1500\n1,60,0\n2,120,2.5\n",
	"rates first":        "rps\ttime\n1500\t0\n0\t60\n2.5\t120\n",
	"newest first":       "120 2.5\n60 0\n0 1.5e3\n",
	"UTF-16":             "\xff\xfe" + strings.Join(strings.Split("0\t1500\n60\t0\n120\t2.5\n", ""), "\x00") + "\x00",
	"durations":          withTimes("t", "30s", "1m30s", "2.5 min"),
	"unit in heading":    withTimes("elapsedMs", "0", "60000", "120000"),
	"time of day":        withTimes("time of day (s)", "3600", "3660", "3720"),
	"empty at both ends": "t,r\n0,NaN\n60,1500\n120,0\n180,2.5\n240,",
	"remarks":            "t,r,note\n0,1500,time zero\n60,0,\n120,2.5,end",
	"CloudWatch":         `{"Datapoints":[{"Timestamp":60,"Sum":0},{"Timestamp":120,"Sum":150},{"Timestamp":0,"Sum":9e4}]}`,
	"Unix seconds":       withTimes("t", "1773480600.1", "1773480660.1", "1773480720.1"),
	"Unix nanoseconds":   withTimes("t", "1773480600000000000", "1773480660000000000", "1773480720000000000"),
	"serial dates":       withTimes("t", "46095.5", "46095.500694", "46095.501389"),
	"past midnight":      withTimes("t", "23:59", "0:00", "0:01"),
	"month first":        withTimes("t", "3/4/26 11:59 PM", "3/5/26 12:00 AM", "3/5/26 12:01 AM"),
	"day first":          withTimes("t", "03/04/2026 23:59", "04/04/2026 00:00", "04/04/2026 00:01"),
	"Prometheus":         rangeReply(`[1773480600.781,"1500"],[1773480660.781,"0"],[1773480720.781,"2.5"]`),
	"get-metric-data":    `{"MetricDataResults":[{"Id":"m","Timestamps":[120,60,0],"Values":[150,0,90000]}]}`,
	"Locust":             "Timestamp,User Count,Requests/s,Total Request Count\n0,1,0,0\n60,1,9,90000\n120,1,9,90000\n180,1,9,90150",
	"typed":              spelled + "\n",
}

func TestSpellings(t *testing.T) {
	for name, text := range spellings {
		if got, err := readAll([]byte(text)); err != nil || got.String() != spelled {
			t.Errorf("%s: got %v and the error %v", name, got, err)
		}
	}
}

func TestRefusals(t *testing.T) {
	for text, want := range map[string]string{
		"":                                  "1:1: the file is empty",
		"rate\n5\n6":                        "1:1: found no columns",
		"t,r\n0,5":                          "1:1: a trace needs at least two rows",
		"t,r\n0,5\n1,5\n7,5\n8,5":           "4:1: there is a gap of 5s",
		"t,r\n0,5\n1,\n2,\n3,\n4,\n5,\n6,5": "3:1: there is a gap of 5s",
		"minute (s),r\n0,5\n1,5":            `1:1: "minute (s)" names several units`,
		"t,a,b,c,d,e,f,g\n0,1,1,1,1,1,1,1\n1,2,2,2,2,2,2,2": `1:1: 7 series could be the rates`,
		`{"Datapoints":[{"Average":1}]}`:                    "1:1: the data points are neither",
		"t,r\n0,#DIV/0!\n1,5\n2,5":                          `2:3: "#DIV/0!" is not a rate`,
		"t,r\n0,5\n1,-2":                                    "3:1: the rate -2 is negative",
		"t,r\n0,5\n1,5e9":                                   "3:1: the rate 5e+09 is out of range",
		"t,r\n0,0\n1,0":                                     "2:1: all rates are 0",
		"t,a,b\n0,1,2\n1,1,2":                               `1:1: 2 series could be the rates`,
		"t,r\n0,5\n1,5\n1,6":                                "4:1: the time 1 is not later than 1",
		"t,r\n0,5\nsoon,5\n2,5":                             `3:1: "soon" is not a time`,
		"t,r\n0,5 MB/s\n1,6 MB/s":                           `2:3: "5 MB/s" is not a rate`,
		"t,r\n0,5 ms\n1,6 ms":                               `2:3: "5 ms" is not a rate`,
		"t;r\n0;1,500\n1;2,900":                             `2:3: "1,500" is ambiguous`,
		"hour,r\n0,5\n25,5":                                 "the trace lasts longer than 48h",
		`{"error":"bad step"}`:                              "1:1: the query failed",
		`{"data":{"resultType":"vector"}}`:                  "1:1: this JSON is not the reply",
		"{\n\"data\":]":                                     "2:8: the JSON is not valid",

		rangeReply(""):                                    "1:1: the reply has no values",
		rangeReply("[0,\"1\"],\n[15,\"+Inf\"]"):           `2:2: "+Inf" is not a rate`,
		rangeReply("[0,\"1\"],\n[2,\"1\"],\n [90,\"1\"]"): "3:3: there is a gap of 1m26s",
		strings.Repeat("1,1\n", maxLines+1):               "1:1: the file has more than 1,000,000 lines",
	} {
		if _, err := readAll([]byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%.80q: got %v, want %s", text, err, want)
		}
	}
}

func TestWarnings(t *testing.T) {
	for text, want := range map[string]string{
		"0,10\n1,20\n2,20\n3,35":  "may be a counter",
		"0,10\n1,20\n2,30\n3,0":   "",
		"0,10\n1,10\n2,10\n3,10":  "",
		"0,10\n10,90\n15,5\n45,5": "between 5s and 30s apart",
	} {
		_, reading, err := readPart(text, Selection{})
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(reading.Warnings, "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestRates(t *testing.T) {
	trace, _ := Parse("every 2s: 900 100; every 1s: 0 400 700")
	if mean, peak := trace.Rates(2*time.Second, 6*time.Second); mean != 150 || peak != 400 {
		t.Errorf("got the mean %v and the peak %v, want 150 and 400", mean, peak)
	}
}

func TestLoadNoticesChangedFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "load.csv")
	for _, rate := range []string{"7", "8"} {
		if err := os.WriteFile(path, []byte("0,1\n1,"+rate), 0o600); err != nil {
			t.Fatal(err)
		}
		if trace, err := Load(path); trace.String() != "every 1s: 1 "+rate {
			t.Errorf("got %v and the error %v", trace, err)
		}
	}
}

func TestDayOfRows(t *testing.T) {
	if testing.Short() {
		t.Skip("parses several megabytes")
	}
	read := func(rows int) (*Trace, uint64) {
		var data []byte
		for i := range rows {
			data = fmt.Appendf(data, "%s,%d.5\n", time.Unix(int64(i), 0).UTC().Format(time.DateTime), i%7)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		trace, err := readAll(data)
		runtime.ReadMemStats(&after)
		if err != nil || trace.Length() != time.Duration(rows)*time.Second {
			t.Fatalf("%d rows: got %.40s and the error %v", rows, trace, err)
		}
		return trace, after.TotalAlloc - before.TotalAlloc
	}
	_, ofTenth := read(8_640)
	trace, ofDay := read(86_401)
	if ofDay > 13*ofTenth {
		t.Errorf("ten times the rows allocated %d bytes instead of %d", ofDay, ofTenth)
	}
	pacer, _ := workload.NewPacer(workload.ArrivalPoisson, 0, trace.Phases(), 1, 0, 1)
	var until smr.Time
	replayHour := func() {
		for until += smr.Time(time.Hour); pacer.Next() < until; {
		}
	}
	if allocs := testing.AllocsPerRun(20, replayHour); allocs > 0 {
		t.Errorf("the arrivals of an hour made %v allocations", allocs)
	}
}

// checkParse checks that a file is refused, or gives a trace that survives being stored. No pattern may cause a panic.
func checkParse(t *testing.T, data []byte, pattern string) {
	defer func() {
		if p := recover(); p != nil {
			t.Errorf("%q with the pattern %q: panic: %v", data, pattern, p)
		}
	}()
	if pattern != "" {
		_, _, _ = readPart(string(data), Selection{Match: pattern})
	}
	for _, from := range []string{Peak, "09:31", "90s"} {
		_, _, _ = readPart(string(data), Selection{Match: pattern, Column: sum, From: from, Length: time.Minute})
	}
	if trace, err := readAll(data); err == nil {
		if again, err := Parse(trace.String()); again.String() != trace.String() {
			t.Errorf("%q: %v was restored as %v with the error %v", data, trace, again, err)
		}
	}
}

// exampleFiles returns the spellings and files of the formats that have none.
func exampleFiles(t testing.TB) []string {
	texts := slices.Sorted(maps.Values(spellings))
	for _, name := range []string{
		"jmeter-samples.jtl", "k6-samples.csv", "request-rows.csv", "access.log",
		"prometheus-idle-counters.json", "prometheus-repeated.json",
	} {
		data, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, string(data))
	}
	return texts
}

// examplePatterns select all lines, some, the blank ones or the comments.
var examplePatterns = []string{"", ".", "GET", "5$", "^$", `^\s*#`}

// timedComments is a file whose only times are in indented comments.
var timedComments = logOf(func(at time.Time) string { return "  # checked at " + at.Format(time.DateTime) })

func TestFilesWithoutRequests(t *testing.T) {
	for _, text := range []string{timedComments, timedComments + "done\n"} {
		if _, err := readAll([]byte(text)); err == nil {
			t.Errorf("the comments were read as requests:\n%s", text)
		}
	}
	for _, text := range append(exampleFiles(t), timedComments) {
		for _, pattern := range examplePatterns {
			checkParse(t, []byte(text), pattern)
		}
	}
}

func FuzzParseFile(f *testing.F) {
	for i, text := range append(exampleFiles(f), timedComments) {
		f.Add([]byte(text), examplePatterns[i%len(examplePatterns)])
	}
	f.Fuzz(checkParse)
}
