// Package protocol is the contract between the descriptions of servers and a client protocol, such as HTTP. Each protocol
// is a package below this one. CONTRIBUTING.md lists the steps that add one.
//
// A protocol compiles the requests of a description, logs in, exchanges one request for one reply, and classifies that
// reply. Package described does the rest: it dials, keeps the connections, applies the time limits and the selectors,
// and words the advice. A protocol must never repeat a request or contact another address, because a repeated write can
// look like a violation of linearizability.
package protocol

import (
	"context"
	"crypto/tls"
	"time"
)

// Protocol describes a client protocol. The fields after Connect are optional.
type Protocol struct {
	Key   string // the key of a request in a description, such as redis
	Title string // its name in the sentence "the server does not speak ..."

	// Schema has a JSON schema for Key, and for each further key that its requests may have.
	Schema map[string]string

	// Compile reads a request of a description. It reports mistakes with [Value.Reject], and its result is then not used.
	Compile func(Source) Message

	// Connect begins a session on a new socket, and logs in. If the server refuses, it returns a [*ServerError].
	// The caller closes the socket after an error.
	Connect func(context.Context, *Socket, *Login) (Session, error)

	// DefaultPort is the port of a URL in --endpoints that has none. Package dialect has the schemes and the options.
	DefaultPort string

	// BareLoginIsPassword is set if the usual drivers take a login without a colon for a password, and not for a user.
	BareLoginIsPassword bool

	// RetriesLogin is set if a server may accept with TLS a login that it rejects without, or the reverse, and the usual
	// drivers then try both if TLS is optional.
	RetriesLogin bool

	// Greeting is a harmless request that needs no login, and a reply to it begins with one of the bytes in FirstBytes.
	// They show that a port has no TLS if its server does not react to a handshake.
	Greeting, FirstBytes string

	// HasLogin is set if Connect or Compile uses the user and the password. Unless the protocol is SQL, a description
	// gives them in a section that is named after Key.
	HasLogin bool

	// HasDatabases is set if Connect uses [Login.Database].
	HasDatabases bool

	// HasTokens is set if the session sends [Call.Token]. The section of its login then has the key login.
	HasTokens bool

	// BlocksHosts is set if a server may block a host that often abandons a handshake.
	BlocksHosts bool

	// NamesShards is set if a reply can have [Cause.OtherShard].
	NamesShards bool

	// IsSQL is set if the requests are statements. The section sql then configures the sessions, Connect negotiates
	// TLS itself, and the clients open their sessions before the load. Any other socket is already encrypted.
	IsSQL bool

	// ListSessions, which SQL requires, returns a query for the IDs of the other sessions that execute a statement with the
	// given letters and digits in it. It must need no privilege for the sessions of its own user.
	ListSessions func(word string) Message
}

// Message is a compiled request. All connections to a node share it, so it must not change.
type Message interface {
	// Describe returns what the request sends, for an error message.
	Describe(Operands) string
}

// Session is a connection that has logged in. It carries one request at a time.
type Session interface {
	// Exchange sends a message of its own protocol once, and stores the reply in the call. An error that the server
	// reports is a reply too. After any other error, the outcome is unknown unless the error wraps [ErrNotSent], and the
	// session is closed. reusable says whether the session can carry a further request.
	//
	// The socket applies the time limit of the call. Exchange should not allocate, which would add to each latency.
	Exchange(*Call, Message) (reusable bool, err error)

	// Close ends the session in good order, and closes its socket.
	Close() error
}

// Preparer is a [Session] that can prepare a message before the load, without an effect on the data.
type Preparer interface {
	Prepare(Message) (reusable bool)
}

// Login holds the properties of a session.
type Login struct {
	User, Password string
	Database       string // by default the server's choice
	Settings       []Setting
	TLS            *tls.Config // nil for plain text

	TLSIsOptional       bool // the session may use plain text if the server has no TLS; only for SQL
	PrefersPlainText    bool // if TLS is optional, the first attempt is without it; only for PostgreSQL
	NeedsChannelBinding bool // the login must be tied to the TLS connection; only for PostgreSQL

	Insecure bool // the user allows a password in clear text, whatever the server is
	IsLocal  bool // the server is on this machine

	// MayBePooled says that a pooler may give each request another session of the server, and share those sessions
	// with other clients.
	MayBePooled bool
}

// HasCredentials reports whether the login has a user or a password.
func (l *Login) HasCredentials() bool { return l.User != "" || l.Password != "" }

// VerifiesName reports whether the session has TLS, and checks the authority and the name in the server's certificate.
// The authority alone is not enough for a password, because it may have signed the certificates of strangers.
func (l *Login) VerifiesName() bool { return l.TLS != nil && !l.TLS.InsecureSkipVerify }

// Setting is the value of a session variable.
type Setting struct{ Name, Value string }

// Call is one use of a message.
type Call struct {
	Context  context.Context
	Deadline time.Time // zero if only Context limits the call
	Operands Operands
	Token    *string // the header with the token, as NAME: VALUE; nil if there is none

	Reply  Reply
	Buffer []byte // memory for the body of the reply, which the next call reuses
}

// Ended returns why the call may not go on, or nil.
func (c *Call) Ended() error {
	if err := c.Context.Err(); err != nil {
		return err
	}
	if !c.Deadline.IsZero() && time.Until(c.Deadline) <= 0 {
		return context.DeadlineExceeded
	}
	return nil
}
