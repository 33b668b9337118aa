// Package exposition writes metrics in Prometheus' text format, version 0.0.4.
package exposition

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Page is the reply to one scrape. It puts consbench_ before the name of each metric.
type Page []byte

// Family writes the header of a metric. Its samples must follow.
func (p *Page) Family(name, kind, help string) {
	*p = fmt.Appendf(*p, "# HELP consbench_%s %s\n# TYPE consbench_%s %s\n", name, help, name, kind)
}

// sample adds a value.
func (p *Page) sample(name string, value float64) {
	*p = fmt.Appendf(*p, "consbench_%s %s\n", name, strconv.FormatFloat(value, 'g', -1, 64))
}

// escape escapes a label value.
var escape = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// Labelled adds a value with one label.
func (p *Page) Labelled(name string, value float64, label, text string) {
	p.sample(fmt.Sprintf(`%s{%s="%s"}`, name, label, escape.Replace(text)), value)
}

// Single adds a metric with one value.
func (p *Page) Single(name, kind, help string, value float64) {
	p.Family(name, kind, help)
	p.sample(name, value)
}

// steps is the number of histogram buckets. Their bounds double from 1 µs to 17 s.
const steps = 25

// Distribution adds a histogram of durations, in seconds.
func (p *Page) Distribution(name, help string, h *measure.Histogram) {
	p.Family(name, "histogram", help)
	const unit = smr.Time(1000)
	for i := range steps {
		edge := unit << i
		p.Labelled(name+"_bucket", float64(h.CountBelow(edge)), "le", strconv.FormatFloat(float64(edge)/1e9, 'g', -1, 64))
	}
	p.Labelled(name+"_bucket", float64(h.Count()), "le", "+Inf")
	p.sample(name+"_sum", h.Mean()*float64(h.Count())/1e9)
	p.sample(name+"_count", float64(h.Count()))
}

// Send writes the page as an HTTP response.
func (p *Page) Send(w http.ResponseWriter) {
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	_, _ = w.Write(*p)
}
