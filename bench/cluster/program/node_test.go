//go:build unix

package program_test

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/buger/jsonparser"
	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/testdir"
	"go.uber.org/goleak"
)

// TestMain lets the test binary act as a node, and as a run that can be killed.
func TestMain(m *testing.M) {
	switch {
	case len(os.Args) > 1 && os.Args[1] == "node":
		serve(os.Args[2:])
	case len(os.Args) > 1 && os.Args[1] == "store":
		serveStore(os.Args[2:])
	case len(os.Args) > 1 && os.Args[1] == "tcp":
		serveTCP(os.Args[2], os.Args[3], os.Args[4])
	case len(os.Args) > 1 && os.Args[1] == "http":
		serveHTTP(os.Args[2], os.Args[3], os.Args[4], os.Args[5:])
	case len(os.Args) > 1 && os.Args[1] == "primary":
		servePrimary(os.Args[2], os.Args[3], strings.Fields(os.Args[4]), os.Args[5:])
	case len(os.Args) > 1 && os.Args[1] == "probe":
		probePrimary(os.Args[2])
	case len(os.Args) > 1 && os.Args[1] == "run":
		r, err := run(os.Args[2], append([]string{"duration=1h"}, os.Args[3:]...)...)
		if err != nil || !r.Verdict.Correct {
			fmt.Println(r, err)
			os.Exit(1)
		}
	default:
		goleak.VerifyTestMain(testdir.Tests{M: m})
	}
}

// node returns the command that starts [serve] with the given traits.
func node(traits string) string { return config.Quote(os.Args[0]) + " node " + traits }

// run runs a command with settings such as "rate=1k/s".
func run(command string, settings ...string) (*result.Run, error) {
	in, known := config.NewInput(config.RunSettings), []smr.Protocol{smr.Exec(command)}
	for _, s := range slices.Concat([]string{"exec=" + command, "warmup=50ms", "duration=300ms"}, settings) {
		name, value, _ := strings.Cut(s, "=")
		in.AssignFlag(name, value)
		if name == "upgrade-to" {
			known[0].Upgrade = value
		}
	}
	in.PinAll() // The short runs of these tests need the many commands of a closed loop.
	cfg, err := in.Config(known)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "evidence")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	if cfg.Dir == "" { // Otherwise the files go there.
		cfg.Evidence = filepath.Join(dir, "run")
	}
	file, err := bench.Run(context.Background(), cfg, known, nil)
	if err != nil {
		return nil, err
	}
	return &file.Runs[0], nil
}

// serve is a trivial node. n2 holds all values. It sends each answer to its peers, and gives it to the
// client when the first of them has echoed it. The others forward requests with the client's src. A trait
// is an extension to declare, such as +simulation or n2+status for one node, or a misbehaviour.
func serve(traits []string) {
	has := func(trait string) bool { return slices.Contains(traits, trait) }
	out, in := bufio.NewWriterSize(os.Stdout, 1<<16), bufio.NewReaderSize(os.Stdin, 1<<16)
	send := func(src, dest, body string) {
		out.WriteString(`{"src":"` + src + `","dest":"` + dest + `","body":` + body + "}\n")
	}
	values, waiting, writes := map[string]string{}, map[string]string{}, 0
	seen := map[string]bool{} // the keys whose writes a follower has received
	third, restarted := "n3", false
	if has("strict") {
		third = "n0"
	}
	fmt.Fprintln(os.Stderr, "started\x1b[2J")
	for {
		if in.Buffered() == 0 {
			out.Flush()
		}
		line, err := in.ReadSlice('\n')
		if err != nil {
			return
		}
		get := func(path ...string) string { v, _, _, _ := jsonparser.Get(line, path...); return string(v) }
		src, me, kind := get("src"), get("dest"), get("body", "type")
		if me == "n3" && kind != "init" {
			misbehave(has, out)
		}
		if kind == "init" && has("+data_dir") {
			restarted = os.Mkdir(filepath.Join(get("body", "consbench", "data_dir"), "started"), 0o700) != nil
		}
		if has("verbose") && kind == "read" {
			fmt.Fprintln(os.Stderr, "reads")
		}
		if has("dies") && restarted {
			os.Exit(7)
		}
		isRequest := src[0] == 'c' && kind != "init" && kind != "tick"
		switch id := get("body", "msg_id"); {
		case isRequest && (restarted && has("drops") || me != "n2" && has("ignores")):
		case isRequest && (restarted && has("unready") || me != "n2" && has("redirects")):
			send(me, src, `{"type":"error","code":11,"in_reply_to":`+id+`}`)
		case has("strict") && !isMaelstrom(line):
			os.Exit(1)
		case kind == "init" && has("unwilling"):
			send(me, src, `{"type":"error","code":13,"text":"no disk","in_reply_to":`+id+`}`)
		case kind == "write" && errorCode(traits, get("body", "key")) != "":
			send(me, src, `{"type":"error","code":`+errorCode(traits, get("body", "key"))+`,"text":"no disk","in_reply_to":`+id+`}`)
		case kind == "init" && has("mute"):
		case kind == "init":
			var declared []string
			for _, t := range traits {
				if name, ok := strings.CutPrefix(strings.TrimPrefix(t, me), "+"); ok {
					declared = append(declared, name)
				}
			}
			if me == "n3" {
				slices.Reverse(declared) // The order must not matter.
			}
			list, _ := json.Marshal(declared)
			send(me, src, fmt.Sprintf(`{"type":"init_ok","in_reply_to":%s,"extensions":%s}`, id, list))
			if slices.Contains(declared, "status") && (me == "n2" || has("rivals")) {
				send(me, "consbench", `{"type":"status","role":"leader","term":1}`)
			} else if has("forgets") && restarted {
				send(me, "consbench", `{"type":"status","role":"follower","term":0}`)
			} else if has("forgets") {
				send(me, "consbench", `{"type":"status","role":"follower","term":1}`)
			}
		case kind == "tick" && has("restless"):
			send(me, "consbench", `{"type":"idle","wake":`+get("now")+`}`)
		case kind == "tick" && has("random"):
			send(me, "consbench", fmt.Sprintf(`{"type":"idle","pid":%d}`, os.Getpid()))
		case kind == "tick":
			send(me, "consbench", `{"type":"idle","wake":null}`)
		case has("skips") && restarted && kind == "read" && seen["1"] && !seen[get("body", "key")]:
			send(me, src, execute(values, get)) // It seems to have caught up, but lacks what it has missed.
		case src == "n2":
			if kind == "write_ok" {
				seen[get("body", "key")] = true
			}
			send(me, src, get("body"))
		case src[0] == 'n':
			if id = get("body", "in_reply_to"); waiting[id] != "" {
				send(me, waiting[id], get("body"))
				delete(waiting, id)
			}
		case has("alone") || has("stale") && me != "n2" && kind == "read":
			send(me, src, execute(values, get))
		case me != "n2":
			send(src, "n2", get("body"))
		default:
			if kind != "read" && src != "c1" {
				writes++
			}
			unlucky := kind != "read" && src != "c1" && writes%10 == 0
			if !unlucky || !has("rejects") {
				if answer := execute(values, get); !unlucky || !has("swallows") && !has("lies") {
					waiting[id] = src
					send(me, "n1", answer)
					send(me, third, answer)
				}
			}
			if unlucky && (has("rejects") || has("lies")) {
				send(me, src, `{"type":"error","code":11,"in_reply_to":`+id+`}`)
			}
			if kind != "read" && src != "c1" && has("swallows") {
				send(me, "consbench", `{"type":"sync"}`) // This counts the writes.
			}
		}
	}
}

// errorCode returns the code with which writes of a key fail, given a trait such as 13@^5, or "".
func errorCode(traits []string, key string) string {
	for _, trait := range traits {
		if code, keys, ok := strings.Cut(trait, "@"); ok && regexp.MustCompile(keys).MatchString(key) {
			return code
		}
	}
	return ""
}

// isMaelstrom reports whether a line has exactly the fields and names that Maelstrom sends to three nodes.
func isMaelstrom(line []byte) bool {
	var envelope map[string]any
	_ = json.Unmarshal(line, &envelope)
	_, hasID := envelope["id"].(float64)
	body, _ := envelope["body"].(map[string]any)
	exactInit := len(body) == 4 && body["node_id"] == envelope["dest"] && fmt.Sprint(body["node_ids"]) == "[n0 n1 n2]"
	return hasID && len(envelope) == 4 && (body["type"] != "init" || exactInit)
}

func execute(values map[string]string, get func(...string) string) string {
	kind, key := get("body", "type"), get("body", "key")
	answer := kind + `_ok"`
	switch value, ok := values[key]; {
	case kind == "write":
		values[key] = get("body", "value")
	case !ok:
		answer = `error","code":20`
	case kind == "read":
		answer += `,"value":` + value
	case value != get("body", "from"):
		answer = `error","code":22`
	default:
		values[key] = get("body", "to")
	}
	return `{"type":"` + answer + `,"key":` + key + `,"in_reply_to":` + get("body", "msg_id") + "}"
}

func misbehave(has func(string) bool, out *bufio.Writer) {
	const sync = `{"src":"n3","dest":"consbench","body":{"type":"sync"}}` + "\n"
	switch {
	case has("exits"):
		os.Exit(7)
	case has("hangs"):
		time.Sleep(time.Hour)
	case has("logs"):
		out.WriteString("hello\n")
	case has("joins"):
		out.WriteString(strings.TrimSpace(sync) + sync)
	case has("indents"):
		out.WriteString("{\n")
	case has("service"):
		out.WriteString(`{"src":"n3","dest":"lin-kv","body":{}}` + "\n")
	}
	for has("floods") {
		out.WriteString(sync)
	}
	for has("hoards") {
		out.WriteString(`{"src":"n3","dest":"n3","body":{"type":"` + strings.Repeat("x", 1<<16) + `"}}` + "\n")
	}
	for has("loops") {
		out.WriteString(`{"src":"n3","dest":"n3","body":{}}` + "\n" + sync + sync + sync)
	}
	for has("endless") {
		out.WriteString("no line ends here, ")
	}
	for has("deaf") {
		os.Stdout.WriteString(sync)
		time.Sleep(10 * time.Millisecond)
	}
}
