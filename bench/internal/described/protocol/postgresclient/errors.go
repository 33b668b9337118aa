package postgresclient

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/sqlclient"
)

// statesWithoutEffect has the errors that are raised before a commit, and abort the statement.
// A whole class is never listed: class 40 also has 40003, with which CockroachDB reports an ambiguous commit.
var statesWithoutEffect = []string{
	"25006", // read_only_sql_transaction, as at a standby
	"40001", // serialization_failure
	"40P01", // deadlock_detected
	"53300", // too_many_connections
	"55P03", // lock_not_available
	"57P03", // cannot_connect_now
}

func serverError(state, message string) *protocol.ServerError {
	const undefinedTable, insufficientPrivilege = "42P01", "42501"
	return &protocol.ServerError{
		Text:     fmt.Sprintf("ERROR %s: %s", state, message),
		NoEffect: slices.Contains(statesWithoutEffect, state),
		Cause:    protocol.Cause{MissingTable: state == undefinedTable, Forbidden: state == insufficientPrivilege},
	}
}

// statementError converts an error that the server has reported, and returns any other as it is.
func statementError(err error) error {
	if e, ok := errors.AsType[*pgconn.PgError](err); ok {
		return serverError(e.Code, e.Message)
	}
	if _, ok := errors.AsType[*pgproto3.ExceededMaxBodyLenErr](err); ok {
		return protocol.ErrLongReply
	}
	return err
}

// protocolViolation is the SQLSTATE of almost every error of PgBouncer, so only the message tells them apart.
const protocolViolation = "08P01"

// poolerRejection matches the messages with which PgBouncer refuses a user, a password, a database or a setting.
var poolerRejection = regexp.MustCompile(
	`^(?:\w+ authentication failed|"trust" authentication failed|(?i:no such (?:user|database)|login rejected|auth failed)|` +
		`not allowed|unsupported startup parameter)`)

// loginError is like [statementError] for a login.
func loginError(err error, login *protocol.Login) error {
	const invalidAuthorization, tooManyConnections, undefinedObject, cannotChange = "28000", "53300", "42704", "55P02"
	e, ok := errors.AsType[*pgconn.PgError](err)
	if !ok && login.NeedsChannelBinding && strings.Contains(err.Error(), "channel") { // pgx does not export these errors.
		return &protocol.ServerError{Text: err.Error(), Cause: protocol.Cause{WrongLogin: true}}
	}
	if !ok && strings.Contains(err.Error(), "server requested password authentication") {
		const text = "the method of authentication is password, ldap, pam or radius"
		return &protocol.ServerError{Text: text, Cause: protocol.Cause{WrongLogin: true, NeedsVerifiedTLS: true}}
	}
	if !ok {
		return statementError(err)
	}
	converted := serverError(e.Code, e.Message)
	cause := &converted.Cause
	cause.WrongLogin = sqlclient.IsWrongLogin(e.Code)
	switch e.Code {
	case protocolViolation:
		cause.WrongLogin = poolerRejection.MatchString(e.Message)
		cause.TooManyConnections = strings.HasPrefix(e.Message, "no more connections allowed")
		cause.NeedsTLS = e.Message == "SSL required"
	case invalidAuthorization:
		cause.MayNeedTLS = strings.Contains(e.Message, "pg_hba.conf")
		cause.WrongCertificate = strings.Contains(e.Message, "certificate")
	case tooManyConnections:
		cause.TooManyConnections = true
	case undefinedObject, cannotChange:
		converted.ImpossibleSetting = sqlclient.LongestSettingIn(e.Message, login.Settings)
	}
	return converted
}
