package described

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"sync/atomic"

	"go.yaml.in/yaml/v4"
)

// loginSection is the section of the request that exchanges a user and a password for a token.
const loginSection = "login"

var (
	tokenKeys = []string{"http", "body", "headers", "port", "token", "header"}

	// tokenHeader matches the key header. Its groups are the header's name, and the texts around the token.
	tokenHeader = regexp.MustCompile(`^([\w-]+): *([ -~]*)\{token\}([ -~]*)$`)
)

// token is the login of the HTTP requests to one node, if the server wants a token instead of the password. All
// connections share it, because checking a password is slow by design. It is safe for concurrent use.
type token struct {
	request               *request
	header, before, after string // the name of the header, and the texts around the token in its value

	line     atomic.Pointer[string] // the whole header; nil until the first login, and after the token has expired
	fetching chan struct{}          // has an item during a login
}

// decodeTokenLogin reads the key http.login. n is nil if it is missing. Without a user, requests need no token.
func (d *decoder) decodeTokenLogin(n *yaml.Node) {
	if n == nil {
		return
	}
	const path = "http.login"
	d.server.offersLogin = true
	keys := d.fields(n, path, tokenKeys)
	if keys[byHTTP] == nil || keys["token"] == nil {
		d.At(n, path, "needs the keys http and token, which are the request and the selector of the token in its reply")
		return
	}
	r := &request{protocol: byHTTP, section: loginSection}
	r.finds = map[string]selectors{"token": d.selectors(keys["token"], path+".token")}
	login, unencrypted := d.portLogins[byHTTP].Login, d.server.unencrypted
	d.loginValues = map[string]string{"user": login.User, "password": login.Password}
	d.decodeMessage(r, keys, path, nil)
	d.loginValues = nil

	header := "Authorization: {token}"
	if keys["header"] != nil {
		header = d.scalar(keys["header"], path+".header")
	}
	switch parts := tokenHeader.FindStringSubmatch(header); {
	case parts == nil:
		d.At(keys["header"], path+".header", `expected a header with {token}, such as "Authorization: Bearer {token}"`)
	case hasCredentials(login):
		d.token = &token{request: r, header: parts[1], before: parts[2], after: parts[3], fetching: make(chan struct{}, 1)}
	default:
		d.server.unencrypted = unencrypted // The request is never sent.
	}
}

// get returns the header with the token. It logs in unless another call has done so.
func (t *token) get(c *call) (line *string, _ error) {
	if line := t.line.Load(); line != nil {
		return line, nil
	}
	ctx := c.ctx
	if !c.deadline.IsZero() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, c.deadline)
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
	line = new(t.header + ": " + t.before + value + t.after + endOfLine)
	t.line.Store(line)
	return line, nil
}

// fetch sends the request for a token.
func (t *token) fetch(ctx context.Context) (string, error) {
	a := t.request.send(&call{ctx: ctx})
	if a.err != nil {
		return "", a.err
	}
	if a.reply.failed {
		isBusy := a.reply.status >= http.StatusInternalServerError || a.reply.status == http.StatusTooManyRequests
		return "", &loginError{reply: a.Text(), status: a.reply.status, isRejection: !isBusy}
	}
	value, _ := t.request.finds["token"].find(a.reply)
	if len(value) == 0 || controlCharacter.Match(value) {
		return "", errNoToken // The reply may contain the token, so it is not shown.
	}
	return string(value), nil
}

var errNoToken = errors.New("http.login.token finds no token in the reply to the login")

// check is called with the reply to a request that had the given header. The status 401 says that the token has
// expired, and that the request has not been applied. The next request then logs in again.
func (t *token) check(line *string, r *reply) {
	if r.status == http.StatusUnauthorized {
		t.line.CompareAndSwap(line, nil)
		r.noEffect = true
	}
}

// loginError is the reply with which a Redis or an HTTP server has answered a login.
type loginError struct {
	reply       string
	status      int  // only of HTTP
	isRejection bool // it points to a wrong login, and not to the state of the server
}

func (e *loginError) Error() string { return fmt.Sprintf("the login failed with %s", e.reply) }
