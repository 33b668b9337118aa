package described

import (
	"os"
	"regexp"
	"slices"

	"go.yaml.in/yaml/v4"
)

// variablePlaceholder matches the name in {env.NAME}. Its group is the name of the environment variable.
var variablePlaceholder = regexp.MustCompile(`^env\.(\w+)$`)

// appendVariable adds the value of an environment variable to e. placeholder is its text in n.
func (d *decoder) appendVariable(e *expansion, n *yaml.Node, path, placeholder, name string, encode func(string) string) {
	d.variablesUsed++
	if d.keepsVariables {
		e.Tail += placeholder
		return
	}
	value, isSet := os.LookupEnv(name)
	if !isSet {
		d.misplaced(n, path, placeholder, "the environment variable "+name+" is not set; export it before the run")
		return
	}
	escaped := e.escape(e.Tail, encode(value))
	e.Tail += escaped
	quoted := encodings["json"](value)
	d.addSecret(value, quoted[1:len(quoted)-1], encode(value), escaped)
}

// addSecret records the forms in which a server may repeat a secret.
func (d *decoder) addSecret(forms ...string) {
	for _, form := range forms {
		if form != "" && !slices.Contains(d.secrets, form) {
			d.secrets = append(d.secrets, form)
			d.hidden.AddFile([]byte(form)) // The output of a server is redacted line by line.
		}
	}
}

// HasSecrets reports whether [Server.Redact] can change a text.
func (s *Server) HasSecrets() bool { return !s.write.secrets.IsEmpty() }

// Redact is [Description.Redact] with the values that the placeholders have for this node.
func (s *Server) Redact(text string) string { return s.write.secrets.RedactKnown(text) }

// Redact removes the passwords of the file and of the flags, and the values of {env.NAME}, from a text that a server has
// produced. It must be applied before the text is cut. d may be nil.
func (d *Description) Redact(text string) string {
	if d == nil {
		return text
	}
	return d.hidden.RedactKnown(text)
}

// showUnexpanded gives a server that has been decoded a twin in which {env.NAME} stands for itself. Messages and
// evidence quote the commands and the requests of that twin.
func (d *decoder) showUnexpanded(twin *decoder) {
	twin.keepsVariables = true
	twin.decode()
	d.server.unexpanded = &twin.server
	for i, r := range d.allRequests[:min(len(d.allRequests), len(twin.allRequests))] {
		r.unexpanded = twin.allRequests[i]
	}
}

// Unexpanded returns a server whose Start, Restart and Files may be shown, because they have {env.NAME} in place of its
// value. It must not be used for requests.
func (s *Server) Unexpanded() *Server {
	if s.unexpanded == nil {
		return s
	}
	return s.unexpanded
}
