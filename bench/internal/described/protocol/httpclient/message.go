package httpclient

import (
	"cmp"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// message is an HTTP request.
type message struct {
	head       protocol.Template // the request line and the headers, without Content-Length if the request has a body
	path, body protocol.Template
	sample     *http.Request // with its method and headers
	origin     string        // the scheme and the address

	hasBody, hasLogin bool
}

func (m *message) Describe(o protocol.Operands) string {
	return m.sample.Method + " " + m.origin + m.path.Fill(o) + " " + m.body.Fill(o)
}

var (
	requestLine = regexp.MustCompile(`^([A-Z]+) +(/\S*)$`)
	headerName  = regexp.MustCompile(`^[\w-]+$`)

	// controlCharacter matches what the value of a header cannot contain. A tab is allowed.
	controlCharacter = regexp.MustCompile(`[\x00-\x08\x0a-\x1f\x7f]`)
)

func inURL(_, value string) string { return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") }

func compile(s protocol.Source) protocol.Message {
	m := &message{origin: "http://" + s.Address}
	if s.Login.TLS != nil {
		m.origin = "https://" + s.Address
	}
	if body := s.Values["body"]; body != nil {
		m.body, m.hasBody = body.Expand(body.Text(), protocol.Verbatim), true
	}
	header := compileHeader(s.Values["headers"])
	authorize(header, s)
	m.hasLogin = s.Login.HasCredentials() || header.Get("Authorization") != ""

	value := s.Values["http"]
	text := value.Text()
	line := requestLine.FindStringSubmatch(text)
	if line == nil {
		value.Reject("expected a method and a path, such as GET /kv/{key}; consbench chooses the host and the port")
		value.Expand(text, inURL) // Its operands must not be reported as missing.
		return nil
	}
	m.path = value.Expand(line[2], inURL)
	if err := m.compileHead(line[1], s.Address, header); err != nil {
		value.Reject("cannot be sent: %v; correct the path, in which %% is written as %%25", err)
	}
	return m
}

// compileHeader reads the key headers. headers is nil if it is missing.
func compileHeader(headers protocol.Value) http.Header {
	header := http.Header{}
	if headers == nil {
		return header
	}
	headers.Fields(func(name string, value protocol.Value) {
		if !headerName.MatchString(name) {
			value.Reject("is not the name of a header")
		}
		text := strings.TrimSpace(value.Fixed())
		if controlCharacter.MatchString(text) {
			value.Reject("contains a line break or another control character; write the value on one line")
		}
		header.Set(name, text)
	})
	return header
}

// authorize makes room for the token in a header, or else adds the login by basic authentication.
func authorize(header http.Header, s protocol.Source) {
	switch {
	case s.TokenHeader != "":
		header.Del(s.TokenHeader)
	case s.Login.HasCredentials():
		credentials := base64.StdEncoding.EncodeToString([]byte(s.Login.User + ":" + s.Login.Password))
		header.Set("Authorization", "Basic "+credentials)
		s.AddCredentials(credentials)
	case header.Get("Authorization") != "":
		s.AddCredentials()
	}
}

// compileHead lets package http write a request once, so that it escapes the path and chooses the headers. A random word
// stands for each operand in the path.
func (m *message) compileHead(method, address string, header http.Header) error {
	marker := rand.Text()
	var target strings.Builder
	for _, p := range m.path.Parts {
		target.WriteString(p.Before + marker)
	}
	sampleBody := ""
	if m.hasBody {
		sampleBody = "x"
	}
	sample, err := http.NewRequest(method, "http://"+address+target.String()+m.path.Tail, strings.NewReader(sampleBody))
	if err != nil {
		return cmp.Or(errors.Unwrap(err), err) // The outer error repeats the URL.
	}
	sample.Header = header
	sample.Host = cmp.Or(header.Get("Host"), sample.Host) // Package http takes this header only from the field.
	sample.Close = strings.EqualFold(header.Get("Connection"), "close")
	var written strings.Builder
	if err := sample.Write(&written); err != nil {
		return err
	}
	text := strings.TrimSuffix(written.String(), endOfLine+sampleBody)
	text = strings.Replace(text, endOfLine+"Content-Length: 1"+endOfLine, endOfLine, 1)

	m.sample = sample
	pieces := strings.Split(text, marker) // An operand after a # is not sent.
	for i, before := range pieces[:len(pieces)-1] {
		p := m.path.Parts[i]
		p.Before = before
		m.head.Parts = append(m.head.Parts, p)
	}
	m.head.Tail = pieces[len(pieces)-1]
	return nil
}
