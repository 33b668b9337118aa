package secret

import "testing"

func TestConfiguration(t *testing.T) {
	for text, want := range map[string]string{
		"  requirepass hunter2x\n":                    "  requirepass ***\n",
		"files: {a.conf: masterauth hunter2x}":        "files: {a.conf: masterauth ***}",
		`token = "hunter2x"`:                          `token = "***"`,
		`body: '{"password": "hunter2x"}'`:            `body: '{"password": "***"}'`,
		"headers: {Authorization: Bearer hunter2x}":   "headers: {Authorization: Bearer ***}",
		"redis-cli -p 1 -a hunter2x ping":             "redis-cli -p 1 -a *** ping",
		"headers: {Cookie: id=hunter2x}":              "headers: {Cookie: id=***}",
		"s --password hunter2x":                       "s --password ***",
		"s --token {name} --secret $FILE --auth none": "s --token {name} --secret $FILE --auth none",
	} {
		var s Set
		if s.AddConfiguration(text); s.Redact(text) != want {
			t.Errorf("got %q, want %q", s.Redact(text), want)
		}
	}
}
