package loadtrace

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"
)

func TestSelections(t *testing.T) {
	const (
		gapped = "t,r\n0,5\n1,6\n2,4\n60,9\n61,8\n62,-1"
		dated  = "t,r\n03/04/2026 23:59 +0200,3\n04/04/2026 00:00 +0200,2\n04/04/2026 00:01 +0200,1.5"
		locust = "Timestamp,Type,Name,Requests/s,Failures/s\n0,GET,/a,1,0\n0,,Aggregated,3,0\n1,GET,/a,2,0\n1,,Aggregated,5,0"
		pods   = `{"warnings":["a store is down"],"data":{"resultType":"matrix","result":[
			{"metric":{"pod":"a"},"values":[[0,"3"],[1,"2"],[2,"1"]]},{"metric":{"pod":"b"},"values":[[1,"10"],[2,"5"]]}]}}`

		everyThirdSecond = "requests every 1s: 1 0*2 1 0*2 1 0*2 1 0*2 1"
		fiveRequests     = "requests every 100ms: 0 1 0*24 1 0*36 1 0*33 1 0*24 1 0*7"
		jmeter           = "timeStamp,elapsed,label,responseMessage\n1900000001100,5,a,OK\n" +
			"1900000001000,9,both,Number of samples in transaction : 1\n1900000000000,5,a,OK\n1900000000900,5,b,OK\n" +
			"1900000000000,9,both,Number of samples in transaction : 2"
		k6     = "metric_name,timestamp,metric_value\nvus,1,3\ngrpc_req_duration,1,4\ngrpc_req_duration,2,4\ngrpc_req_duration,2,5"
		either = "t,x\n0.013,5\n0.271,6\n1.333,7\n3.904,5"
		spike  = "t,rate\n0,15\n1,15\n2,15\n3,1\n4,1\n5,1\n6,30\n7,1"
	)
	locustCounts := func(counts ...int) string {
		text := "Timestamp,User Count,Requests/s,Total Request Count"
		for second, count := range counts {
			text += fmt.Sprintf("\n%d,1,7,%d", second, count)
		}
		return text
	}
	named := func(name, values string) string {
		return strings.Replace(rangeReply(values), "{}", `{"__name__":"`+name+`"}`, 1)
	}
	counted := func(counts ...int) string {
		var values []string
		for second, count := range counts {
			values = append(values, fmt.Sprintf(`[%d,"%d"]`, second, count))
		}
		return named("hits_total", strings.Join(values, ","))
	}
	for _, c := range []struct {
		file    string // its name in testdata, or its content
		s       Selection
		want    string // empty if it is refused
		message string // a part of the error or the warnings; empty if there are none
	}{
		{"per-5-minutes.csv", Selection{}, "every 5m: 100 200 50", ""},
		{"kops-heading.csv", Selection{}, "every 10s: 1500 2000 1000", ""},
		{"name-zookeeper-m1.csv", Selection{}, "every 15s: 100 200 50", ""},
		{"name-prod-ms.csv", Selection{}, "every 15s: 100 200 50", ""},
		{"count-per-minute.csv", Selection{}, "every 1m: 6000 12000 3000", "--rate-scale 1/60"},
		{"count-per-minute.csv", Selection{Scale: 2}, "every 1m: 12000 24000 6000", "--rate-scale 1/60"},
		{"count-per-minute.csv", Selection{Scale: 1.0 / 60}, "every 1m: 100 200 50", ""},
		{"date,value\n2026-01-01,9\n2026-01-02,7", Selection{}, "every 24h: 9 7", "--rate-scale 1/86400"},
		{"grafana-milli.csv", Selection{}, "every 15s: 2.5 0.4 1200", ""},
		{"locust-history.csv", Selection{}, "every 1s: 100 200 50", ""},
		{"locust-history.csv", Selection{Column: "sum"}, "", "already a total"},
		{locust, Selection{}, "every 1s: 3 5", ""},
		{locust, Selection{Column: "GET /a"}, "every 1s: 1 2", ""},
		{"t,avg_latency_ms,throughput\n0,5,90\n1,6,80", Selection{}, "every 1s: 90 80", ""},
		{"Requests per minute\nt,kops\n0,6\n1,3", Selection{}, "every 1s: 100 50", ""},
		{"Report per team\nt,rate\n0,6\n1,3", Selection{}, "every 1s: 6 3", "was not read as a unit"},
		{"time,kops/s\n(s),(mean)\n0,6\n1,3", Selection{}, "every 1s: 6000 3000", ""},
		{"99%,50%,rps,time\n9,5,6,0\n9,5,3,1", Selection{}, "every 1s: 6 3", ""},
		{"t,a,b\n0,\n1,6,1\n2,3,1\nTotal,9,2", Selection{Column: "a"}, "every 1s: 6 3", "left out (1 of 3)"},
		{"t,rpm\n0,7200\n60,3600", Selection{Scale: 1.0 / 60}, "every 1m: 2 1", "divides them again"},
		{"cloudwatch-cli.json", Selection{}, "every 1m: 100 200 50", ""},

		{"two-series.csv", Selection{}, "", "--rate-column search gives a mean of 40/s for 45s"},
		{"two-series.csv", Selection{Column: "basket"}, "", `"cart", "search"`},
		{"two-series.csv", Selection{Column: "Cart"}, "every 15s: 60 150 20", ""},
		{"two-series.csv", Selection{Column: "sum"}, "every 15s: 100 200 50", ""},
		{"t,rps,write rps,rps_eu,p99\n0,9,1,1,1\n1,5,2,1,1", Selection{}, "", "--rate-column 'write rps' gives"},
		{"Time,200,500\n0,9,1\n1,5,2", Selection{Column: "500"}, "every 1s: 1 2", ""},
		{"t,reads/s,writes/min\n0,9,60\n1,5,120", Selection{Column: "sum"}, "every 1s: 10 7", ""},
		{"t,a,b\n0,1,\n1,,1\n2,1,\n3,,1", Selection{Column: "sum"}, "", "their times differ"},
		{pods, Selection{Column: "pod=b"}, "every 1s: 10 5", "a store is down"},
		{pods, Selection{Column: "sum"}, "every 1s: 3 12 6", "count as 0"},

		{"jmeter-samples.jtl", Selection{}, everyThirdSecond, ""},
		{"jmeter-samples.jtl", Selection{Column: "sum"}, everyThirdSecond, ""},
		{jmeter, Selection{}, "requests every 100ms: 1 0*8 1 0 1 0*8", ""},
		{jmeter, Selection{Column: "a"}, "requests every 100ms: 1 0*10 1 0*8", ""},
		{jmeter, Selection{Column: "both"}, "requests every 1s: 1 1", "the rows are transactions"},
		{jmeter, Selection{Column: "bytes"}, "", `choose from "a", "both", "b"`},
		{"k6-samples.csv", Selection{}, "requests every 1s: 2 0*4 1 0*4 1", ""},
		{k6, Selection{}, "", `choose from "grpc_req_duration" with`},
		{k6, Selection{Column: "grpc_req_duration"}, "requests every 1s: 1 2", ""},
		{"request-rows.csv", Selection{}, fiveRequests, ""},
		{"request-rows.csv", Selection{Column: "sum"}, fiveRequests, ""},
		{"10:00:01.5\n10:00:00.2\n10:00:01.1", Selection{}, "requests every 200ms: 0; every 100ms: 1 0*8 1 0*3 1 0*4", ""},
		{"ts,path\n7,/a\n7,/b\n8,/a", Selection{}, "requests every 1s: 2 1", ""},
		{"day,clock\n2026-01-01,23:59:59\n2026-01-02,00:00:00", Selection{}, "requests every 1s: 1 1", ""},
		{"time,path\n09:30,/a\n09:30,/b\n09:33,/a", Selection{}, "requests every 1m: 2 0*2 1", ""},
		{"access.log", Selection{}, "requests every 1s: 2 2 2", ""},
		{"access.log", Selection{From: "08:00:01", Length: 1500 * time.Millisecond, Scale: 3}, "requests every 1s: 6; every 500ms: 3", ""},
		{accessLog(0) + "restarted\n" + accessLog(1), Selection{}, "requests every 1s: 1 1", "left out (1, first at line 2)"},
		{"k6-lines.json", Selection{Match: "Point"}, "requests every 100ms: 1 1 0*10 1 1 0*10 1 1 0*4", ""},
		{"empty-rates.csv", Selection{}, "", `1:8: the column of rates, "requests/s", is empty`},
		{"Time,checkout\n1900000000,\n1900000015,", Selection{}, "", "is empty"},
		{"Time,cpu,qps\n0,5,\n15,4,", Selection{}, "", "is empty"},
		{"Time,cpu,qps\n0,5,\n15,4,", Selection{Column: "cpu"}, "every 15s: 5 4", ""},
		{"ts,path,remark\n7,/a,\n8,/b,", Selection{}, "requests every 1s: 1 1", ""},
		{"ts,path\n7,/a\n7,/b", Selection{}, "", "in the same second"},
		{either, Selection{}, "", "--rate-column count-rows gives 4 requests in 4s (1/s)\n  --rate-column x gives a mean of 6.25/s"},
		{either, Selection{Column: "count-rows"}, "requests every 13ms: 0; every 1ms: 1 0*257 1 0*1061 1 0*2570 1 0*95", ""},
		{either, Selection{Column: "x", Length: time.Second / 10}, "every 100ms: 5", "count-rows"},
		{"ts,status,duration_ms\n0,200,4\n0.5,200,5\n1,200,4\n1.5,200,9", Selection{}, "requests every 100ms: 1 0*4 1 0*4 1 0*4 1 0*4", "evenly spaced"},
		{"ts,status,duration_ms\n0,200,4\n1,200,5\n2,200,4", Selection{}, "requests every 1s: 1 1 1", "evenly spaced"},
		{"ts,status\n0,200\n1,200\n2,200", Selection{Column: "status"}, "every 1s: 200 200 200", "count-rows"},
		{"arrived_at,tokens\n0,5\n0.4,9\n1.7,5\n1.8,5", Selection{}, "requests every 100ms: 1 0*3 1 0*12 1 1 0", ""},
		{"when,status,bytes\nnoon,200,9\nnoon,404,5\nnoon,200,7", Selection{Column: "count-rows"}, "", "found no columns of times"},
		{"time,status,bytes\n14Mar2026T093000,200,9\n14Mar2026T093001,404,5", Selection{}, "", `2:1: "14Mar2026T093000" is not a time`},
		{"request_time,bytes\n0.3,9\n2.1,5\n0.2,7", Selection{Column: "count-rows"}, "", "found no columns of times"},
		{"t,x,y\n0,1,2\n0,1,2\n1,3,4", Selection{}, "", "count-rows"},
		{"t,x\n0,1\n0,1\n1,3", Selection{}, "", "count-rows"},

		{"locust-burst.csv", Selection{From: "14s", Length: 4 * time.Second}, "every 1s: 100 2000 2000 100", ""},
		{"locust-burst.csv", Selection{Column: "Requests/s", From: "19s", Length: 2 * time.Second}, "every 1s: 290 480", ""},
		{"locust-repeated-second.csv", Selection{}, "every 5s: 20 22 21", ""},
		{locustCounts(0, 50, 100, 20, 60), Selection{}, "every 1s: 50 50 20 40", ""},
		{locustCounts(0, 0, 0, 90, 90, 90, 210), Selection{}, "every 3s: 30 40", "Locust's workers"},
		{"prometheus-labels.json", Selection{}, "every 15s: 100.53 120.26 90.73 110.2", ""},
		{"Time,\"{op=\"\"put\"\"}\"\n0,5\n15,4", Selection{}, "every 15s: 5 4", ""},
		{"op,time,value\nTxn,0,5\nRange,0,1\nTxn,15,4\nRange,15,2", Selection{Column: "Txn"}, "every 15s: 5 4", ""},
		{"prometheus-idle-counters.json", Selection{}, "", "counters that do not change"},
		{"prometheus-idle-counters.json", Selection{Column: "sum"}, "", "counters that do not change"},
		{named("hits_total", `[0,"700"],[5,"800"],[10,"850"]`), Selection{}, "every 5s: 20 10", ""},
		{named("hits_total", `[0,"700"],[5,"800"],[10,"50"],[15,"100"]`), Selection{}, "every 5s: 20 10 10", ""},
		{"prometheus-repeated.json", Selection{}, "every 5s:" + strings.Repeat(" 100", 24), "shorter than the scrape interval"},
		{counted(0, 0, 150, 300, 300, 450, 600, 600, 750), Selection{}, "every 1s:" + strings.Repeat(" 100", 8), "scrape"},
		{counted(0, 0, 40, 40, 80, 80, 120, 120, 160, 160, 160, 160, 160, 160, 200), Selection{},
			"every 1s: 20 20 20 20 20 20 20 20 0 0 0 0 20 20", "scrape"},
		{counted(0, 1, 1, 2, 4, 4, 5), Selection{}, "every 1s: 1 0 1 2 0 1", ""},
		{"counter-reset.csv", Selection{Column: "requests", Length: 30 * time.Second}, "every 15s: 151 302", "about 10/s"},
		{named("open_count", `[0,"700"],[5,"800"],[10,"650"]`), Selection{}, "every 5s: 700 800 650", "--rate-scale 1/5"},
		{"cloudwatch-idle.json", Selection{}, "every 1m: 100 100; every 3m: 0; every 1m: 100 100", ""},
		{`{"Datapoints":[{"Timestamp":0,"Sum":60},{"Timestamp":120,"Sum":120},{"Timestamp":300,"Sum":60}]}`, Selection{},
			"every 1m: 1 0 2; every 2m: 0; every 1m: 1", ""},
		{`{"Datapoints":[{"Timestamp":0,"Sum":900},{"Timestamp":900,"Sum":900}]}`, Selection{}, "every 15m: 1 1", "was inferred"},
		{"cloudwatch-metric-data.json", Selection{}, "every 1m: 20 30 10", ""},
		{`{"MetricDataResults":[{"Timestamps":[0,60],"Values":[1.5,2]}]}`, Selection{}, "", "the statistic Sum"},
		{`{"MetricDataResults":[{"Timestamps":[0,60],"Values":[1]}]}`, Selection{}, "", "2 times but 1 values"},
		{`{"MetricDataResults":[{"Timestamps":[60],"Values":[60]},{"Timestamps":[0],"Values":[120],"StatusCode":"PartialData"}]}`,
			Selection{}, "every 1m: 2 1", "PartialData"},

		{"t,rate\n0,0\n1,0\n2,9\n3,1", Selection{Length: time.Second}, "", "--rate-from peak"},
		{spike, Selection{From: Peak, Length: 3 * time.Second}, "every 1s: 15 15 15", "has 30/s at the time 6; --rate-from 4.5s"},
		{spike, Selection{From: "4.5s", Length: 3 * time.Second}, "every 500ms: 1; every 1s: 1 30; every 500ms: 1", ""},
		{spike, Selection{From: Peak, Length: time.Second}, "every 1s: 30", ""},

		{"one-missed-sample.csv", Selection{}, "every 1s: 100 200 150 150 120 50", "for 1s in all, first at line 5"},
		{"one-missed-sample.csv", Selection{Length: 2 * time.Second}, "every 1s: 100 200", ""},
		{"t,r\n0,5\n1,\n2,NaN\n3,4", Selection{}, "every 1s: 5; every 2s: 5; every 1s: 4", "the previous rate holds"},
		{gapped, Selection{Length: 3 * time.Second}, "every 1s: 5 6 4", ""},
		{gapped, Selection{Length: 4 * time.Second}, "", "5:1: there is a gap of 57s"},
		{gapped, Selection{From: Peak, Length: 2 * time.Second}, "every 1s: 9 8", "peak may lie in a gap"},

		{"three-days.csv", Selection{}, "", "longer than 48h"},
		{"three-days.csv", Selection{Length: 10 * time.Second}, "every 10s: 100", ""},
		{"three-days.csv", Selection{From: Peak}, "", "-d 10m"},
		{"three-days.csv", Selection{From: "1d12h"}, "every 12h: 200; every 24h: 50", ""},
		{"three-days.csv", Selection{From: "2026-02-05"}, "every 24h: 50", ""},
		{"three-days.csv", Selection{From: "3d"}, "", "outside the trace"},
		{"three-days.csv", Selection{From: "noon"}, "", `such as "2026-02-03 00:00"`},
		{"three-days.csv", Selection{From: "71h", Length: 2 * time.Hour}, "", "lasts 1h"},
		{"locust-history.csv", Selection{From: "1770105601"}, "every 1s: 200 50", ""},
		{"locust-history.csv", Selection{From: "2026-02-03T08:00:02Z"}, "every 1s: 50", ""},
		{dated, Selection{From: "03/04/2026 23:59:30"}, "every 30s: 3; every 1m: 2 1.5", ""},
		{dated, Selection{From: "00:01"}, "every 1m: 1.5", ""},
	} {
		text := c.file
		if data, err := os.ReadFile("testdata/" + c.file); err == nil {
			text = string(data)
		}
		trace, reading, err := readPart(text, c.s)
		message := fmt.Sprint(err)
		if err == nil {
			message = strings.Join(reading.Warnings, "\n")
		}
		if trace.String() != c.want || !strings.Contains(message, c.message) || (c.message == "" && message != "") {
			t.Errorf("%q with %+v: got %q and %q, want %q and %q", c.file, c.s, trace, message, c.want, c.message)
		}
	}
}

func TestACounterGetsNoAdviceToScaleIt(t *testing.T) {
	_, reading, err := Select("testdata/counter-reset.csv", Selection{Column: "requests"})
	if err != nil || len(reading.Warnings) != 1 || !strings.Contains(reading.Warnings[0], "may be a counter") {
		t.Errorf("got %+v and the error %v", reading, err)
	}
}

func TestRatesOfALogAreThoseOfWholeSeconds(t *testing.T) {
	trace, err := Load("testdata/bursts.csv")
	if err != nil {
		t.Fatal(err)
	}
	mean, peak := trace.Rates(0, trace.Length())
	if math.Abs(mean-150) > 1e-6 || peak != 450 || trace.OpeningRate() != 50 {
		t.Errorf("the mean is %v, the peak %v and the opening rate %v", mean, peak, trace.OpeningRate())
	}
}

func TestSumIsOfferedOnlyForOneUnit(t *testing.T) {
	metrics := func(a, b string) string {
		const format = `{"metric":{"__name__":%q,"pod":%q},"values":[[0,"3"],[1,"2"]]}`
		return `{"data":{"resultType":"matrix","result":[` + fmt.Sprintf(format+","+format, a, "a", b, "b") + "]}}"
	}
	const rows = "\n0,1,2\n1,2,1"
	for text, want := range map[string]bool{
		"t,cart,search" + rows: true, "t,reads/s,writes/min" + rows: true, metrics("job:hits", "job:hits"): true,
		"t,orders,replySize" + rows: false, "t,orders/s,cpu" + rows: false, "t,orders,errors" + rows: false,
		"t,orders,Total" + rows: false, metrics("job:hits", "job:load"): false,
	} {
		_, err := readAll([]byte(text))
		if err == nil || strings.Contains(err.Error(), "--rate-column sum") != want {
			t.Errorf("%q: got the error %v; it should offer the sum: %v", text, err, want)
		}
	}
}

func TestPeakAgreesWithExhaustiveSearch(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		text := "every 1s: 1"
		for range rng.IntN(8) {
			text += fmt.Sprintf("; every %ds: %d", 1+rng.IntN(5), rng.IntN(6))
		}
		trace, _ := Parse(text)
		length := time.Duration(1+rng.IntN(int(trace.Length().Seconds()))) * time.Second
		want, most := time.Duration(0), 0.0
		for from := time.Duration(0); from+length <= trace.Length(); from += time.Second / 2 {
			if mean, _ := trace.Rates(from, from+length); mean > most {
				want, most = from, mean
			}
		}
		if got := recordingOf(trace).busiest(length); got != want {
			t.Fatalf("the busiest %v of %q start at %v, not %v", length, text, want, got)
		}
	}
}

func TestPartOfLongFile(t *testing.T) {
	if testing.Short() {
		t.Skip("parses several megabytes")
	}
	var text strings.Builder
	for i := range MaxRows + 2 { // more than a month
		fmt.Fprintf(&text, "%d,%d\n", 15*i, i%7+i/MaxRows*100)
	}
	trace, _, err := readPart(text.String(), Selection{From: Peak, Length: 30 * time.Second})
	if trace.String() != "every 15s: 103 104" {
		t.Errorf("got %v and the error %v", trace, err)
	}
}

func TestHugeTableIsRefusedAtOnce(t *testing.T) {
	// The table has few lines, because the race detector makes regular expressions allocate for each one.
	data := []byte(strings.Repeat(strings.Repeat("1,", 19_999)+"1\n", 500))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := parseFile(data, choice{})
	runtime.ReadMemStats(&after)
	if used := int(after.TotalAlloc - before.TotalAlloc); !strings.Contains(fmt.Sprint(err), "too large") || used > 3*len(data) {
		t.Errorf("got the error %v after allocating %d bytes", err, used)
	}
}

func TestParseScale(t *testing.T) {
	for text, want := range map[string]float64{"2": 2, "0.5": 0.5, "3/4": 0.75, "0": 0, "-1/-2": 0, "1/0": 0, "NaN": 0, "2/x": 0} {
		if got, err := ParseScale(text); got != want || (err != nil) != (want == 0) {
			t.Errorf("%s: got %v and the error %v", text, got, err)
		}
	}
}
