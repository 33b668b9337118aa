package browser

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// stage writes the page of a topic once and returns its path. It builds consbench as make build
// does, and runs it outside the checkout and without Go, which must work.
func stage(t testing.TB) string {
	t.Helper()
	path := filepath.Join(pages(t), "stage.html")
	if _, err := os.Stat(path); err == nil {
		return path
	}
	run := func(dir string, env []string, name string, args ...string) {
		c := exec.Command(name, args...)
		c.Dir, c.Env = dir, env
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%v: %v\n%s", c, err, out)
		}
	}
	root, bin := filepath.Join("..", ".."), t.TempDir()
	program := filepath.Join(bin, "consbench")
	run(root, nil, "go", "build", "-o", bin, "./cmd/consbench")
	run(root, nil, program, "play", "--build-wasm", bin)
	run(t.TempDir(), []string{"PATH="}, program, "play", "raft-election", "--html", path)
	return path
}

// picture is all that the stage shows. Messages stand in the order in which they were drawn, which
// differs between forwards and backwards.
const picture = `(() => {
	const all = [];
	for (const c of document.querySelectorAll(".cluster")) {
		all.push(c.querySelector(".said").innerHTML, c.querySelector(".log").innerHTML, ...[...c.querySelectorAll(".replica")].map((e) => e.outerHTML), ...[...c.querySelectorAll(".link")].map((e) => e.getAttribute("class")));
		all.push(...[...c.querySelectorAll(".message[transform], .request")].map((e) => e.outerHTML).sort());
	}
	return all.join("\n");
})()`

// at shows the page with what stands after #, and waits until the stage does, with its diagram.
func (b *tab) at(path, hash string, width int, scheme string) {
	b.t.Helper()
	b.do(chromedp.Navigate("about:blank")) // or else only the address would change
	b.load(path+hash, width, scheme)
	b.await(`document.querySelector("#spacetime svg .step")`)
}

// await waits until an expression holds.
func (b *tab) await(expression string) {
	b.t.Helper()
	if err := chromedp.Do(b.ctx, chromedp.Poll[chromedp.Void](expression, chromedp.WithPollingTimeout(3*time.Minute))); err != nil {
		b.t.Fatalf("never: %s: %v\n%s", expression, err, b.text(`location.hash + " " + document.querySelector("#notice").textContent + page.place`))
	}
}

// click clicks the element of a selector, and the button of the menu that opens then, if one is named.
func (b *tab) click(selector, button string) {
	b.t.Helper()
	b.do(chromedp.Click(chromedp.CSS(selector)))
	if button != "" {
		b.do(chromedp.Click(fmt.Sprintf(`//*[@id="menu"]//button[text()=%q]`, button)))
	}
}

func (b *tab) text(expression string) (s string) {
	b.t.Helper()
	b.ask(expression, &s)
	return s
}

// steps are the steps of the first protocol before an instant, as they happened.
func (b *tab) steps(before int) string {
	return b.text(fmt.Sprintf(`JSON.stringify(page.traces[0].steps.filter((s) => s.at < %d))`, before))
}

// TestStageTypes has the checker of types read the page's scripts.
func TestStageTypes(t *testing.T) {
	tsc, err := exec.LookPath("tsc")
	if err != nil {
		t.Skip("no tsc on the path: Debian has it in node-typescript")
	}
	if out, err := exec.Command(tsc, "-p", "../../bench/play/page").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// TestStageTopics goes through every topic by its button to the end, on a narrow and on a wide page.
func TestStageTopics(t *testing.T) {
	b := open(t)
	path := stage(t)
	b.at(path, "", 1280, "light")
	var topics []string
	b.ask(`page.data.topics.map((t) => t.name)`, &topics)
	if len(topics) < 10 {
		t.Errorf("%d topics", len(topics))
	}
	for i, topic := range topics {
		width := 400 + 880*(i%2)
		// SetValue sends the change event. A second one would open the topic again, possibly after the first click.
		b.do(chromedp.EmulateViewport(int64(width), 900), chromedp.SetValue(chromedp.CSS("#topic"), "topic="+topic))
		b.await(fmt.Sprintf(`page.link.topic === %q`, topic))
		var steps int
		b.ask(`page.story ? page.story.steps.length : 0`, &steps)
		if steps < 3 {
			t.Errorf("%s has %d steps: %s", topic, steps, b.text(`document.querySelector("#notice").textContent`))
			continue
		}
		seen := map[string]bool{}
		for k := range steps {
			if k > 0 {
				b.do(chromedp.Click(chromedp.CSS("#story .main")))
			}
			b.await(fmt.Sprintf(`document.querySelector("#story .pages span").textContent === "%d of %d"`, k+1, steps))
			seen[b.text(`document.querySelector("#story .words").textContent`)] = true
			var list []string
			b.ask(outside, &list)
			for _, s := range list {
				t.Errorf("%s, step %d, %d px: %s", topic, k+1, width, s)
			}
		}
		if len(seen) != steps {
			t.Errorf("%s: %d texts for %d steps", topic, len(seen), steps)
		}
		b.do(chromedp.Click(chromedp.CSS("#story summary")))
		if answer := b.text(`document.querySelector("#story details[open]").innerText`); len(answer) < 40 {
			t.Errorf("%s: the answer is %q", topic, answer)
		}
	}
	b.still(path)
}

// TestStagePlays plays a run from its beginning to its end, with everything in motion.
func TestStagePlays(t *testing.T) {
	b := open(t)
	path := stage(t)
	b.at(path, "#protocol=raft&cold-start=true&propose=red+at+250ms&duration=300ms", 1280, "light")
	b.call(emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-reduced-motion", Value: "no-preference"},
	}})
	b.ask(`(() => {
		window.seen = new Set();
		new MutationObserver((all) => { for (const m of all) for (const e of m.addedNodes) if (e.matches?.(".message, .request")) seen.add(e.textContent); }).observe(document.querySelector("#stage"), { childList: true, subtree: true });
		document.querySelector("#speed").value = "8";
		document.querySelector("#play").click();
		return true;
	})()`, new(bool))
	b.await(`page.place === page.timeline.end && !document.body.classList.contains("playing")`)
	var labels []string
	if b.ask(`[...new Set(page.traces[0].messages.filter((m) => m.came).map((m) => m.name))]`, &labels); len(labels) < 4 {
		t.Errorf("the run has only these messages: %q", labels)
	}
	for _, want := range append(labels, "red", "✓ red") {
		var found bool
		if b.ask(fmt.Sprintf(`[...seen].some((s) => s.includes(%q))`, want), &found); !found {
			t.Errorf("no %q was to be seen", want)
		}
	}
	b.still(path)
}

// TestStageChanges crashes the leader by a click, restarts it, proposes, cuts a link and loses a
// message: each changes what follows and nothing before; undo and redo return to what was.
func TestStageChanges(t *testing.T) {
	b := open(t)
	path := stage(t)
	const instant = 300_000_000
	b.at(path, fmt.Sprintf("#protocol=raft&nodes=3&cold-start=true&propose=red+at+290ms&duration=2s&at=%d", instant), 1280, "light")
	before, all := b.steps(instant), b.text(`JSON.stringify(page.traces)`)
	leader := b.text(`document.querySelector(".leader").dataset.node`)
	b.click(".leader", "Crash")
	b.await(`page.past.length === 1`)
	if got := b.text(`document.querySelector(".crashed").dataset.node`); got != leader {
		t.Errorf("n%s is down, not n%s", got, leader)
	}
	if b.steps(instant) != before {
		t.Error("the crash changes what was before it")
	}
	b.do(chromedp.KeyEvent(kb.End))
	if now := b.text(`document.querySelector(".leader").dataset.node`); now == leader {
		t.Errorf("n%s leads, which is down", now)
	}
	crashed := b.text(`JSON.stringify(page.traces)`)

	b.do(chromedp.Click(chromedp.CSS("#undo")))
	b.await(`page.past.length === 0`)
	if b.text(`JSON.stringify(page.traces)`) != all || b.text(`document.querySelector(".leader").dataset.node`) != leader {
		t.Error("undo does not bring back what was")
	}
	b.do(chromedp.Click(chromedp.CSS("#redo")))
	b.await(`page.past.length === 1`)
	if b.text(`JSON.stringify(page.traces)`) != crashed {
		t.Error("redo does not bring back the crash")
	}

	b.ask(`page.go(page.timeline.place(900e6))`, nil)
	b.click(".crashed", "Restart")
	b.await(`page.past.length === 2 && !document.querySelector(".crashed")`)
	b.do(chromedp.Click(chromedp.CSS("[data-client]")), chromedp.SendKeys(chromedp.CSS("#menu input"), "blue\r"))
	b.await(`page.past.length === 3`)
	b.do(chromedp.KeyEvent(kb.End))
	if log := b.text(`document.querySelector(".log .leader").textContent`); !strings.Contains(log, "blue") {
		t.Errorf("no blue in the log of the leader: %s", log)
	}
	b.await(`document.querySelector("#list").children.length === 3`)
	if command := b.text(`document.querySelector("#command").textContent`); !strings.Contains(command, "--propose 'blue at ") || !strings.Contains(command, "--fault 'crash node "+leader+" at 30") {
		t.Errorf("what repeats it is %s", command)
	}

	// A message that is on its way, and a link.
	b.ask(`(() => { const f = page.clusters[0].flights.find((f) => f.message.sent > 1e9 && f.message.came); page.go(f.start + 0.3 * (f.end - f.start)); return f.index; })()`, new(int))
	message := b.text(`document.querySelector(".message[transform]").dataset.message`)
	b.ask(`document.querySelector(".message[transform]").dispatchEvent(new MouseEvent("click", { bubbles: true }))`, nil)
	b.do(chromedp.Click(`//*[@id="menu"]//button[text()="Drop this message"]`))
	b.await(`page.past.length === 4`)
	if came := b.text(fmt.Sprintf(`String(page.traces[0].messages[%s].came)`, message)); came != "undefined" {
		t.Errorf("message %s still arrives, at %s", message, came)
	}
	b.do(chromedp.Click(chromedp.CSS(".replica[data-node='1']")), chromedp.Click(chromedp.CSS(`[aria-label="Link to n2"]`)), chromedp.Click(`//*[@id="menu"]//button[text()="Cut both directions"]`))
	b.await(`document.querySelector(".link.cut")?.dataset.link === "1 2"`)
	b.still(path)
}

// TestStageStates: each step looks the same from both sides, and to who follows a link to it.
func TestStageStates(t *testing.T) {
	b := open(t)
	path := stage(t)
	b.at(path, "#protocol=raft,paxos&nodes=4&cold-start=true&propose=red+to+node+1+at+200ms&fault=crash+node+2+at+203ms+for+50ms&duration=300ms", 1280, "light")
	var steps int
	b.ask(`page.timeline.stops.length`, &steps)
	if steps < 60 {
		t.Errorf("%d steps", steps)
	}
	var forwards, links []string
	b.ask(`(() => {
		window.links = [];
		const out = [`+picture+`];
		links.push(location.hash);
		while (page.place < page.timeline.end) { document.querySelector("#step").click(); links.push(location.hash); out.push(`+picture+`); }
		return out;
	})()`, &forwards)
	b.ask(`links`, &links)
	if len(forwards) != steps {
		t.Fatalf("%d pictures of %d steps", len(forwards), steps)
	}
	var backwards []string
	b.ask(`(() => {
		const out = [`+picture+`];
		while (page.place > 0) { document.querySelector("#back").click(); out.push(`+picture+`); }
		return out.reverse();
	})()`, &backwards)
	if len(backwards) != steps {
		t.Fatalf("%d pictures on the way back", len(backwards))
	}
	for i := range forwards {
		if forwards[i] != backwards[i] {
			t.Fatalf("step %d forwards\n%s\nand backwards\n%s", i, forwards[i], backwards[i])
		}
		if i > 0 && links[i] == links[i-1] {
			t.Errorf("steps %d and %d have one link: %s", i-1, i, links[i])
		}
	}
	for i := 5; i < steps; i += steps / 4 {
		b.at(path, links[i], 1280, "light")
		if got := b.text(picture); got != forwards[i] {
			t.Errorf("%s shows\n%s\nand not\n%s", links[i], got, forwards[i])
		}
	}
	b.still(path)
}

// TestStageLinks: a broken link says what is wrong with it, and the page shows its beginning.
func TestStageLinks(t *testing.T) {
	b := open(t)
	path := stage(t)
	for hash, want := range map[string]string{
		"#topic=raft-electi":                     "no topic",
		"#protocol=raft&fault=crash+nod":         "fault",
		"#protocol=zab":                          "zab",
		"#protocol=raft&nodez=3":                 "nodez",
		"#%3Cimg%20src%3Dx%20onerror%3Dalert%3E": "not a flag",
		"#protocol=raft&at=soon":                 "not a valid time",
	} {
		b.at(path, hash, 400, "light")
		b.await(`document.querySelector("#notice").textContent`)
		if said := b.text(`document.querySelector("#notice").textContent`); !strings.Contains(said, want) {
			t.Errorf("%s: the page says %q, not %q", hash, said, want)
		}
	}
	b.still(path)
}

// TestStageKeys uses the page without a pointer, at 400 px, where nothing may be too small for a finger.
func TestStageKeys(t *testing.T) {
	b := open(t)
	path := stage(t)
	b.at(path, "#protocol=raft&cold-start=true&propose=red+at+250ms&duration=1s&at=260000000", 400, "dark")
	var small []string
	b.ask(`[...document.querySelectorAll("button, select, summary")].filter((e) => e.offsetWidth && (e.offsetHeight < 44 || e.offsetWidth < 44)).map((e) => e.outerHTML.slice(0, 80) + ": " + e.offsetWidth + " by " + e.offsetHeight)`, &small)
	for _, s := range small {
		t.Errorf("too small: %s", s)
	}
	place := b.text(`String(page.place)`)
	b.do(chromedp.KeyEvent(kb.ArrowRight))
	b.await(`page.place > ` + place)
	b.do(chromedp.KeyEvent(kb.ArrowLeft))
	b.await(`Math.abs(page.place - ` + place + `) < 1e-6 || page.place < ` + place)
	b.do(chromedp.KeyEvent("1"))
	b.await(`document.activeElement.textContent === "Crash"`)
	b.do(chromedp.KeyEvent(kb.Escape))
	b.await(`!document.querySelector("#menu").matches(":popover-open") && document.activeElement.dataset.node === "1"`)
	b.do(chromedp.KeyEvent("1"), chromedp.KeyEvent(kb.Tab), chromedp.KeyEvent(kb.Enter)) // the button after Crash
	b.await(`document.querySelector(".paused")?.dataset.node === "1"`)
	b.do(chromedp.KeyEvent("z", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
	b.await(`!document.querySelector(".paused")`)

	// Every control can be reached, and shows that it is.
	b.ask(`(document.activeElement.blur(), document.querySelector(".skip").focus())`, nil)
	reached := map[string]bool{}
	for range 40 {
		b.do(chromedp.KeyEvent(kb.Tab))
		var id string
		b.ask(`(() => {
			const e = document.activeElement;
			if (e !== document.body && getComputedStyle(e).outlineStyle === "none") throw new Error("no focus to be seen: " + e.outerHTML.slice(0, 80));
			return e.id || (e.dataset.node ? "n" + e.dataset.node : e.dataset.client === "" ? "clients" : "");
		})()`, &id)
		reached[id] = true
	}
	for _, id := range []string{"topic", "setup", "share", "help", "clients", "n1", "n2", "n3", "place", "back", "play", "step", "speed", "redo", "copy"} {
		if !reached[id] {
			t.Errorf("Tab does not reach %s", id)
		}
	}
	b.still(path)
}

// TestReportLinks clicks an outage in a report, then a figure: the stage shows that instant.
func TestReportLinks(t *testing.T) {
	result, html := filepath.Join(pages(t), "linked.json"), filepath.Join(pages(t), "linked.html")
	consbench(t, 0, "run", "-d", "2s", "--clients", "2", "--fault", "crash leader at 1s for 500ms", "-o", result, "--quiet")
	report := exec.Command("go", "run", "./cmd/consbench", "report", result, "--html", html, "--play")
	report.Dir = filepath.Join("..", "..")
	if out, err := report.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", report, err, out)
	}
	b := open(t) // Its time limit does not include the builds.
	// Where the browser would go is caught, and then gone to: a tab that leaves a page answers nobody.
	// Sections are laid out at once, or what is clicked would move as it comes into view.
	listen := func(width int) {
		b.load(html, width, "light")
		b.ask(`(() => { for (const s of document.querySelectorAll("section")) s.style.contentVisibility = "visible"; window.went = []; navigation.addEventListener("navigate", (e) => { went.push(e.destination.url); e.preventDefault(); }); })()`, nil)
	}
	shown := func() (since float64) {
		t.Helper()
		b.await(`went.length === 1`)
		path, hash, _ := strings.Cut(b.text(`went[0]`), "#")
		if path != address(strings.TrimSuffix(html, ".html")+".play.html") {
			t.Fatalf("the link leads to %s", path)
		}
		b.at(strings.TrimPrefix(path, "file://"), "#"+hash, 1280, "light")
		b.ask(`page.timeline.time(page.place) - page.traces[0].from`, &since)
		return since
	}
	listen(1280)
	const outageInSummary = `//a[contains(@href, ".play.html")][not(ancestor::details)]`
	b.do(chromedp.Click(outageInSummary))
	if since := shown(); math.Abs(since-1e9) > 1 {
		t.Errorf("shown is %.9f s, not the crash at 1 s", since/1e9)
	}
	if b.text(`document.querySelector(".crashed")?.dataset.node || ""`) == "" {
		t.Error("nobody is down")
	}
	for _, width := range []int{400, 1280} {
		listen(width)
		tap := `(() => {
			const svg = [...document.querySelectorAll("figure:has([data-link]) svg")].find((e) => getComputedStyle(e).display !== "none"), box = svg.querySelector("[data-link] .curve").getBoundingClientRect();
			for (const type of ["pointerdown", "click"]) svg.dispatchEvent(new PointerEvent(type, { pointerType: "touch", clientX: box.left + box.width / 4, clientY: box.top + 5, bubbles: true }));
			return went.length;
		})()`
		var followed int
		if b.ask(tap, &followed); followed != 0 {
			t.Errorf("%d px: the first tap leaves the report", width)
		}
		b.ask(tap, &followed)
		if since := shown(); math.Abs(since-500e6) > 101e6 {
			t.Errorf("%d px: shown is %.3f s, not about 0.5 s", width, since/1e9)
		}
	}
}

// TestStageLegible looks at the contrast of all text, in both schemes.
func TestStageLegible(t *testing.T) {
	b := open(t)
	path := stage(t)
	for _, scheme := range []string{"light", "dark"} {
		b.at(path, "#protocol=raft&nodes=5&cold-start=true&propose=red+at+250ms;blue+at+252ms&fault=crash+node+2+at+253ms&duration=1s&at=255000000", 1280, scheme)
		var list []string
		b.ask(pale, &list)
		for _, s := range list {
			t.Errorf("%s: %s", scheme, s)
		}
	}
	b.still(path)
}

// still fails if the page asked for anything but itself and its own worker, or complained.
func (b *tab) still(path string) {
	b.t.Helper()
	b.mu.Lock()
	requests := b.requests
	b.requests = nil
	for _, url := range requests {
		own, _, _ := strings.Cut(url, "#")
		if own != "about:blank" && !strings.HasPrefix(url, "blob:null/") {
			b.requests = append(b.requests, own)
		}
	}
	b.mu.Unlock()
	b.quiet(path)
}

// TestStageOpens tells how long the first picture takes. It is not judged: it depends on what else
// the machine does.
func TestStageOpens(t *testing.T) {
	b := open(t)
	path := stage(t)
	for range 3 {
		b.at(path, "", 1280, "light")
		var drawn, changed float64
		b.ask(`performance.getEntriesByName("drawn")[0].startTime`, &drawn)
		b.ask(`performance.now()`, &changed)
		t.Logf("first picture after %.0f ms, diagram by the program after %.0f ms", drawn, changed)
	}
	if info, err := os.Stat(path); err != nil || info.Size() > 5_000_000 {
		t.Errorf("the page has %d bytes (%v)", info.Size(), err)
	}
}

// TestStageViolation opens the page that consbench check writes of a deliberate bug: it stands before
// the step in which the invariant broke, can be gone through both ways, and offers no changes.
func TestStageViolation(t *testing.T) {
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	generate := exec.Command("go", "run", "./bench/support/mutant/overlay")
	generate.Dir, generate.Stderr = root, os.Stderr
	overlay, err := generate.Output()
	if err != nil {
		t.Fatalf("%v: %v", generate, err)
	}
	check := exec.Command("go", "run", "-tags", "mutants", "-overlay", strings.TrimSpace(string(overlay)), "./cmd/consbench", "check", "-p", "raft", "--quiet", "--save", filepath.Join(dir, "case.json"))
	check.Dir, check.Env = root, append(os.Environ(), "CONSBENCH_MUTANT=raft-forgets-vote")
	out, _ := check.CombinedOutput() // a violation is an error
	path := filepath.Join(dir, "case.play.html")
	if !strings.Contains(string(out), path) {
		t.Fatalf("%v names no page:\n%s", check, out)
	}
	b := open(t) // Its time limit does not include the builds.
	for _, width := range []int{400, 1280} {
		b.at(path, "", width, "light")
		before := b.text(picture)
		if said := b.text(`document.querySelector("#notice").textContent`); !strings.HasPrefix(said, "INCORRECT: ") || strings.Contains(before, "VIOLATED") {
			t.Errorf("%d px: it begins with %q and\n%s", width, said, before)
		}
		b.do(chromedp.Click(chromedp.CSS("#step")))
		b.await(`document.querySelector(".said").textContent.includes("VIOLATED")`)
		b.do(chromedp.Click(chromedp.CSS("#back")))
		if again := b.text(picture); again != before {
			t.Errorf("%d px: a step on and back leads to\n%s\nand not\n%s", width, again, before)
		}
		b.do(chromedp.KeyEvent(kb.Home), chromedp.KeyEvent("1"))
		if menu := b.text(`document.querySelector("#menu:popover-open").textContent`); !strings.Contains(menu, "n1") || strings.Contains(menu, "Crash") {
			t.Errorf("%d px: the menu of n1 is %s", width, menu)
		}
		b.do(chromedp.KeyEvent(kb.Escape))
		var list []string
		b.ask(outside, &list)
		for _, s := range list {
			t.Errorf("%d px: %s", width, s)
		}
	}
	b.still(path)
}
