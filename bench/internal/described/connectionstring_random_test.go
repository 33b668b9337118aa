package described

import (
	"math/rand/v2"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/connstring"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/support/secret"
)

// passwordPart occurs in each random password, between characters that mean something to a parser.
const passwordPart = "hunter2"

func randomPassword(r *rand.Rand) string {
	pieces := []string{passwordPart, " ", "\t", ",", ";", "'", `"`, `\`, "=", "@", ":", "/", "?", "&", "#", "%", "+", "(", ")", "$", "é"}
	password := []string{passwordPart}
	for range r.IntN(7) {
		password = slices.Insert(password, r.IntN(len(password)+1), pieces[r.IntN(len(pieces))])
	}
	return strings.Join(password, "")
}

// stringsWith returns a valid string in each form, for the host a.test and perhaps b.test.
func stringsWith(password string) []string {
	inURL := strings.ReplaceAll(url.QueryEscape(password), "+", "%20")
	quoted := strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(password)
	escaped := strings.NewReplacer(" ", `\ `, "\t", "\\\t").Replace(quoted)
	return []string{
		"postgresql://me:" + inURL + "@a.test,b.test/app",
		"psql 'postgresql://a.test,b.test/app?password=" + inURL + "&user=me'",
		"jdbc:postgresql://a.test,b.test/app?user=me&password=" + inURL + "&socketTimeout=1",
		"jdbc:mysql://me:" + inURL + "@a.test,b.test/app",
		"host=a.test,b.test user=me password = '" + quoted + "' dbname=app",
		"password=" + escaped + " host=a.test user=me",
		"me:" + password + "@tcp(a.test)/app?readTimeout=1s",
	}
}

func maskEntries(entries []string) string {
	return strings.Join(lists.Map(entries, secret.Endpoint), ",")
}

// A password arrives whole, and the string that a result stores lacks it, but still has its hosts and its driver.
func TestRandomPasswords(t *testing.T) {
	for _, seed := range sample.Seeds(sample.Size(200, 5000)) {
		password := randomPassword(rand.New(rand.NewPCG(seed, 0)))
		for _, text := range stringsWith(password) {
			fail := func(problem any) {
				t.Fatalf("%q: %v (replay with -sample.first=%d -sample.seeds=1)", text, problem, seed)
			}
			entries := connstring.Entries(text)
			endpoints, err := ParseEndpoints(entries)
			if err != nil {
				fail(err)
			}
			c := endpoints[0].connection
			if c.Password != password || c.User != "me" || endpoints[0].Host != "a.test" {
				fail("the password is " + c.Password)
			}
			var secrets secret.Set
			for _, entry := range entries {
				secrets.AddEndpoint(entry)
			}
			stored := maskEntries(entries)
			if shown := stored + secrets.Redact("use "+text+" or "+password+" there"); strings.Contains(shown, passwordPart) {
				fail("the output is " + shown)
			}
			again, err := ParseEndpoints(connstring.Entries(stored))
			if err != nil || len(again) != len(endpoints) || !again[0].connection.isMasked ||
				again[0].connection.driver.Name != c.driver.Name {
				fail("the stored string has another meaning: " + stored)
			}
		}
	}
}

// Whatever is accepted has only hosts from its text, as many as the settings count, and is stored without its password.
func FuzzParseEndpoints(f *testing.F) {
	for _, text := range stringsWith("a'hunter2 @,") {
		for i := 0; i < len(text); i += 3 {
			f.Add(text[:i] + text[i+1:])
		}
	}
	f.Add("Host=a;Username=me;Password=hunter2")
	f.Add("a:1,password=hunter2")
	f.Fuzz(func(t *testing.T, text string) {
		entries := connstring.Entries(text)
		endpoints, err := ParseEndpoints(entries)
		if err != nil {
			return
		}
		if len(endpoints) != connstring.CountHosts(entries) {
			t.Errorf("%q has %d hosts, but %d are counted", text, len(endpoints), connstring.CountHosts(entries))
		}
		for _, e := range endpoints {
			if !strings.ContainsAny(text, `%\`) && !strings.Contains(text, e.Host) {
				t.Errorf("%q has the host %q", text, e.Host)
			}
		}
		isSecret := strings.Contains(endpoints[0].connection.Password, passwordPart) && strings.Count(text, passwordPart) == 1
		if stored := maskEntries(entries); isSecret && strings.Contains(stored, passwordPart) {
			t.Errorf("%q is stored as %q", text, stored)
		}
	})
}
