package sqlclient

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Error is an error that a database has reported.
type Error struct {
	SQLState string
	Number   uint16 // only in MySQL's protocol
	Message  string
}

// Error returns the text that selectors see.
func (e *Error) Error() string {
	if e.Number == 0 {
		return fmt.Sprintf("ERROR %s: %s", e.SQLState, e.Message)
	}
	return fmt.Sprintf("ERROR %d (%s): %s", e.Number, e.SQLState, e.Message)
}

// statesWithoutEffect has the errors of PostgreSQL's protocol that are raised before a commit, and abort the statement.
// A whole class is never listed: class 40 also has 40003, with which CockroachDB reports an ambiguous commit.
var statesWithoutEffect = []string{
	"25006", // read_only_sql_transaction, as at a standby
	"40001", // serialization_failure
	"40P01", // deadlock_detected
	"53300", // too_many_connections
	"55P03", // lock_not_available
	"57P03", // cannot_connect_now
}

// numbersWithoutEffect is the same for MySQL's protocol, in which most errors share the SQLSTATE HY000.
// It lacks 3101, which Group Replication can also return for a transaction that the other members commit.
var numbersWithoutEffect = []uint16{
	1020, // ER_CHECKREAD: the row has changed since the snapshot
	1047, // ER_UNKNOWN_COM_ERROR, with which a Galera node says that it is not ready
	1205, // ER_LOCK_WAIT_TIMEOUT
	1213, // ER_LOCK_DEADLOCK, which is also a failed certification in Galera
	1290, // ER_OPTION_PREVENTS_STATEMENT, as with read_only
	1792, // ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION
	1836, // ER_READ_ONLY_MODE
	8002, // TiDB: a conflict of SELECT FOR UPDATE
	8005, // TiDB: a write conflict
	9007, // TiDB: a write conflict in TiKV
}

// HadNoEffect reports whether the error is a standard one after which a statement can safely be repeated.
func (e *Error) HadNoEffect() bool {
	if e.Number == 0 {
		return slices.Contains(statesWithoutEffect, e.SQLState)
	}
	return slices.Contains(numbersWithoutEffect, e.Number)
}

// LacksTable reports whether the statement has named a table that does not exist.
func (e *Error) LacksTable() bool {
	const undefinedTable, noSuchTable = "42P01", 1146
	return e.SQLState == undefinedTable || e.Number == noSuchTable
}

// protocolViolation is the SQLSTATE of almost every error of PgBouncer, so only the message tells them apart.
const protocolViolation = "08P01"

// poolerRejection matches the messages with which PgBouncer refuses a user, a password, a database or a setting.
var poolerRejection = regexp.MustCompile(
	`^(?:\w+ authentication failed|"trust" authentication failed|(?i:no such (?:user|database)|login rejected|auth failed)|` +
		`not allowed|unsupported startup parameter)`)

// ExceedsConnections reports whether the server, the database or the user has no connection left.
func (e *Error) ExceedsConnections() bool {
	const tooManyConnections, tooManyOfUser, userLimitReached = 1040, 1203, 1226
	if e.Number == userLimitReached { // The limits per hour have the same number.
		return strings.Contains(e.Message, "max_user_connections")
	}
	if e.SQLState == protocolViolation {
		return strings.HasPrefix(e.Message, "no more connections allowed")
	}
	return e.Number == tooManyConnections || e.Number == tooManyOfUser || e.SQLState == "53300"
}

// RejectsLogin reports whether an error of [Open] points to a wrong [Login], and not to the state of the server.
func (e *Error) RejectsLogin() bool {
	if e.SQLState == protocolViolation {
		return poolerRejection.MatchString(e.Message)
	}
	// These classes are a data exception, an invalid authorization, an invalid database, and an access rule violation.
	classes := []string{"22", "28", "3D", "42"}
	return slices.Contains(classes, e.SQLState[:min(len(e.SQLState), 2)])
}

// ImpossibleSetting returns the name of the setting that has caused an error of [Open], if no session of this server
// can have it. Otherwise it returns "".
func (e *Error) ImpossibleSetting(settings []Setting) string {
	const unknownVariable, onlyGlobal, readOnly, readOnlyInSession = 1193, 1229, 1238, 1621
	const undefinedObject, cannotChange = "42704", "55P02"
	isImpossible := slices.Contains([]uint16{unknownVariable, onlyGlobal, readOnly, readOnlyInSession}, e.Number) ||
		e.SQLState == undefinedObject || e.SQLState == cannotChange
	if !isImpossible {
		return ""
	}
	longest := "" // One name can be a part of another, or of the message's other words.
	for _, s := range settings {
		if len(s.Name) > len(longest) && strings.Contains(strings.ToLower(e.Message), strings.ToLower(s.Name)) {
			longest = s.Name
		}
	}
	return longest
}

// RequiresTLS reports whether an error of [Open] says that the server accepts no session without TLS.
func (e *Error) RequiresTLS() bool {
	const secureTransportRequired = 3159
	return e.Number == secureTransportRequired || e.SQLState == protocolViolation && e.Message == "SSL required"
}

// MayRequireTLS reports whether an error of [Open] has several causes, of which one is a session without TLS.
func (e *Error) MayRequireTLS() bool {
	const accessDenied, invalidAuthorization = 1045, "28000"
	return e.Number == accessDenied || e.SQLState == invalidAuthorization && strings.Contains(e.Message, "pg_hba.conf")
}

// RejectsCertificate reports whether an error of [Open] says that the client's certificate is missing, or is that of
// another user. Only PostgreSQL says so, and only in its text.
func (e *Error) RejectsCertificate() bool {
	return e.Number == 0 && e.SQLState == "28000" && strings.Contains(e.Message, "certificate")
}
