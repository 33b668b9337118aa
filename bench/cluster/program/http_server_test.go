//go:build unix

package program_test

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/consbench/consbench/bench/config"
)

// serveHTTP is a trivial server. n2 leads and holds all values, and the others forward requests to it. n2 calls
// n1 before it answers a write. Traits are misbehaviours.
func serveHTTP(name, listen, advertised string, traits []string) {
	has := func(trait string) bool { return slices.Contains(traits, trait) }
	peers := strings.Split(advertised, ",")
	forward := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: peers[1]})
	var mu sync.Mutex
	values, writes := map[string][]byte{}, 0
	log.Fatal(http.ListenAndServe(listen, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/copy":
			return
		case r.URL.Path == "/status":
			fmt.Fprintf(w, `{"leader": "n2", "self": %q, "term": 1, "applied": 5}`, name)
			return
		case name != "n2" && !has("alone"):
			forward.ServeHTTP(w, r)
			return
		case r.Method == http.MethodPut && !has("async"):
			if copied, err := http.Get("http://" + peers[0] + "/copy"); err == nil {
				copied.Body.Close()
			}
		}
		mu.Lock()
		defer mu.Unlock()
		body, _ := io.ReadAll(r.Body)
		value, found := values[r.URL.Path]
		switch {
		case r.Method == http.MethodPut:
			writes++
			if has("locks") && writes%2 == 0 {
				fmt.Fprint(w, "Error: locked")
				return
			}
			values[r.URL.Path] = body
			fmt.Fprint(w, "done")
		case !found:
			http.NotFound(w, r)
		case has("garbles") && len(r.URL.Path) < 5: // The keys of the trial are longer.
			w.Write(bytes.Replace(value, value[1:2], []byte("\"\n"), 1))
		default:
			w.Write(value)
		}
	})))
}

// httpDescription describes [serveHTTP]. Its clients and its peers share one port.
const httpDescription = `
lists: {all: "{peer.advertised}"}
start: SERVER
write: {http: "PUT /{key}", port: peer, body: "{value}", ok: done}
read: {http: "GET /{key}", port: peer}
status: {http: GET /status, port: peer, leader: $.leader, id: $.self, term: $.term, applied: $.applied}
`

// describe writes httpDescription with pairs of texts replaced, and returns the value of the setting exec.
func describe(t testing.TB, traits string, replacements ...string) string {
	text := strings.NewReplacer(replacements...).Replace(httpDescription)
	self, err := filepath.Abs(os.Args[0])
	path := filepath.Join(t.TempDir(), "server.yaml")
	if err == nil {
		text = strings.ReplaceAll(text, "SERVER", "exec "+config.Quote(self)+" http {name} {peer} {all} "+traits)
		err = os.WriteFile(path, []byte(text), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return config.Described(path)
}
