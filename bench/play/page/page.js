// The state of the page: the run that is shown, the playback position, and the user's changes.

/**
 * What the page was written with.
 * @typedef {object} Data
 * @property {string} start link that it begins with
 * @property {string[]} protocols
 * @property {string[]} usual
 * @property {{ name: string, title: string, about: string, args: string[] }[]} topics
 * @property {{ args: string[], topic: string, result: Result }[]} ready results that need no program
 * @property {string[]} [diagrams] of the first of them, wide and narrow, where there is no program and nothing can be changed
 */

const still = matchMedia("(prefers-reduced-motion: reduce)"), narrow = matchMedia("(max-width: 40rem)");

class Page {
  /** @param {Data} data */
  constructor(data) {
    this.data = data;
    this.program = new Program();
    /** @type {Link} */
    this.link = { topic: "", flags: [], at: "" };
    /**
     * What undo and redo return to.
     * @type {Link[]}
     */
    this.undone = [];
    /** @type {Link[]} */
    this.past = [];
    /**
     * Where something decisive happens, and where the topic's steps are.
     * @type {number[]}
     */
    this.events = [];
    /** @type {number[]} */
    this.stories = [];
    /** The step of the topic that was asked for, or -1: the next one in time. */
    this.scene = -1;
    /** @type {Trace[]} */
    this.traces = [];
    this.timeline = new Timeline([]);
    /** @type {Cluster[]} */
    this.clusters = [];
    /** @type {Story | undefined} */
    this.story = undefined;
    this.place = 0;
    /** Where playing ends, and how fast it is; nobody plays at speed 0. */
    this.until = 0;
    this.speed = 0;
    this.told = -1;
    this.asked = 0;
  }

  /**
   * The flags of a topic.
   * @param {string} name
   */
  args(name) { return this.data.topics.find((t) => t.name === name)?.args || []; }

  /** All flags of the run that is shown. */
  flags() { return merge(this.args(this.link.topic), this.link.flags); }

  // What is shown.

  /**
   * Shows what a link says, or says why not.
   * @param {Link} link
   * @returns {Promise<boolean>}
   */
  async open(link) {
    if (link.topic && !this.data.topics.some((t) => t.name === link.topic)) return this.refuse(`there is no topic “${link.topic.slice(0, 40)}”`);
    const full = (/** @type {string[]} */ topic, /** @type {Flag[]} */ own) => merge(topic, own).map(([name, value]) => `--${name}=${value}`);
    const args = full(this.args(link.topic), link.flags), topic = link.flags.length ? "" : link.topic, asked = ++this.asked;
    const ready = this.data.ready.find((r) => r.topic === topic && full(r.args, []).join("\n") === args.join("\n"));
    let result = ready?.result;
    if (!result) {
      const late = setTimeout(() => this.notice("Running the simulation …", button("Stop", () => this.program.stop("you stopped the simulation"))), 400);
      result = await this.program.run(args, topic);
      clearTimeout(late);
      if (asked !== this.asked) return false; // something else was asked for meanwhile
    }
    if (!result.traces || !result.traces.length) return this.refuse(result.error || "the run has no steps");
    // A topic explains its own problem, and needs the room on a phone.
    const { story } = result, brief = (/** @type {string} */ problem) => story ? problem.split(": ", 2).join(": ") : problem;
    const wrong = result.traces.filter((t) => t.verdict === "INCORRECT").flatMap((t) => t.problems || []).map(brief), cut = result.traces.some((t) => t.cut);
    this.notice(...(wrong.length ? [make("strong", {}, "INCORRECT: "), wrong.join("; ")] : cut ? ["This run is too long to show in full. The page shows only part of it."] : []));
    this.link = link;
    get("topic").value = link.topic && `topic=${link.topic}`;
    this.show(result.traces, result.story);
    performance.mark("drawn");
    Promise.resolve(ready && this.program.run(args, topic)).then(() => this.drawDiagram(asked)); // of the program's last run
    return true;
  }

  /**
   * Shows another run, of which nothing is to be undone.
   * @param {Link} link
   */
  async start(link) {
    if (!await this.open(link)) return false;
    this.past = [];
    this.undone = [];
    this.rest();
    return true;
  }

  /** @param {string} reason */
  refuse(reason) {
    this.notice(`Cannot show this run: ${reason.replace(/\.$/, "")}.`, button("Dismiss", () => this.notice()));
    return false;
  }

  /** @param {...(Node | string)} content */
  notice(...content) { get("notice").replaceChildren(...content); }

  /**
   * @param {Trace[]} traces
   * @param {Story} [story]
   */
  show(traces, story) {
    const focus = /** @type {HTMLElement | null | undefined} */ (document.activeElement?.closest(".cluster [data-node], .cluster [data-client]"));
    const cluster = focus ? this.clusters.findIndex((c) => c.element.contains(focus)) : -1;
    this.traces = traces;
    this.story = story;
    this.timeline = new Timeline(traces);
    this.clusters = traces.map((t, i) => new Cluster(t, i, this.timeline));
    get("stage").replaceChildren(...this.clusters.map((c) => c.element));
    document.body.classList.toggle("two", traces.length > 1);
    const again = this.clusters[cluster]?.element.querySelector(focus?.dataset.node ? `[data-node="${focus.dataset.node}"]` : "[data-client]");
    if (again instanceof HTMLElement) again.focus();
    this.events = [];
    get("spacetime").replaceChildren(); // until the program has drawn this one
    get("diagram").hidden = true;
    get("strips").replaceChildren(...traces.map((t, i) => this.strip(t, i)));
    get("place").max = String(this.timeline.end);
    this.stories = story ? story.steps.map((s) => this.timeline.places[s.trace][s.step]) : [];
    const [at, steps] = this.link.at.split(".");
    this.told = -1;
    this.listChanges();
    const origins = traces.filter((t) => t.from > 0).map((t) => time(t.from) + (traces.length > 1 ? ` for ${t.protocol}` : ""));
    get("origin").textContent = origins.length
      ? `The measured period begins at ${origins.join(" and ")}. The times in reports and in --fault count from there.` : "";
    if (at) this.go(this.timeline.place(+at || traces[0].around || 0, +(steps || Infinity))); else this.go(this.stories[0] || 0, this.stories.length ? 0 : -1);
  }

  /**
   * Draws the bars for leaders and faults above the slider.
   * @param {Trace} trace
   * @param {number} index
   */
  strip(trace, index) {
    const { timeline } = this, places = timeline.places[index], end = timeline.end || 1, cluster = this.clusters[index];
    /** @type {{ from: number, to: number, kind: string, text: string }[]} */
    const bars = [];
    for (let n = 1; n <= trace.replicas; n++) {
      let from = -1, ballot = "";
      const ends = (/** @type {number} */ to) => { if (from >= 0) bars.push({ from, to, kind: `leads ${cluster.colour(ballot)}`, text: `leader n${n}` }); from = -1; };
      cluster.states.forEach((state, i) => {
        const r = state[n], leads = !!r && r.up && r.role === "leader";
        if (!leads || r.ballot !== ballot) ends(places[i - 1]);
        if (leads && from < 0) { from = places[i - 1]; ballot = r.ballot; }
      });
      ends(end);
    }
    bars.sort((a, b) => a.from - b.from);
    const others = this.traces.slice(0, index).flatMap((t) => t.faults.map((f) => f.text + f.from)); // mostly all have the same
    for (const f of trace.faults) if (!others.includes(f.text + f.from)) bars.push({ from: timeline.place(f.from), to: f.to >= trace.to ? end : timeline.place(f.to), kind: "fault", text: f.text });
    /** Where the last bar of each row ends. */
    const rows = /** @type {number[]} */ ([]), e = make("div", { class: "strip" });
    if (this.traces.length > 1) { // the first row names the protocol
      rows.push(Infinity);
      e.append(make("span", { class: "protocol" }, trace.protocol));
    }
    for (const { from, to, kind, text } of bars) {
      let row = rows.findIndex((last) => last <= from);
      if (row < 0) row = rows.length;
      rows[row] = to;
      const b = make("span", { class: kind, title: text }, to - from > end / 25 ? text : "");
      b.style.left = (100 * from) / end + "%";
      b.style.width = (100 * (to - from)) / end + "%";
      b.style.top = row * 15 + "px";
      e.append(b);
      this.events.push(from);
    }
    e.style.height = rows.length * 15 + "px";
    return e;
  }

  /**
   * Draws the message diagram below the cluster.
   * @param {number} [asked] the question that it is an answer to
   */
  async drawDiagram(asked = this.asked) {
    const drawings = this.data.diagrams ? [this.data.diagrams[+narrow.matches]] : await Promise.all(this.traces.map((t, i) => this.program.diagram(i, 0, t.steps.length, narrow.matches || this.traces.length > 1)));
    if (asked !== this.asked) return;
    const parser = new DOMParser();
    const all = drawings.filter((d) => d.startsWith("<svg")).map((d) => document.importNode(parser.parseFromString(d, "image/svg+xml").documentElement, true));
    get("spacetime").replaceChildren(...all.map((svg) => {
      const names = /** @type {Element} */ (svg.cloneNode()); // stay in sight
      names.setAttribute("viewBox", `${svg.getAttribute("viewBox")?.replace(/\S+$/, "24")}`);
      names.setAttribute("class", "spacetime lanes");
      names.setAttribute("aria-hidden", "true");
      names.append(...svg.querySelectorAll(".name"));
      return make("div", { tabindex: "0", role: "region", "aria-label": svg.getAttribute("aria-label") || "" }, names, svg);
    }));
    get("diagram").hidden = !all.length;
    this.mark();
  }

  /** Marks the steps in the diagrams that are shown above. */
  mark() {
    [...get("spacetime").children].forEach((frame, i) => {
      for (const e of frame.querySelectorAll(".now")) e.classList.remove("now");
      const places = this.timeline.places[i], step = search(places.length, (k) => places[k] > this.place + 1e-6) - 1;
      const marks = frame.querySelectorAll(`[data-step="${step}"]`), box = frame.getBoundingClientRect();
      for (const e of marks) e.classList.add("now");
      if (marks.length) frame.scrollTop += marks[0].getBoundingClientRect().top - box.top - box.height / 2;
    });
  }

  // Time.

  /**
   * Shows a place and stays there.
   * @param {number} place
   * @param {number} [scene] of the topic
   */
  go(place, scene = -1) {
    this.speed = 0;
    this.scene = scene;
    this.draw(place);
    this.rest();
  }

  /**
   * Plays up to a place.
   * @param {number} until
   * @param {number} speed places a second
   */
  play(until, speed) {
    const started = this.speed > 0;
    this.until = until;
    this.speed = speed;
    document.body.classList.toggle("playing", true);
    get("play").lastElementChild.textContent = "Pause";
    if (started) return;
    let before = performance.now();
    /** @param {number} now */
    const frame = (now) => {
      if (!this.speed) return;
      this.draw(Math.min(this.until, this.place + (Math.max(0, now - before) / 1000) * this.speed));
      before = now;
      if (this.place >= this.until) { this.speed = 0; this.rest(); } else requestAnimationFrame(frame);
    };
    requestAnimationFrame(frame);
  }

  /**
   * Goes on to a place within some seconds, or immediately if the user prefers reduced motion.
   * @param {number} place
   * @param {number} seconds
   * @param {number} [scene] of the topic
   */
  reach(place, seconds, scene = -1) {
    if (still.matches || place < this.place) return this.go(place, scene);
    this.scene = scene;
    this.play(place, Math.max(this.tempo(), (place - this.place) / seconds));
  }

  tempo() { return Number(get("speed").value); }

  toggle() {
    if (this.speed) return this.go(this.place);
    this.scene = -1;
    if (this.place >= this.timeline.end) this.draw(0);
    this.play(Math.min(this.timeline.end, ...this.stories.filter((p) => p > this.place + 1e-6)), this.tempo());
  }

  /**
   * Goes on by a step, or back.
   * @param {number} way 1 or -1
   */
  step(way) {
    const { stops } = this.timeline, done = this.timeline.done(this.place), here = stops[done - 1]?.place ?? 0;
    if (way < 0) return this.go(this.place > here + 1e-6 ? here : stops[Math.max(0, done - 2)]?.place ?? 0);
    const next = stops[done];
    if (next) this.reach(next.place, 0.5);
  }

  /**
   * Goes to the next fault, election or step of the topic, or to the one before.
   * @param {number} way 1 or -1
   */
  jump(way) {
    const { stories, events } = this, here = this.sceneAt(), scene = here + (way < 0 || Math.abs(stories[here] - this.place) < 1e-6 ? way : 0);
    if (stories[scene] !== undefined) return this.reach(stories[scene], 6, scene);
    const all = stories.length ? [] : events.filter((p) => (p - this.place) * way > 1e-6).sort((a, b) => (a - b) * way);
    this.go(all[0] ?? (way > 0 ? this.timeline.end : 0));
  }

  /** @param {number} place */
  draw(place) {
    this.place = place;
    for (const c of this.clusters) c.draw(place);
    const slider = get("place"), at = this.timeline.time(place), stop = this.timeline.stops[this.timeline.done(place) - 1];
    slider.value = String(place);
    slider.setAttribute("aria-valuetext", time(at) + (stop ? `, ${this.tell(stop)}` : ""));
    const pace = this.timeline.time(Math.min(this.timeline.end, place + 0.5)) - this.timeline.time(Math.max(0, place - 0.5));
    get("clock").replaceChildren(make("b", {}, time(at)), make("small", {}, ` ${Number((pace / 1e6).toPrecision(1))} ms of simulated time per second at 1×`));
    this.drawStory();
  }

  /**
   * What a step is, in a sentence.
   * @param {Stop} stop
   */
  tell(stop) {
    const s = this.traces[stop.trace].steps[stop.step];
    return `${this.traces.length > 1 ? this.traces[stop.trace].protocol + ", " : ""}${s.node ? "n" + s.node + ": " : ""}${s.lines.join("; ")}`;
  }

  /** Called when playback stops: announces the step to screen readers and updates the URL. */
  rest() {
    document.body.classList.remove("playing");
    get("play").lastElementChild.textContent = "Play";
    const done = this.timeline.done(this.place), stop = this.timeline.stops[done - 1];
    if (done !== this.told && stop && document.activeElement !== get("place")) get("aloud").textContent = `${time(stop.at)}: ${this.tell(stop)}`;
    this.told = done;
    this.link = { ...this.link, at: this.instant() };
    history.replaceState(null, "", "#" + writeLink(this.link));
    this.mark();
    get("undo").disabled = !this.past.length;
    get("redo").disabled = !this.undone.length;
  }

  /** The place as a link has it. */
  instant() {
    const at = Math.floor(this.timeline.time(this.place)), same = this.timeline.stops.filter((s) => s.at === at), done = same.filter((s) => s.place <= this.place + 1e-6).length;
    return done < same.length ? `${at}.${done}` : String(at);
  }

  // The topic's words.

  /** The step of the topic that is told: the one that was asked for, or else the next in time. */
  sceneAt() {
    const { stories, scene, place } = this, ahead = stories.filter((p) => p >= place - 1e-6);
    return scene >= 0 ? scene : stories.indexOf(ahead.length ? Math.min(...ahead) : Math.max(...stories));
  }

  drawStory() {
    const { story, stories } = this, panel = get("story"), changed = this.link.topic && this.link.flags.length > 0;
    const index = this.sceneAt();
    const key = changed ? "changed" : story ? `${story.name} ${index}` : "";
    if (panel.dataset.shown === key) return;
    panel.dataset.shown = key;
    panel.hidden = !key;
    const topic = this.data.topics.find((t) => t.name === this.link.topic);
    if (changed) {
      panel.replaceChildren(make("div", { class: "head" }, make("h1", {}, topic?.title || ""), button("Back to the topic", () => this.change([]))),
        make("p", {}, "You have changed this run, so the topic's explanation no longer applies."));
    } else if (story) {
      const scene = story.steps[index], last = index === stories.length - 1, ends = /** @type {HTMLElement[]} */ ([]);
      if (last) ends.push(make("div", { class: "question" }, ...prose(story.question), make("details", {}, make("summary", {}, "Answer"), ...prose(story.answer))));
      const back = button("Back", () => this.jump(-1)), next = button("Next", () => this.jump(1), { class: "main" });
      if (!index) back.setAttribute("disabled", "");
      if (last) next.setAttribute("disabled", "");
      const focus = panel.contains(document.activeElement) ? document.activeElement?.textContent : "";
      panel.replaceChildren(make("div", { class: "head" }, make("h1", {}, story.title), make("div", { class: "pages" }, back, next, make("span", {}, `${index + 1} of ${stories.length}`))),
        make("div", { class: "words" }, make("h2", {}, scene.title), ...prose(scene.text), ...ends));
      if (focus) (focus === "Back" && index || last ? back : next).focus();
    }
  }

  // Changes.

  /**
   * Runs the cluster again with other flags.
   * @param {Flag[]} flags in place of the topic's
   * @param {string} [at]
   */
  async change(flags, at = this.instant()) {
    const before = { ...this.link, at: this.instant() }, playing = this.speed;
    this.speed = 0;
    if (!await this.open({ ...this.link, flags, at })) return;
    this.past.push(before);
    this.undone = [];
    this.rest();
    if (playing) this.toggle();
  }

  /**
   * @param {Link[]} from
   * @param {Link[]} to
   */
  async restore(from, to) {
    const link = from[from.length - 1], before = { ...this.link, at: this.instant() };
    if (!link || !await this.open(link)) return;
    from.pop();
    to.push(before);
    this.rest();
  }

  listChanges() {
    const flags = this.flags().filter((f) => CHANGES.includes(f[0]));
    get("list").replaceChildren(...flags.map((f) => make("li", {}, make("span", {}, f[0] === "fault" ? f[1] : `${f[0]} ${f[1]}`),
      button("Remove", () => this.change(this.with(f[0], this.values(f[0]).filter((v) => v !== f[1]))), { "aria-label": `Remove: ${f[1]}` }))));
    get("none").hidden = flags.length > 0;
    const commands = this.traces.map((t) => t.command).filter((c, i, all) => all.indexOf(c) === i).join("\n");
    const parts = commands.split(/( )(--[\w-]+)/); // Browsers would break a flag after its dashes.
    get("command").replaceChildren(...parts.map((part) => part.startsWith("--") ? make("span", {}, part) : part));
  }

  /**
   * What a flag is set to.
   * @param {string} name
   */
  values(name) { return this.flags().filter((f) => f[0] === name).map((f) => f[1]); }

  /**
   * The link's flags with other values of one.
   * @param {string} name
   * @param {string[]} values
   * @returns {Flag[]}
   */
  with(name, values) {
    const rest = this.link.flags.filter((f) => f[0] !== name), topic = this.args(this.link.topic).some((a) => a.startsWith(`--${name}=`));
    return [...rest, ...(values.length || !topic ? values : [""]).map((v) => /** @type {Flag} */ ([name, v]))];
  }
}

/**
 * Paragraphs, with names in backquotes set apart.
 * @param {string} text
 */
function prose(text) {
  return text.split(/\n\s*\n/).map((p) => make("p", {}, ...p.split("`").map((part, i) => i % 2 ? make("code", {}, part) : part)));
}
