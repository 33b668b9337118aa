package described

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"regexp"
	"sync/atomic"
	"unicode"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// loginSection is the section of the request that exchanges a user and a password for a token.
const loginSection = "login"

// tokenHeader matches the key header. Its groups are the header's name, and the texts around the token.
var tokenHeader = regexp.MustCompile(`^([\w-]+): *([ -~]*)\{token\}([ -~]*)$`)

// tokenKeys returns the keys of the request for a token.
func tokenKeys(p *protocol.Protocol) []string {
	return append(keysOf(p), "port", "token", "header", "expired")
}

// token is the login of the HTTP requests to one node, if the server wants a token instead of the password. All
// connections share it, because checking a password is slow by design. It is safe for concurrent use.
type token struct {
	request               *request
	expired               selectors // the errors, apart from the status 401, with which the server rejects a token
	header, before, after string    // the name of the header, and the texts around the token in its value

	line     atomic.Pointer[string] // the whole header; nil until the first login, and after the token has expired
	fetching chan struct{}          // has an item during a login
}

// decodeTokenLogin reads the key login in a protocol's section. n is nil if it is missing. Without a user, requests need no token.
func (d *decoder) decodeTokenLogin(p *protocol.Protocol, n *yaml.Node) {
	if n == nil {
		return
	}
	path := p.Key + "." + loginSection
	d.server.offersLogin = true
	keys := d.fields(n, path, tokenKeys(p))
	if keys[p.Key] == nil || keys["token"] == nil {
		d.At(n, path, "needs the keys %s and token, which are the request and the selector of the token in its reply", p.Key)
		return
	}
	r := &request{protocol: p, section: loginSection}
	r.finds = map[string]selectors{"token": d.selectors(keys["token"], path+".token")}
	login, exposure := d.portLogins[p].Login, d.server.exposure
	d.loginValues = map[string]string{"user": login.User, "password": login.Password}
	d.decodeMessage(r, keys, path, nil)
	d.loginValues = nil

	expired := d.selectors(keys["expired"], path+".expired")
	header := "Authorization: {token}"
	if keys["header"] != nil {
		header = d.scalar(keys["header"], path+".header")
	}
	switch parts := tokenHeader.FindStringSubmatch(header); {
	case parts == nil:
		d.At(keys["header"], path+".header", `expected a header with {token}, such as "Authorization: Bearer {token}"`)
	case login.HasCredentials():
		d.token = &token{
			request: r, expired: expired, header: parts[1], before: parts[2], after: parts[3], fetching: make(chan struct{}, 1),
		}
	default:
		d.server.exposure = exposure // The request is never sent.
	}
}

// get returns the header with the token. It logs in unless another call has done so.
func (t *token) get(c *protocol.Call) (line *string, _ error) {
	if line := t.line.Load(); line != nil {
		return line, nil
	}
	ctx := c.Context
	if !c.Deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, c.Deadline)
		defer cancel()
	}
	select {
	case t.fetching <- struct{}{}:
		defer func() { <-t.fetching }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if line := t.line.Load(); line != nil {
		return line, nil
	}
	value, err := t.fetch(ctx)
	if err != nil {
		return nil, err
	}
	line = new(t.header + ": " + t.before + value + t.after)
	t.line.Store(line)
	return line, nil
}

// fetch sends the request for a token.
func (t *token) fetch(ctx context.Context) (string, error) {
	a := t.request.send(&protocol.Call{Context: ctx})
	if a.err != nil {
		return "", a.err
	}
	if a.reply.Failed {
		isBusy := a.reply.Status >= http.StatusInternalServerError || a.reply.Status == http.StatusTooManyRequests
		cause := a.reply.Cause
		cause.WrongLogin = !isBusy
		return "", &protocol.ServerError{Text: "authentication failed with " + a.Text(), Cause: cause}
	}
	value, _ := t.request.finds["token"].find(a.reply)
	if len(value) == 0 || bytes.ContainsFunc(value, unicode.IsControl) {
		return "", errNoToken // The reply may contain the token, so it is not shown.
	}
	return string(value), nil
}

var errNoToken = errors.New("http.login.token finds no token in the reply to the login request")

// check is called with the reply to a request that had the given header. The status 401 says that the token has
// expired, and that the request has not been applied. The next request then logs in again.
func (t *token) check(line *string, r *protocol.Reply) {
	if r.Cause.NeedsLogin || r.Failed && t.expired.match(r) {
		t.line.CompareAndSwap(line, nil)
		r.NoEffect = true
	}
}
