package browser

import (
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
)

// unreachable opens every folded section and presses the button of each table that hides columns. It
// returns the number of those buttons, and the columns that a reader cannot find.
const unreachable = `(async () => {
	const pause = () => new Promise((r) => setTimeout(r, 20)), all = (s, e = document) => [...e.querySelectorAll(s)];
	for (const s of all("section")) s.style.contentVisibility = "visible";
	while (all("details:not([open])").length || all("details > noscript").length) {
		for (const d of all("details")) d.open = true;
		await pause();
	}
	const scrolls = (e) => e.scrollWidth > e.clientWidth + 1;
	for (let i = 0; i < 100 && all(".scroll").some((e) => scrolls(e) !== (e.role === "region")); i++) await pause();
	const problems = [];
	let buttons = 0;
	for (const e of all(".scroll")) {
		const hidden = () => all("thead th", e).filter((th) => !th.checkVisibility()).map((th) => th.textContent);
		const button = e.nextElementSibling?.querySelector(":scope.more button"), hint = e.nextElementSibling?.querySelector(":scope.more span");
		const checkHint = () => {
			if (scrolls(e) !== !!hint?.checkVisibility()) problems.push(e.ariaLabel + ": scrolls is " + scrolls(e) + ", but the hint says otherwise");
		};
		checkHint();
		if (!button?.checkVisibility()) {
			if (hidden().length) problems.push(e.ariaLabel + ": no button for " + hidden());
			continue;
		}
		buttons++;
		if (!hidden().length || hidden().some((name) => !button.textContent.includes(name))) problems.push(e.ariaLabel + ": the button says " + button.textContent + " for " + hidden());
		button.click();
		if (hidden().length || all("td", e).some((td) => !td.checkVisibility())) problems.push(e.ariaLabel + ": the button does not show " + hidden());
		checkHint();
	}
	return { buttons, problems };
})()`

// TestEveryColumnIsReachable checks that a table that hides columns has a button that names and shows
// them, that a table that scrolls says so, and that the page still fits the screen afterwards.
func TestEveryColumnIsReachable(t *testing.T) {
	b := open(t)
	for _, width := range []int{400, 1280} {
		buttons := 0
		for _, name := range []string{"closed", "regions", "comparison", "elections", "sweep", "gate"} {
			path := page(t, name)
			b.load(path, width, "light")
			var got struct {
				Buttons  int
				Problems []string
			}
			b.ask(unreachable, &got, chromedp.EvalAwaitPromise)
			buttons += got.Buttons
			var overflow []string
			b.ask(outside, &overflow)
			for _, p := range append(got.Problems, overflow...) {
				t.Errorf("%s, %d px: %s", name, width, p)
			}
			b.quiet(path)
		}
		if (buttons > 0) != (width == 400) {
			t.Errorf("%d px: %d tables hide columns", width, buttons)
		}
	}
}

// TestNoTableScrollsOnALaptop checks all tables, also the folded ones, and that none covers the contents.
func TestNoTableScrollsOnALaptop(t *testing.T) {
	const coversContents = `[...document.querySelectorAll(".scroll")].filter((e) => {
		const nav = document.querySelector("nav"), edge = getComputedStyle(nav).position === "fixed" ? nav.getBoundingClientRect().right : 0;
		return e.getBoundingClientRect().left < edge;
	}).map((e) => e.ariaLabel + " reaches too far to the left")`
	b := open(t)
	for _, name := range []string{"closed", "comparison", "elections", "sweep", "gate", "protocols", "sides"} {
		path := page(t, name)
		for _, width := range []int{1280, 1440} {
			b.load(path, width, "light")
			b.ask(unreachable, nil, chromedp.EvalAwaitPromise)
			for _, expression := range []string{cut, outside, coversContents} {
				var problems []string
				b.ask(expression, &problems)
				for _, p := range problems {
					t.Errorf("%s, %d px: %s", name, width, p)
				}
			}
		}
		b.quiet(path)
	}
}

// TestNoScriptHidesNoColumn checks that a page without its script, and so without buttons, shows every
// column.
func TestNoScriptHidesNoColumn(t *testing.T) {
	b := open(t)
	path := page(t, "regions")
	b.call(emulation.SetScriptExecutionDisabled, emulation.SetScriptExecutionDisabledParams{Value: true})
	b.load(path, 400, "light")
	var displays []string
	b.ask(`[...document.querySelectorAll("th.spare")].map((e) => getComputedStyle(e).display)`, &displays)
	if len(displays) == 0 {
		t.Error("the page has no optional column")
	}
	for _, d := range displays {
		if d == "none" {
			t.Fatal("a column is hidden")
		}
	}
}
