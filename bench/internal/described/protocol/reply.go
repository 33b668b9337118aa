package protocol

import (
	"errors"
	"fmt"
)

// MaxReply is the most bytes of a reply. It has room for several of the largest values.
const MaxReply = 16 << 20

var (
	// ErrLongReply is the error of a reply that exceeds [MaxReply], or announces that it will.
	ErrLongReply = fmt.Errorf("the reply exceeds %d MiB", MaxReply>>20)

	// ErrNotSent is wrapped by the error of a request that cannot have reached the server.
	ErrNotSent = errors.New("cannot connect")

	// ErrNoTLS is the error of a login with TLS if the server says that it has none.
	ErrNoTLS = errors.New("the server does not offer TLS")
)

// NotSent returns the error of a request that err has prevented.
func NotSent(err error) error {
	if errors.Is(err, ErrNotSent) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrNotSent, err)
}

// Reply is what a server has answered. Unless a selector of the description decides otherwise, a request has succeeded
// if its reply has not Failed, and has an unknown outcome if it has.
type Reply struct {
	Body    []byte // the text that selectors see, or the value of a read, without the white space around it
	Summary string // what messages show instead of an empty Body, such as (nil)
	Status  int    // of HTTP; 0 for the other protocols

	Failed   bool // it is an error, or says that a write was not applied
	Empty    bool // it has no value, so a read has found none
	NoEffect bool // it has Failed, and the protocol guarantees that the request had no effect

	Cause Cause // of a reply that has Failed
}

// Cause says what an error of a server points to. It selects the advice for the user. Several fields may be set, or none.
type Cause struct {
	WrongLogin         bool // the user, the password, the database or a setting is wrong
	NeedsLogin         bool // the request had no valid login
	NeedsTLS           bool
	NeedsVerifiedTLS   bool // the server wants the password itself, which only a server with a verified name gets
	UnknownLoginMethod bool // the client lacks the method of authentication that the account has
	WrongCertificate   bool // the client's certificate is missing, or is that of another user
	Forbidden          bool // the user lacks a permission

	// These are set if the server has the same error for other causes too.
	MayNeedLogin, MayNeedTLS, MayNeedCertificate bool

	TooManyConnections bool
	OverQuota          bool // the account has used up its connections or requests for this hour
	MissingTable       bool
	OtherShard         bool // another shard serves the key
}

// ServerError is an error that a server has reported, for example in reply to a login.
type ServerError struct {
	Text     string
	NoEffect bool // see [Reply.NoEffect]
	Cause    Cause

	// ImpossibleSetting is the name of a [Setting] that no session of this server can have, or "".
	ImpossibleSetting string
}

func (e *ServerError) Error() string { return e.Text }

// CauseOf returns the cause of the [*ServerError] in err. It is zero if there is none.
func CauseOf(err error) Cause {
	if e, ok := errors.AsType[*ServerError](err); ok {
		return e.Cause
	}
	return Cause{}
}
