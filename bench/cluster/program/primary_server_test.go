//go:build unix

package program_test

import (
	"fmt"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
)

// servePrimary is a primary or a standby, which never changes its role by itself. Files in dir control it: with "leads"
// it is a primary, with "outside" it has not joined, and with "exit" it ends. A primary copies each write to the others.
//
// Two primaries stay consistent on the keys of the clients, so that only the requests of the end state can show a
// violation. On later keys they diverge, unless they have the trait "blocks". The trait "witness" forbids all keys.
func servePrimary(dir, listen string, others, traits []string) {
	const firstLateKey = 1000
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	var mu sync.Mutex
	values := map[string]string{}
	store := func(r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		values[r.PathValue("key")] = r.PathValue("value")
	}
	load := func(r *http.Request) string {
		mu.Lock()
		defer mu.Unlock()
		return values[r.PathValue("key")]
	}
	write := func(_ http.ResponseWriter, r *http.Request) {
		for _, other := range others {
			copied, err := http.Get("http://" + other + "/copy/" + r.PathValue("key") + "/" + r.PathValue("value"))
			if err != nil {
				continue
			}
			copied.Body.Close()
			if copied.StatusCode == http.StatusConflict && slices.Contains(traits, "blocks") {
				<-r.Context().Done()
				return
			}
		}
		store(r)
	}
	var serving sync.Mutex
	forClients := func(pattern string, handle http.HandlerFunc) {
		http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			if slices.Contains(traits, "witness") {
				log.Fatal("a witness got the request ", r.URL)
			}
			if !has("leads") {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			if key, _ := strconv.Atoi(r.PathValue("key")); key < firstLateKey {
				serving.Lock()
				defer serving.Unlock()
			}
			handle(w, r)
		})
	}
	forClients("/write/{key}/{value}", write)
	forClients("/cas/{key}/{expected}/{value}", func(w http.ResponseWriter, r *http.Request) {
		if load(r) != r.PathValue("expected") {
			w.WriteHeader(http.StatusPreconditionFailed)
			return
		}
		write(w, r)
	})
	forClients("/read/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value := load(r); value != "" {
			fmt.Fprint(w, value)
		} else {
			http.NotFound(w, r)
		}
	})
	http.HandleFunc("/copy/{key}/{value}", func(w http.ResponseWriter, r *http.Request) {
		if key, _ := strconv.Atoi(r.PathValue("key")); has("leads") && key >= firstLateKey {
			w.WriteHeader(http.StatusConflict)
			return
		}
		store(r)
	})
	http.HandleFunc("/status", func(w http.ResponseWriter, _ *http.Request) {
		if has("exit") {
			os.Exit(7)
		}
		fmt.Fprintf(w, `{"leads": %t, "applied": 5}`, has("leads"))
	})
	http.HandleFunc("/joined", func(w http.ResponseWriter, _ *http.Request) {
		if has("outside") {
			http.Error(w, "no upstream", http.StatusServiceUnavailable)
		}
	})
	log.Fatal(http.ListenAndServe(listen, nil))
}

// probePrimary waits for the status of [servePrimary], as an operator's command may do.
func probePrimary(address string) {
	status, err := http.Get("http://" + address + "/status")
	if err != nil {
		log.Fatal(err)
	}
	status.Body.Close()
}
