"use strict";
// Values under the pointer and the arrow keys, and figures saved as files. The page is complete without.
(() => {
  const ns = "http://www.w3.org/2000/svg";
  const make = (tag, attributes) => {
    const e = document.createElementNS(ns, tag);
    for (const [k, v] of Object.entries(attributes)) e.setAttribute(k, v);
    return e;
  };
  const numbers = (text) => (text.match(/-?\d*\.?\d+/g) || []).map(Number);
  // Points of a path made of M, l, h, and h with v: one for each value.
  const points = (d) => {
    const out = [];
    let x = 0, y = 0;
    for (const [, c, rest] of d.matchAll(/([Mlh])([^Mlh]*)/g)) {
      const n = numbers(rest); // In a step, the second number is that of its v.
      if (c === "M") [x, y] = n; else { x += n[0]; y += n[1] ?? 0; }
      out.push([x, y]);
    }
    return out;
  };
  // Bands and events: from where to where, and what they say.
  const events = (svg) => {
    svg.events ||= [...svg.querySelectorAll("[data-e]")].flatMap((path) => {
      const words = path.dataset.e.split("|"), band = path.matches(".band, .flag"); // Both are rectangles.
      return path.getAttribute("d").split("M").slice(1).map((d, i) => {
        const n = numbers(d), [left, top, right, bottom] = band ? n : [n[0] - 3, n[1], n[0] + 3, n[2]];
        return { left, right, top, bottom, words: words[i] };
      });
    });
    return svg.events;
  };
  const curves = (svg) => {
    if (!svg.known) {
      let places = [];
      const earlier = [];
      svg.known = [...svg.querySelectorAll("path[data-l]")].map((path) => {
        if (path.dataset.x !== undefined) places = path.dataset.x.split("|");
        if (path.dataset.s !== undefined) places = earlier[Number(path.dataset.s) - 1];
        earlier.push(places);
        return { name: path.dataset.n || path.closest("g[data-n]")?.dataset.n || "", at: points(path.getAttribute("d")), values: path.dataset.l.split("|"), places, path };
      });
    }
    return svg.known;
  };
  const small = matchMedia("(max-width: 40rem)");
  // Values that keys have brought up are read out; those under the pointer would never end.
  const spoken = document.createElement("p");
  spoken.className = "unseen";
  spoken.setAttribute("role", "status");
  document.querySelector("main").append(spoken);
  // Only what scrolls is a stop for the keyboard.
  const measure = (e) => {
    const over = e.scrollWidth > e.clientWidth + 1;
    if (over) e.tabIndex = 0; else e.removeAttribute("tabindex");
    e.setAttribute("role", over ? "region" : "group");
  };
  // Measuring changes the layout. Inside the observer's callback, the browser would report that as an error.
  const sized = new ResizeObserver((all) => requestAnimationFrame(() => all.forEach(({ target }) => measure(target))));
  // Below each table: a hint if it scrolls, and a button for the columns that a narrow screen hides.
  const offerColumns = (e) => {
    const more = document.createElement("div");
    more.className = "more";
    more.appendChild(document.createElement("span")).textContent = "Scroll sideways for more columns \u2192";
    e.after(more);
    const names = [...e.querySelectorAll("thead .spare")].map((th) => th.textContent);
    if (!names.length) return;
    const button = more.appendChild(document.createElement("button"));
    const toggle = () => {
      const brief = e.classList.toggle("brief");
      button.textContent = brief ? "Show more columns: " + names.join(", ") : "Show fewer columns";
      button.setAttribute("aria-expanded", !brief);
    };
    button.type = "button";
    button.addEventListener("click", () => { toggle(); measure(e); });
    toggle();
  };
  const watch = (where) => where.querySelectorAll(".scroll:not(:has(+ .more))").forEach((e) => { offerColumns(e); sized.observe(e); });
  watch(document);
  // What few readers look at is text until they do: folded tables and the drawings for narrow columns.
  const unfold = (where) => {
    const text = where.querySelector("noscript");
    if (!text) return;
    text.insertAdjacentHTML("beforebegin", text.textContent);
    text.remove();
    watch(where);
  };
  for (const details of document.querySelectorAll("details")) details.addEventListener("toggle", () => unfold(details));
  for (const figure of document.querySelectorAll("figure")) {
    const drawing = figure.querySelector(".drawing");
    const tip = document.createElement("div");
    tip.className = "tip";
    tip.setAttribute("aria-hidden", "true");
    tip.hidden = true;
    drawing.append(tip);
    let shown = null;
    const clear = () => {
      tip.hidden = true;
      drawing.querySelectorAll(".cursor, .hit").forEach((e) => e.remove());
      shown = null;
    };
    const say = (svg, head, rows, px, py, also = [], aloud = false) => {
      if (aloud) spoken.textContent = [head, ...rows.map((r) => r.join(" ").trim()), ...also].filter(Boolean).join("; ");
      tip.replaceChildren();
      const b = document.createElement("b");
      b.textContent = head;
      tip.append(b);
      if (rows.length) {
        const table = document.createElement("table");
        for (const r of rows) {
          const tr = table.insertRow();
          for (const text of r) tr.insertCell().textContent = text;
        }
        tip.append(table);
      }
      for (const words of also) tip.appendChild(document.createElement("p")).textContent = words;
      tip.hidden = false;
      const box = svg.getBoundingClientRect(), room = drawing.getBoundingClientRect();
      const view = svg.viewBox.baseVal, scale = box.width / view.width;
      const left = px * scale + 14 + tip.offsetWidth > room.width ? px * scale - 14 - tip.offsetWidth : px * scale + 14;
      tip.style.left = Math.max(0, left) + "px";
      tip.style.top = Math.max(0, Math.min(py * scale - 10, box.height - tip.offsetHeight)) + "px";
    };
    const show = (svg, px, py, panel) => {
      const list = curves(svg);
      if (!list.length) return;
      let x = null;
      for (const c of list) for (const p of c.at) if (x === null || Math.abs(p[0] - px) < Math.abs(x - px)) x = p[0];
      clear();
      shown = { svg, x, y: py };
      const rows = [], heads = new Set(), seen = new Set();
      for (const c of list) {
        let best = -1;
        c.at.forEach((p, i) => { if (best < 0 || Math.abs(p[0] - x) < Math.abs(c.at[best][0] - x)) best = i; });
        if (best < 0 || Math.abs(c.at[best][0] - x) > 8 || seen.has(c.name + c.values[best])) continue;
        seen.add(c.name + c.values[best]);
        rows.push([c.name, c.values[best], c.places[best]]);
        heads.add(c.places[best]);
        svg.append(make("circle", { class: "hit", cx: c.at[best][0], cy: c.at[best][1], r: 4.5 }));
      }
      const grid = svg.querySelector(".grid"), view = svg.viewBox.baseVal;
      svg.prepend(make("line", { class: "cursor", x1: x, x2: x, y1: grid ? grid.getBBox().y : 0, y2: view.height - 38 }));
      // What happened there: in the panel under the pointer; for the keyboard, in any.
      const at = panel ? px : x;
      const also = new Set(events(svg).filter((e) => at >= e.left && at <= e.right && (!panel || py >= e.top && py <= e.bottom)).map((e) => e.words));
      const one = heads.size === 1, most = 4;
      const said = [...also].slice(0, most);
      if (also.size > most) said.push(`and ${also.size - most} more`);
      say(svg, one ? [...heads][0] : "", rows.map((r) => (one ? r.slice(0, 2) : [r[0], r[1] + " at " + r[2]])), x, py, said, !panel);
    };
    const mark = (svg, e, px, py, aloud) => { clear(); shown = { svg, mark: e, x: px, y: py }; say(svg, e.dataset.m, [], px, py, [], aloud); };
    const hear = (svg) => {
      const place = (event) => {
        const box = svg.getBoundingClientRect(), scale = svg.viewBox.baseVal.width / box.width;
        return [(event.clientX - box.left) * scale, (event.clientY - box.top) * scale];
      };
      const point = (event) => {
        const [px, py] = place(event);
        const e = event.target.closest("[data-m]");
        if (e) mark(svg, e, px, py); else if (curves(svg).length) show(svg, px, py, true); else clear();
      };
      svg.addEventListener("pointermove", point);
      svg.addEventListener("pointerdown", point); // a finger that taps does not move
      svg.addEventListener("pointerleave", (event) => { if (event.pointerType !== "touch") clear(); }); // it leaves at once; the next tap elsewhere clears
      svg.addEventListener("blur", clear);
      svg.addEventListener("keydown", (event) => {
        const step = { ArrowRight: 1, ArrowLeft: -1, Home: -Infinity, End: Infinity }[event.key];
        if (event.key === "Escape") clear();
        if (step === undefined) return;
        event.preventDefault();
        const list = curves(svg);
        if (list.length) {
          const xs = [...new Set(list.flatMap((c) => c.at.map((p) => p[0])))].sort((a, b) => a - b);
          const from = shown && shown.svg === svg ? xs.indexOf(shown.x) : step > 0 ? -1 : xs.length;
          show(svg, xs[Math.max(0, Math.min(xs.length - 1, from + step))], 30);
        } else {
          const marks = [...svg.querySelectorAll("[data-m]")];
          const from = shown && shown.svg === svg ? marks.indexOf(shown.mark) : step > 0 ? -1 : marks.length;
          const e = marks[Math.max(0, Math.min(marks.length - 1, from + step))], box = e.getBBox();
          mark(svg, e, box.x + box.width, box.y + box.height + 8, true);
        }
      });
    };
    hear(drawing.querySelector("svg"));
    const narrow = () => {
      if (!small.matches || drawing.querySelector(".narrow")) return;
      unfold(drawing);
      hear(drawing.querySelector(".narrow"));
    };
    small.addEventListener("change", narrow);
    narrow();
    // A file of its own: what the style sheet says is written into each element.
    const properties = ["fill", "stroke", "stroke-width", "stroke-dasharray", "stroke-linecap", "stroke-linejoin", "opacity", "font-family", "font-size", "font-weight"];
    const save = () => {
      clear();
      const svg = [...drawing.querySelectorAll("svg")].find((e) => getComputedStyle(e).display !== "none");
      const copy = svg.cloneNode(true), view = svg.viewBox.baseVal;
      const from = svg.querySelectorAll("*"), to = copy.querySelectorAll("*");
      to.forEach((e, i) => {
        if (e.tagName === "title" || e.tagName === "desc") return;
        const computed = getComputedStyle(from[i]);
        for (const p of properties) e.setAttribute(p, computed.getPropertyValue(p));
        e.removeAttribute("class");
      });
      copy.setAttribute("xmlns", ns);
      copy.setAttribute("width", view.width);
      copy.setAttribute("height", view.height);
      for (const a of ["class", "tabindex"]) copy.removeAttribute(a);
      copy.insertBefore(make("rect", { x: -8, y: -8, width: view.width + 16, height: view.height + 16, fill: getComputedStyle(document.body).backgroundColor }), copy.children[2]);
      copy.setAttribute("viewBox", `-8 -8 ${view.width + 16} ${view.height + 16}`);
      const a = document.createElement("a");
      a.href = URL.createObjectURL(new Blob([new XMLSerializer().serializeToString(copy)], { type: "image/svg+xml" }));
      a.download = figure.querySelector("h3").textContent.toLowerCase().replace(/[^a-z0-9]+/g, "-").replace(/^-|-$/g, "") + ".svg";
      a.click();
      setTimeout(() => URL.revokeObjectURL(a.href), 1000);
    };
    const tools = document.createElement("div");
    tools.className = "tools";
    const button = document.createElement("button");
    button.type = "button";
    button.textContent = "Save as SVG";
    button.setAttribute("aria-label", "Save as SVG: " + figure.querySelector("h3").textContent);
    button.addEventListener("click", save);
    const hint = document.createElement("span");
    hint.className = "hint";
    hint.setAttribute("aria-hidden", "true");
    hint.textContent = "Values: \u2190 \u2192 Home End; Esc hides them";
    tools.append(button, hint);
    figure.querySelector("figcaption").after(tools);
  }
})();
