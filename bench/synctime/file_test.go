package synctime

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// recorded returns output of fio 3.33 or etcd 3.7.4. fio.txt and fio.json describe the same run.
func recorded(t testing.TB, name string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// histogram returns a server's buckets for 1, 2, 4 and 8 ms and for +Inf, or the first ones of them.
func histogram(counts ...float64) string {
	var text strings.Builder
	for i, bound := range []string{"0.001", "0.002", "0.004", "0.008", "+Inf"}[:len(counts)] {
		fmt.Fprintf(&text, "%s{instance=\"a, b:2379\",le=%q,role=\"x\"} %g\n", etcdBucket, bound, counts[i])
	}
	return text.String()
}

// reply returns a reply of Prometheus's query API with the buckets for 1 and 2 ms and for +Inf, or the first
// ones of them. samples is the format of a count.
func reply(name, samples string, counts ...float64) string {
	var series []string
	for i, bound := range []string{"0.001", "0.002", "+Inf"}[:len(counts)] {
		labels := fmt.Sprintf(`"le":%q`, bound)
		if name != "" {
			labels += fmt.Sprintf(`,"__name__":%q`, name)
		}
		series = append(series, fmt.Sprintf(`{"metric":{%s},`+samples+`}`, labels, counts[i]))
	}
	return `{"status":"success","data":{"resultType":"vector","result":[` + strings.Join(series, ",") + `]}}`
}

func TestFlaws(t *testing.T) {
	few, fewAsJSON := recorded(t, "fio.txt"), recorded(t, "fio.json")
	text, asJSON := strings.ReplaceAll(few, "455", "4550"), strings.ReplaceAll(fewAsJSON, " 455", " 4550")
	excerpt, _, _ := strings.Cut(text, "IO depths")
	edit := func(text, old, with string) string { return strings.Replace(text, old, with, 1) }
	for name, c := range map[string]struct{ text, want string }{
		"sound text":            {text, ""},
		"sound JSON":            {asJSON, ""},
		"sound histogram":       {histogram(0, 500, 1000, 1000, 1000), ""},
		"rates are not counts":  {reply("", `"value":[1,"%g"]`, 0, 2, 3), ""},
		"an ignored depth":      {edit(excerpt, "iodepth=1", "iodepth=16"), ""},
		"few in a histogram":    {histogram(0, 2, 2, 3, 3), "is only 3,"},
		"few in a reply":        {reply(etcdBucket, `"value":[1,"%g"]`, 0, 2, 3), "is only 3,"},
		"few in text":           {few, "is only 455,"},
		"few in JSON":           {fewAsJSON, "is only 455,"},
		"direct writes in text": {edit(text, " lat (nsec)", " lat (usec)"), "a write took 8.1ms and its sync 1.7ms"},
		"direct writes in JSON": {edit(asJSON, "8145.175824", "8145175.824"), "a write took 8.1ms and its sync 1.7ms"},
		"a queue in text":       {edit(text, "1=200.0%", "1=0.2%"), "waited behind"},
		"a queue in an excerpt": {edit(excerpt, "sync, iodepth=1", "libaio, iodepth=16"), "waited behind"},
		"a queue in JSON":       {edit(asJSON, `"1" : 200.0`, `"1" : 0.2`), "waited behind"},
		"several writes":        {edit(text, "total=0,4550,0,0", "total=0,32000,0,1000"), "covered 32 writes"},
	} {
		d, err := parseMeasurement([]byte(c.text))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		flaws := d.Flaws()
		if len(flaws) != min(len(c.want), 1) || !strings.Contains(strings.Join(flaws, ""), c.want) {
			t.Errorf("%s: the flaws are %q, want %q", name, flaws, c.want)
		}
	}
}

func TestRecordedOutput(t *testing.T) {
	for name, want := range map[string][4]time.Duration{ // the minimum, p50, p99 and the maximum
		"fio.json": {147981, 1351680, 5144576, 7589658},
		"fio.txt":  {147000, 1352000, 5145000, 7589000},
		"etcd.txt": {0, 500497, 990984, 2 * ms},
	} {
		text := recorded(t, name)
		for form, text := range map[string]string{
			"unchanged":       text,
			"from Windows":    "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n"),
			"from PowerShell": "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
			"in Markdown":     "$ cat disk\n```\n" + strings.ReplaceAll(text, "\n", "\n    ") + "```\n",
			"from a web page": strings.ReplaceAll(text, " ", "\u00a0"),
			"on one line":     strings.Join(strings.Fields(text), " "),
		} {
			d, err := parseMeasurement([]byte(text))
			if err != nil {
				t.Fatalf("%s %s: %v", name, form, err)
			}
			got := [4]time.Duration{d.Percentile(0), d.Percentile(50), d.Percentile(99), d.Longest()}
			if got != want || d.Coarse() != (name == "etcd.txt") {
				t.Errorf("%s %s: %v, want %v; coarse: %v", name, form, got, want, d.Coarse())
			}
		}
	}
}

func TestMeasurements(t *testing.T) {
	const table = "> sync percentiles (msec):\n> | 50.00th=[ 4], 90.00th=[ 6], <- look\n> | 99.00th=[ 20]\n"
	for _, c := range []struct{ text, want string }{
		{histogram(0, 100, 180, 200, 200), "p0=1ms p50=2ms p90=4ms p100=8ms"},
		{histogram(0, 1e7, 1e7, 2e7-1, 2e7), "p0=1ms p50=2ms p50=4ms p99.999995=8ms"},
		{histogram(0, 0, 0, 0, 5), "p0=8ms"},
		{histogram(30, 30, 30, 30, 30) + histogram(0, 10, 10, 10, 10), "p0=0s p75=1ms p100=2ms"},
		{"# " + histogram(7) + histogram(0, 1, 1, 1, 1), "1ms-2ms"},
		{strings.ReplaceAll(histogram(0, 1, 2, 2, 2), etcdBucket, etcd2Bucket), "p0=1ms p50=2ms p100=4ms"},
		{reply(etcdBucket, `"value":[1.5,"%g"]`, 0, 1, 2), "p0=1ms p50=2ms"},
		{reply(etcd2Bucket, `"values":[[1,"0"],[2,"%g"]]`, 0, 3, 4), "p0=1ms p75=2ms"},
		{"$ curl ...\n" + reply("", `"value":[1.5,"%g"]`, 0, 0.25, 0.5), "p0=1ms p50=2ms"},
		{table, "p50=4ms p90=6ms p99=20ms"},
		{table + recorded(t, "fio-without-syncs.txt"), "p50=4ms p90=6ms p99=20ms"},
		{"sync (usec): min=900, max=1234.5k, avg=1\n" + table, "p0=900us p50=4ms p90=6ms p99=20ms p100=1.2345s"},
	} {
		if d, err := parseMeasurement([]byte(c.text)); err != nil || d.String() != c.want {
			t.Errorf("%s\ngave %v, %v; want %s", c.text, d, err, c.want)
		}
	}
}

func TestRefusedMeasurements(t *testing.T) {
	text, asJSON := recorded(t, "fio.txt"), recorded(t, "fio.json")
	for i, c := range []struct{ text, want string }{
		{"", "no sync latencies"},
		{recorded(t, "fio-without-syncs.txt"), "no sync percentiles"},
		{recorded(t, "fio-without-syncs.json"), "no sync percentiles"},
		{text + text, "several fio jobs"},
		{asJSON + asJSON, "several fio jobs"},
		{asJSON[:len(asJSON)/2], "incomplete"},
		{text[:strings.LastIndex(text, "99.00th")], "lack the 99th"},
		{strings.ReplaceAll(text, "7570", "7,570"), "does not have the form"},
		{strings.ReplaceAll(text, "usec", "nsec"), "did not wait for a disk"},
		{text + histogram(1, 1, 1, 1, 1), "both"},
		{histogram(1, 2, 3), "incomplete"},
		{histogram(0, 0, 0, 0, 0), "no fsync samples"},
		{histogram(5, 9, 3, 1, 1), "cumulative"},
		{histogram(-1, 1, 1, 1, 1), "not a histogram bucket"},
		{histogram(1, 2, 3, 4, 4) + histogram(1), "cannot be pooled"},
		{reply(etcdBucket, `"value":[1,"%g"]`, 0, 1), "incomplete"},
		{reply(etcdBucket, `"value":[1,"%g"]`, 0, 1, 2)[:90], "save the whole reply"},
		{reply(etcdBucket, `"value":[1,"%g"]`, 0, -1, 2), "not a histogram bucket"},
		{reply("etcd_disk_backend_commit_duration_seconds_bucket", `"value":[1,"%g"]`, 0, 1, 2), "no buckets"},
	} {
		if d, err := parseMeasurement([]byte(c.text)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("case %d: %v, %v; want %q", i, d, err, c.want)
		}
	}
}

// FuzzParse checks that whatever is accepted can be stored, and then gives the same draws within its bounds.
func FuzzParse(f *testing.F) {
	for _, name := range []string{"fio.txt", "fio.json", "etcd.txt"} {
		f.Add(recorded(f, name))
	}
	f.Add(reply(etcdBucket, `"value":[1,"%g"]`, 0, 1, 2))
	f.Add("1ms-5ms")
	f.Add("p10=1ms p99.9=2s")
	f.Fuzz(func(t *testing.T, text string) {
		d, err := Parse(text)
		if err != nil {
			d, err = parseMeasurement([]byte(text))
		}
		if err != nil {
			return
		}
		d.Flaws()
		original, restored := d.Stream(1, 1), mustParse(t, d.String()).Stream(1, 1)
		for range 20 {
			a, b := original.Next(), restored.Next()
			if a != b || a < 0 || time.Duration(a) > d.Longest() {
				t.Fatalf("%v drew %d, and %d after it was stored", d, a, b)
			}
		}
	})
}
