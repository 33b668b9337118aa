package loadtrace

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

// uneven has the times of the requests in each log of [TestLogs].
var uneven = []float64{0.125, 0.25, 0.625, 1.5, 3.375, 3.875}

// requestsBySecond returns the number of commands in each second of a trace.
func requestsBySecond(t *Trace) (counts []float64) {
	for at := time.Duration(0); at < t.Length(); at += time.Second {
		counts = append(counts, t.rateOfSecond(at))
	}
	return counts
}

// logOf returns the text that line gives for each of the uneven times.
func logOf(line func(at time.Time) string) (text string) {
	for _, second := range uneven {
		text += line(morning.Add(time.Duration(second*float64(time.Second)))) + "\n"
	}
	return text
}

func TestLogs(t *testing.T) {
	const (
		agent = "Mozilla/5.0 (X11; Linux) Kit/5 (KHTML, like Gecko)"
		iso   = "2006-01-02T15:04:05.000Z"
		milli = time.Millisecond
	)
	dated := func(format, layout string) string {
		return logOf(func(at time.Time) string { return fmt.Sprintf(format, at.Format(layout)) })
	}
	unix := func(format string) string {
		return logOf(func(at time.Time) string { return fmt.Sprintf(format, float64(at.UnixMilli())/1000) })
	}
	gatling := logOf(func(at time.Time) string {
		start := at.UnixMilli()
		return fmt.Sprintf("REQUEST\t\tpay\t%d\t%d\tOK\t \nUSER\tShop\tEND\t%[2]d", start, start+start%997)
	})
	for name, c := range map[string]struct {
		file    string
		s       Selection
		step    time.Duration
		warning string // a part of the warnings; empty if there are none
	}{
		"IIS": {
			file: "#Date: 2026-03-14 08:00:00\n#Fields: date time s-ip cs-method cs-uri-stem cs-uri-query agent sc-status\n" +
				dated("%s 192.0.2.1 GET /a ids=3,8 Kit/5+(X11;+Linux) 200", time.DateTime) + "#Date: 2026-03-14 10:00:00\n",
			step: time.Second,
		},
		"CloudFront": {file: dated("%s\tLAX1\t392\t192.0.2.1\tGET\t/a\t200\tHit", "2006-01-02\t15:04:05"), step: time.Second},
		"HAProxy": {
			file: dated("Mar 14 09:31:00 lb haproxy[8]: 192.0.2.1:80 [%s] web a/b 0/1 200 {x|"+agent+"}", "02/Jan/2006:15:04:05.000"),
			step: milli,
		},
		"Zeek":   {file: "#separator \\x09\n#fields\tts\n" + unix("%.6f\tCo1\t192.0.2.1\t80\tGET\t/a\t"+agent), step: milli},
		"Python": {file: dated("%s - api - INFO - GET /a, status 200, items [3, 8]", "2006-01-02 15:04:05,000"), step: milli},
		"uWSGI":  {file: dated("[pid: 3|req: 1/1] 192.0.2.1 {34 vars} [%s] GET /a => 29 bytes", time.ANSIC), step: time.Second},
		"zone":   {file: dated("[%s] [41] [DEBUG] POST /a", "2006-01-02 15:04:05 -0700"), step: time.Second},
		"syslog": {file: dated("<14>%s web api[7]: served a, b and c", time.Stamp), step: time.Second},
		"klog":   {file: dated(`I%s 1 log.go:13] "HTTP" verb="GET" resp=200`, "0102 15:04:05.000000"), step: milli},
		"logfmt": {file: dated(`level=info ts=%s msg="served" rows=5`, iso), step: milli},
		"JSON":   {file: unix(`{"level":"info","ts":%.3f,"status":200}`), step: milli},
		"JSON with headers": {
			file: logOf(func(at time.Time) string {
				header := []string{"Accept", "Cookie"}[at.Second()%2]
				return fmt.Sprintf(`{"ts":%q,"method":"GET","headers":{%q:["a"]},"status":200}`, at.Format(iso), header)
			}),
			step: milli,
		},
		"statements": {
			file: "use shop;\n" + unix("# Query_time: 0.003\nSET timestamp=%.3f;\nSELECT a FROM b;"),
			step: milli, warning: "(7, first at line 1)",
		},
		"Redis":               {file: "OK\n" + unix(`%.6f [0 192.0.2.1:6379] "INCRBY" "k" "5"`), step: milli, warning: "(1, first at line 1)"},
		"field after a comma": {file: dated("%s,200,a,b,c,d", time.DateTime), step: time.Second},
		"time in a continuation": {
			file: dated("%s UTC [7] LOG: statement: SELECT 1\n\tWHERE at > '2020-01-01 00:00:00'", withMillis),
			step: milli, warning: "(6, first at line 2)",
		},
		"end before start": {
			file: logOf(func(at time.Time) string {
				end := at.Add(time.Duration(at.Second()) * time.Second)
				return fmt.Sprintf(`https %s lb "GET /a" %s "forward"`, end.Format(iso), at.Format(iso))
			}),
			step: milli,
		},
		"two formats": {
			file: "[2026-03-14 09:00:00.000][info] starting\n" + dated(`[%s] "GET /a" 200`, iso),
			step: milli, warning: "(1, first at line 1)",
		},
		"short message": {file: dated("[%s] put 12", time.ANSIC), step: time.Second},
		"time after a date": {
			file: dated("2026-03-14 08:00:00 the request of %s was served", iso), s: Selection{Times: "time2"}, step: milli,
		},
		"colours":    {file: dated("\x1b[2m%s\x1b[0m INFO served a", iso), step: milli},
		"named time": {file: dated("1700000000 the request of %s was served", iso), s: Selection{Times: "time2"}, step: milli},
		"Gatling":    {file: gatling, s: Selection{Match: "^REQUEST"}, step: milli},
		"comments":   {file: dated("# Time: %s\nSELECT 1;", iso), s: Selection{Match: "^# Time"}, step: milli},
		"rows of a table": {
			file: "time,event\n" + dated("%[1]s,start\n%[1]s,end", iso), s: Selection{Match: "start$"}, step: milli,
		},
	} {
		trace, reading, err := readPart(c.file, c.s)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		counts, warnings := fmt.Sprint(requestsBySecond(trace)), strings.Join(reading.Warnings, "\n")
		hasWarning := strings.Contains(warnings, c.warning) && (c.warning == "") == (warnings == "")
		if counts != "[3 1 0 2]" || reading.Step != c.step || !hasWarning {
			t.Errorf("%s: got %s requests in steps of %v, and the warnings %q", name, counts, reading.Step, warnings)
		}
	}
}

func TestLinesOfSeveralKindsAreNeverCountedSilently(t *testing.T) {
	var metrics []string
	for _, name := range strings.Fields("reqs wait send receive connect block shake total fail in out rounds") {
		metrics = append(metrics, `{"time":"@","method":"GET","metric":"`+name+`"}`)
	}
	for _, c := range []struct{ header, request string }{
		{"", "REQUEST\t\tpay\t@\tOK\nREQUEST\t\tadd\t@\tOK\nUSER\tShop\t@"},
		{"", "@ [7] LOG: statement: SELECT a\n@ [7] LOG: duration: $ ms"},
		{"", strings.Join(metrics, "\n")},
		{"time,event,items", "@,start,$\n@,end,$"},
		{"", "@ INFO [web] GET /a started\n@ INFO [web] GET /a finished"},
		{"", "ts=@ method=GET event=http.in\nts=@ method=GET event=http.out"},
		{"", "[@] [web] <-- GET /a\n[@] [web] --> GET /a 200"},
		{"", "@ [web] GET /done began\n@ [web] GET /done done"},
		{"", "@ [web] GET /a 200\n@ [web] GET /b 200\n@ [web] GET /b slow query"},
		{"", "@ [x] in from a# id#\n@ [x] out from a#\n@ [x] read of b#\n@ [x] write of b#"},
		{"", "@ Received PUBLISH from a#\n@ Sending PUBACK to a#\n@ Sending PUBLISH to panel"},
	} {
		file := lines(c.header, c.request, withMillis, irregular...)
		for _, column := range []string{"", countRows} {
			_, reading, err := readPart(file, Selection{Column: column})
			message := fmt.Sprint(err)
			if err == nil {
				message = strings.Join(reading.Warnings, "\n")
			}
			if !strings.Contains(message, "have different words") {
				t.Errorf("%.60q with the column %q: got %q", file, column, message)
			}
		}
	}
}

func TestDetailsOfRequestsAreNoKinds(t *testing.T) {
	random, file := rand.New(rand.NewPCG(1, 2)), ""
	pick := func(words ...string) string { return words[random.IntN(len(words))] }
	for i := range 600 {
		at := morning.Add(time.Duration(i*i) * time.Millisecond).Format(withMillis)
		file += fmt.Sprintf("[%s] %s /a 200 %s %s\n", at, pick("GET", "PUT"), pick("HIT", "MISS"), pick("a.test", "b.test"))
	}
	if _, reading, err := readPart(file, Selection{}); err != nil || reading.Warnings != nil {
		t.Errorf("got %+v and %v", reading, err)
	}
}

func TestDatesWithoutYear(t *testing.T) {
	for _, days := range [][2]string{{"Dec 31", "Jan  1"}, {"Feb 28", "Mar  1"}, {"Feb 28", "Feb 29"}, {"Feb 29", "Mar  1"}} {
		file := fmt.Sprintf("%s 23:59:58 api: served\n%[2]s 00:00:01 api: served\n%[2]s 00:00:01 api: served\n", days[0], days[1])
		trace, _, err := readPart(file, Selection{})
		if err != nil || trace.Length() != 4*time.Second {
			t.Errorf("%s: got %q and %v", days, trace, err)
		}
	}
}

func TestRatesInLinesAndNames(t *testing.T) {
	const (
		sysbench = "sysbench 1.0\n[ 1s ] thds: 8 tps: 20.00 qps: 400.00 err/s: 0.00\n" +
			"[ 2s ] thds: 8 tps: 40.00 qps: 800.00 err/s: 0.00\n[ 3s ] thds: 8 tps: 10.00 qps: 200.00 err/s: 0.00\n"
		pgbench = "pgbench (16.8)\nstarting vacuum...end.\nprogress: 5.0 s, 240.0 tps, lat 5.9 ms stddev 5.8, 0 failed\n" +
			"progress: 10.0 s, 300.0 tps, lat 5.5 ms stddev 5.0, 0 failed\nprogress: 15.0 s, 270.0 tps, lat 5.6 ms stddev 5.0, 0 failed\n" +
			"transaction type: simple\nduration: 15 s\nlatency average = 5.6 ms\ntps = 270.0 (without initial connection time)\n"
		kibana = "@timestamp per 30 seconds,Count\n0,300\n30,600\n"
	)
	for _, c := range []struct {
		file    string
		s       Selection
		want    string // empty if it is refused
		message string // a part of the error or the warnings; empty if there are none
	}{
		{sysbench, Selection{}, "", "--rate-column qps gives a mean of 467/s for 3s"},
		{sysbench, Selection{Column: "tps", Match: "thds"}, "every 1s: 20 40 10", ""},
		{"progress: 5.0 s, 9.5 tps, lat 3 ms\nprogress: 10.0 s, 7.0 tps, lat 4 ms", Selection{}, "every 5s: 9.5 7", ""},
		{pgbench, Selection{}, "every 5s: 240 300 270", "left out"},
		{lines("", "@:120 #0 sec: #00 operations; $ current ops/sec;", time.DateTime, 0, 10, 20, 30), Selection{}, "every 10s: 211 248 285 232", ""},
		{lines("", `{"ts":"@","count":$}`, time.RFC3339, 0, 1, 2, 3), Selection{}, "every 1s: 211 248 285 232", ""},
		{lines("", "@ INFO stats of web requests $", time.DateTime, 0, 5, 10), Selection{}, "every 5s: 211 248 285", countAdvice},
		{lines("", "Period to @\nrequest_rate: .... $/sec", time.TimeOnly, evenly(5, 10)...), Selection{}, "every 10s: 211 248 285 232 269", "left out"},
		{lines("", "@ [main] sum + 9 in 00:00:05 = $/s Avg: 12", time.DateTime, 0, 5, 10, 15), Selection{}, "every 5s: 211 248 285 232", ""},
		{lines("", "@ [main] latency Avg: 12", time.DateTime, 0, 5, 10), Selection{Column: "Avg"}, "", "no rows of"},
		{"[INFO] a took 5s\n[INFO] b took 7s\n[INFO] c took 8s", Selection{}, "", "no log with a time"},
		{sysbench, Selection{Match: "("}, "", "--rate-match: error parsing regexp"},
		{sysbench + "\n \n", Selection{Match: `^\s*$`}, "", "no request matches --rate-match"},
		{sysbench, Selection{Match: "^REQUEST"}, "", "no line matches --rate-match '^REQUEST'"},

		{"Series;Time;Value\nrequests per minute;0;600\nrequests per minute;60;1200", Selection{}, "every 1m: 10 20", ""},
		{"name,t,value\na/min,0,60\nb,0,5\na/min,1,120\nb,1,4", Selection{Column: sum}, "every 1s: 6 6", ""},
		{"t,rate,note\n0,60,per minute\n1,30,", Selection{}, "every 1s: 60 30", ""},
		{kibana + "300,150", Selection{}, "every 30s: 10 20; every 4m: 0; every 30s: 5", "read as 0, first after line 3"},
		{kibana + "60,\n90,150", Selection{}, "every 30s: 10 20 20 5", "add rows with 0"},
	} {
		trace, reading, err := readPart(c.file, c.s)
		message := fmt.Sprint(err)
		if err == nil {
			message = strings.Join(reading.Warnings, "\n")
		}
		if trace.String() != c.want || !strings.Contains(message, c.message) || (c.message == "" && message != "") {
			t.Errorf("%q with %+v: got %q and %q, want %q and %q", c.file, c.s, trace, message, c.want, c.message)
		}
	}
}

func TestFormsOfTimes(t *testing.T) {
	inTables := []string{
		time.ANSIC, time.UnixDate, time.RFC1123, time.RFC1123Z, time.Stamp, "Mon Jan 02 15:04:05.000000 2006",
		"02-Jan-2006 15:04:05.000", "20060102T150405", "20060102T150405.000Z", "060102 15:04:05", "2006/01/02 15:04:05",
		"2006-01-02 15:04:05 MST", "2006-01-02 15:04:05.000 -0700 MST", "Jan 2, 2006 3:04:05 PM", "1/2/2006 3:04:05 pm",
		"02 Jan 2006 15:04:05.000", "06/01/02 15:04:05", "06-01-02 15:04:05", "2006/Jan/02 15:04:05", "02/Jan/06 15:04:05",
		"2006-01-02 15:04:05:999", "15:04:05:999",
	}
	onlyInLogs := []string{
		"I0102 15:04:05.000000", "20060102-15:04:05.000", "2006-01-02:15:04:05", "2006/01/02T15:04:05", time.RFC850,
	}
	// The times pass midnight at the end of a month.
	start := time.Date(2026, 3, 31, 23, 59, 58, 0, time.UTC)
	for i, layout := range append(inTables, onlyInLogs...) {
		log, table := "", "time;path\n"
		for _, second := range uneven {
			at := start.Add(time.Duration(second * float64(time.Second))).Format(layout)
			log, table = log+at+" [web] served /a\n", table+at+";/a\n"
		}
		files := []string{log}
		if i < len(inTables) {
			files = append(files, table)
		}
		for _, file := range files {
			trace, _, err := readPart(file, Selection{})
			if err != nil || fmt.Sprint(requestsBySecond(trace)) != "[3 1 0 2]" {
				t.Errorf("%.60q: got %q and %v", file, trace, err)
			}
		}
	}
}

func TestMessagesLeadToTheLoad(t *testing.T) {
	queries := lines("", "@ [db] began\n@ [db] read $ rows/sec.\n@ [db] finished", withMillis, irregular...)
	sparse := lines("", "@\t7 Query\tSELECT a FROM b"+strings.Repeat("\n\t\t8 Query\tSELECT a\n FROM b", 99), "060102 15:04:05", evenly(6, 1)...)
	records := lines("", "@\n\tUser = u#\n\tSeen = \"Mar 14 2026 08:00:00 UTC\"\n", time.ANSIC, irregular...)
	const (
		shifted = "kind     total ops, op/s, max, time\nall, 20, 20, 6.5, 1.0\nall, 50, 30, 6.5, 2.0\nall, 60, 10, 6.5, 3.0"
		offsets = "8, 4855, 0\n850, 2949, 1\n850, 5562, 1\n2650, 848, 1\n2900, 575, 0"
		broken  = "time,a,b,c,d,e,f,g\n1,1,1,1,1,1,1,1\n2,1,1,1,1,1,1,1\nsoon,1,1,1,1,1,1,1"
	)
	for _, c := range []struct {
		file     string
		s        Selection
		requests float64 // 0 if it is refused
		message  string  // a part of the error or the warnings; empty if there are none
	}{
		{queries, Selection{Match: "began"}, 10, ""},
		{queries, Selection{Match: "read"}, 0, "count-rows gives 10 requests"},
		{queries, Selection{Match: "read", Column: countRows}, 10, ""},
		{sparse, Selection{}, 6, "select all requests with --rate-match"},
		{sparse, Selection{Match: "Query"}, 600, "nearest earlier line with one (594, first at line 2)"},
		{"banner\n" + sparse, Selection{Match: "banner"}, 0, "follow no line with one"},
		{records, Selection{}, 10, "left out (20, first at line 2)"},
		{records, Selection{Match: "User"}, 10, "(10, first at line 2)"},
		{shifted, Selection{Column: "op/s"}, 60, ""},
		{broken, Selection{}, 0, `"soon" is not a time`},
		{offsets, Selection{}, 0, "count-rows and name the times with their unit (s, ms, us or ns), as in --rate-time 1:ms"},
		{offsets, Selection{Times: "1"}, 0, "the times were read as seconds"},
		{offsets, Selection{Times: "1", Column: countRows}, 5, "the times were read as seconds"},
		{offsets, Selection{Times: "1:ms"}, 0, "count-rows gives 5 requests in 3s"},
	} {
		_, reading, err := readPart(c.file, c.s)
		message, requests := fmt.Sprint(err), 0.0
		if err == nil {
			message, requests = strings.Join(reading.Warnings, "\n"), reading.Requests
		}
		if requests != c.requests || !strings.Contains(message, c.message) || (c.message == "" && message != "") {
			t.Errorf("%.60q with %+v: got %g and %q, want %g and %q", c.file, c.s, requests, message, c.requests, c.message)
		}
	}
}

func TestChoicesAndDoubtsAreShown(t *testing.T) {
	const (
		clocks  = "lap;since;calls;drops\n00:00:01;00:00:01;5;1\n00:00:02;00:00:03;6;0\n00:00:02;00:00:05;7;2"
		header  = "_time__a__b\n"
		reports = "#.0s 0 20 1 2 3 4 5 6"
	)
	status := "I260314 09:00:00.5 1 run.go:6 making the load generator now\n" + header +
		lines("", reports, "", evenly(6, 1)...) + header + "7.0s 0 20 1 2 3 4 5 6\n_time__total\n7.0s 140 20\n"
	queries := lines("", "@ [INFO] loading the zones", withMillis, 0) +
		lines("", "@ [INFO] query answered", withMillis, evenly(30, 0.3)...) + lines("", "@ bye", withMillis, 9)
	monitor := lines("", "$ *0 *0 *0 2|0 0.4% 1.1% 150M 1|0 @", time.StampMilli, evenly(5, 1.001)...)
	calls := func(ids ...string) (text string) {
		for i, id := range ids {
			text += lines("", id+" @ read(3, [a]) = 1", "15:04:05.000000", uneven[i])
		}
		return text
	}
	for _, c := range []struct {
		file    string
		s       Selection
		length  time.Duration // 0 if it is refused
		message string        // a part of the error or the warnings; empty if there are none
	}{
		{clocks, Selection{}, 0, `"calls", "drops"`},
		{status, Selection{}, 0, `'series 1' to 'series 8'; they begin with "0", "20", "1"`},
		{status + "_time__result\n7.0s 0 140 1 2 3 4 5 6\n", Selection{Column: "series 2"}, 7 * time.Second, "left out (3, first"},
		{"_time__ops__p50(ms)\n1.0s 20 2.1\n2.0s 30 2.2", Selection{Column: sum}, 0, "cannot be added up"},
		{lines("insert query qrw res time", "$ *0 1|0 150M @", time.StampMilli, evenly(5, 1.001)...), Selection{}, 0, tableAdvice},
		{monitor, Selection{}, 0, "they are not requests"},
		{status, Selection{Column: "series 2"}, 7 * time.Second, "below the table were left out (2, first at line 1)"},
		{queries, Selection{}, 10 * time.Second, "lines 1 and 2 have different words"},
		{lines("", "[@] a: b\nHost: c", withMillis, uneven...), Selection{}, 4 * time.Second, "with --rate-match, which"},
		{calls("260314", "260315", "260314", "260315", "260314"), Selection{}, 4 * time.Second, "only the times of day"},
		{calls("260314", "260314", "260320", "260320", "260399"), Selection{}, 4 * time.Second, "only the times of day"},
		{calls("260399", "260314", "260315", "260314", "260400"), Selection{}, 4 * time.Second, ""},
		{calls("260314", "260314", "260314", "260315", "260315"), Selection{}, day + 4*time.Second, "were read as dates"},
	} {
		_, reading, err := readPart(c.file, c.s)
		message, length := fmt.Sprint(err), time.Duration(0)
		if err == nil {
			message, length = strings.Join(reading.Warnings, "\n"), reading.Length
		}
		if length != c.length || !strings.Contains(message, c.message) || (c.message == "" && message != "") {
			t.Errorf("%.60q with %+v: got %v and %q, want %v and %q", c.file, c.s, length, message, c.length, c.message)
		}
	}
}
