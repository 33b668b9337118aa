//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/play/diagram"
	"github.com/consbench/consbench/bench/play/lessons"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/play/site"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/web"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

const explainAbout = `Explain consensus one topic at a time. Each topic is a simulated run of a real
protocol, described step by step with message diagrams and followed by a review
question. Without an argument, explain lists the topics.`

const explainExamples = `  consbench explain paxos
  consbench explain raft-election
  consbench explain raft-figure8 --svg figure8.svg
  consbench explain paxos --mermaid >>notes.md
  consbench explain --pages pages            # all topics as a static site`

const explainEnding = `
In a diagram, each replica is a column and time runs downwards in milliseconds. A
message is drawn at the time when it arrives, and x marks a lost message.
Use consbench play TOPIC --open for an interactive version of a topic.
`

// explaining holds the flags of consbench explain.
type explaining struct {
	svg     string
	mermaid bool
	pages   string
	look    output
}

func (p program) lessonCommand() command {
	k := new(explaining)
	return command{
		use: "explain [TOPIC]", short: "explain Raft and Paxos step by step, using simulated runs",
		about: explainAbout, examples: explainExamples, ending: explainEnding,
		intro:        func(width int) string { return nameList("Topics", topicQuestions(lessons.Of(p.protocols)), width) },
		completeArgs: p.completeTopics,
		settings: config.Settings{
			fileSetting(&k.svg, "svg", "paxos.svg", "write the topic's diagram to this SVG file"),
			switchSetting(&k.mermaid, "mermaid", "print the topic's diagram in Mermaid syntax, for Markdown"),
			{
				Name: "pages", FlagOnly: true, Help: "write all topics to this directory as a static site",
				Kind: "dir", Example: "pages", Var: &k.pages,
			},
			k.look.colorSetting(), k.look.plotSetting(),
		},
		checkArgs: atMostOneArg("unexpected argument %q: explain takes one topic at a time"),
		run: func(in *invocation) error {
			switch {
			case in.IsSet("svg") && k.svg == "":
				return wrongFlag("svg", "needs a file name, such as paxos.svg")
			case in.IsSet("pages") && (k.pages == "" || len(in.args) > 0):
				return wrongFlag("pages", "takes a directory and no topic, because it writes all topics: consbench explain --pages pages")
			case k.pages != "":
				return k.site(in)
			case len(in.args) == 1:
				return k.explain(in)
			case k.svg != "" || k.mermaid:
				return errors.New("explain: --svg and --mermaid need a topic, such as " + lessons.All[0].Name)
			}
			return printText(in.stdout, besides(topicQuestions(lessons.Of(in.protocols)), "", width(in.stdout)))
		},
	}
}

// topicQuestions pairs the name of each topic with the question that it answers.
func topicQuestions(topics []*lessons.Lesson) [][2]string {
	return lists.Map(topics, func(l *lessons.Lesson) [2]string { return [2]string{l.Name, l.About} })
}

func (p program) completeTopics(_ *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	if len(args) == 0 {
		for _, l := range lessons.Of(p.protocols) {
			names = append(names, l.Name+"\t"+l.About)
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func isTopic(name string) bool {
	_, err := lessons.Find(name)
	return err == nil
}

// topic finds a topic and checks that this program includes its protocols.
func (p program) topic(name string) (*lessons.Lesson, error) {
	lesson, err := lessons.Find(name)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w; run consbench explain to list the topics", err)
	case !slices.Contains(lessons.Of(p.protocols), lesson):
		return nil, fmt.Errorf("the topic %s needs a protocol that this program does not include", name)
	}
	return lesson, nil
}

func (k *explaining) explain(in *invocation) error {
	lesson, err := in.topic(in.args[0])
	if err != nil {
		return fmt.Errorf("explain: %w", err)
	}
	if err := in.checkTargets(); err != nil {
		return err
	}
	traces, _, err := play.Run(context.Background(), lesson.Args, lessons.With(in.protocols))
	if err != nil {
		return failed(err)
	}
	story, err := lesson.Story(traces)
	if err != nil {
		return failed(err)
	}
	drawings := make([]*diagram.Diagram, len(traces))
	for _, scene := range story.Steps {
		t := traces[scene.Trace]
		drawings[scene.Trace] = diagram.New(t, diagram.Options{To: scene.To})
	}
	if k.svg != "" {
		return failedFlag("svg", writeFile(k.svg, contentOf([]byte(diagram.File(web.Colors, drawings...)))))
	}
	if k.mermaid {
		blocks := lists.Map(drawings, func(d *diagram.Diagram) string { return "```mermaid\n" + d.Mermaid() + "```\n" })
		return printText(in.stdout, strings.Join(blocks, ""))
	}
	return printText(in.stdout, k.format(in.stdout, lesson, story, traces))
}

// site writes all topics, with one page that plays them.
func (k *explaining) site(in *invocation) error {
	topics := lessons.Of(in.protocols)
	if len(topics) == 0 {
		return errors.New("explain: there are no topics for the protocols in this program")
	}
	err := site.Write(k.pages, in.protocols, func(w io.Writer) error {
		made, err := played{args: topics[0].Args, topic: topics[0].Name}.page(in.protocols, func(text string) { say(in.stderr, text) })
		if err != nil {
			return err
		}
		return page.Write(w, made)
	})
	if err != nil {
		return failed(fmt.Errorf("--pages: %w", err))
	}
	say(in.stderr, fmt.Sprintf("wrote %s; open %s in a browser", doc.Plural(len(topics), "topic"), filepath.Join(k.pages, "index.html")))
	return nil
}

// format renders a story for a terminal: the text of each step, followed by a diagram of what has
// happened since the previous step.
func (k *explaining) format(w io.Writer, lesson *lessons.Lesson, s *lessons.Story, traces []*play.Trace) string {
	wide := width(w)
	look := diagram.Terminal{Width: min(wide, 120), Color: colored(k.look.color, w, os.Getenv)}
	_, look.Unicode = plots(k.look.plot, w, os.Getenv)
	var b strings.Builder
	strong := func(text string) string {
		if look.Color {
			return "\x1b[1m" + text + "\x1b[0m"
		}
		return text
	}
	paragraph := func(text string) {
		b.WriteString(strings.Join(columns.Wrap(strings.ReplaceAll(text, "`", ""), min(wide, 80)), "\n") + "\n\n")
	}
	b.WriteString(strong(strings.ToUpper(s.Title)) + "\n")
	paragraph(s.About)
	last := -1
	for i, scene := range s.Steps {
		t := traces[scene.Trace]
		title := fmt.Sprintf("%d. %s", i+1, scene.Title)
		if len(traces) > 1 && scene.Trace != last {
			title += "  (" + t.Protocol + ")"
		}
		last = scene.Trace
		b.WriteString(strong(title) + "\n")
		paragraph(scene.Text)
		if d := diagram.New(t, diagram.Options{From: scene.From, To: scene.To, Most: 24}); !d.Empty() && k.look.plot != "none" {
			b.WriteString(d.Text(look) + "\n")
		}
	}
	b.WriteString(strong("Summary") + "\n")
	paragraph(s.Claim)
	b.WriteString(strong("Question") + "\n")
	paragraph(s.Question)
	b.WriteString(strong("Answer") + "\n")
	paragraph(s.Answer)
	var flags []string
	for _, arg := range lesson.Args {
		name, value, _ := strings.Cut(arg, "=")
		if value != "" {
			name += "=" + config.Quote(value)
		}
		flags = append(flags, name)
	}
	b.WriteString(strong("Next steps") + "\n" + besides([][2]string{
		{"play interactively", config.Program() + " play " + s.Name + " --open"},
		{"print every step", config.Program() + " run --transcript - " + strings.Join(flags, " ")},
	}, "", min(wide, 80)))
	return b.String()
}
