package mysqlclient

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/sqlclient"
)

// numbersWithoutEffect has the errors that are raised before a commit, and abort the statement.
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

// userLimitReached is the error of an account's limit on open connections, and of its limits per hour.
const userLimitReached = 1226

func serverError(e *mysql.MySQLError) *protocol.ServerError {
	const noSuchTable, databaseDenied, tableDenied, columnDenied, privilegeMissing = 1146, 1044, 1142, 1143, 1227
	isForbidden := slices.Contains([]uint16{databaseDenied, tableDenied, columnDenied, privilegeMissing}, e.Number)
	isOverQuota := e.Number == userLimitReached && !strings.Contains(e.Message, "max_user_connections")
	state := strings.TrimRight(string(e.SQLState[:]), "\x00") // An error before the handshake has none.
	return &protocol.ServerError{
		Text:     fmt.Sprintf("ERROR %d (%s): %s", e.Number, cmp.Or(state, "HY000"), e.Message),
		NoEffect: slices.Contains(numbersWithoutEffect, e.Number),
		Cause:    protocol.Cause{MissingTable: e.Number == noSuchTable, Forbidden: isForbidden, OverQuota: isOverQuota},
	}
}

// statementError converts an error that the server has reported, and returns any other as it is.
func statementError(err error) error {
	if e, ok := errors.AsType[*mysql.MySQLError](err); ok {
		return serverError(e)
	}
	return err
}

// loginError is like [statementError] for a login.
func loginError(err error, login *protocol.Login) error {
	const accessDenied, secureTransportRequired = 1045, 3159
	const tooManyConnections, tooManyOfUser = 1040, 1203
	const unknownVariable, onlyGlobal, readOnly, readOnlyInSession = 1193, 1229, 1238, 1621
	e, ok := errors.AsType[*mysql.MySQLError](err)
	switch {
	case errors.Is(err, mysql.ErrCleartextPassword):
		const text = "the account uses the plugin mysql_clear_password"
		return &protocol.ServerError{Text: text, Cause: protocol.Cause{WrongLogin: true, NeedsVerifiedTLS: true}}
	case errors.Is(err, mysql.ErrUnknownPlugin), errors.Is(err, mysql.ErrOldPassword):
		return &protocol.ServerError{Text: err.Error(), Cause: protocol.Cause{WrongLogin: true, UnknownLoginMethod: true}}
	case !ok:
		return err
	}
	converted := serverError(e)
	cause := &converted.Cause
	cause.WrongLogin = sqlclient.IsWrongLogin(string(e.SQLState[:]))
	cause.MayNeedCertificate = cause.WrongLogin && login.TLS != nil && !login.TLSIsOptional
	switch e.Number {
	case accessDenied:
		cause.MayNeedTLS = true
	case secureTransportRequired:
		cause.NeedsTLS = true
	case tooManyConnections, tooManyOfUser, userLimitReached: // The last two have the state of a wrong login.
		if !cause.OverQuota {
			*cause = protocol.Cause{TooManyConnections: true}
		}
	case unknownVariable, onlyGlobal, readOnly, readOnlyInSession:
		converted.ImpossibleSetting = sqlclient.LongestSettingIn(e.Message, login.Settings)
	}
	return converted
}
