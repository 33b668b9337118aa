package described

import (
	"slices"
	"strings"
)

// isBuiltin reports whether the description is part of the program. The user has then seen neither its lines nor its keys.
func (d *Description) isBuiltin() bool {
	return d != nil && d.access != nil && slices.Contains(BuiltinNames(), d.Path)
}

// builtinPrivileges says what the user of each built-in description must be allowed to do.
var builtinPrivileges = map[string]string{
	"postgres": "create a table in the database of the address, and call pg_logical_emit_message",
	"mysql":    "create, use and drop a table in the database of the address",
	"redis":    "run HSET, HGET, HDEL, EVAL and UNLINK on consbench:*, INFO, and with several addresses ROLE",
	"etcd":     "read and write the prefix consbench/; with several addresses, versions 3.6.0 to 3.6.11 also need the role root",
}

// builtinObstacles has the advice for a reply which shows that a server lacks what its built-in description needs.
var builtinObstacles = map[string]struct{ reply, advice string }{
	"redis": {"ERR unknown command", "give the address of a node with data, on which that command is neither renamed nor disabled"},
	"etcd": {"HTTP 404", "give the port for clients, and turn on its HTTP gateway; " +
		"with --config-file, etcd 3.4 needs the line enable-grpc-gateway: true"},
}

// adviseForBuiltin replaces the advice in f.What, which is about correcting a description, with advice about the login and
// the addresses.
func (f *Failure) adviseForBuiltin() {
	a := f.answer
	observed, _, hasAdvice := strings.Cut(f.What, ";")
	if !hasAdvice {
		return
	}
	f.Rejected = a.err == nil && a.reply.Failed
	advice := "check that each address leads to a healthy node of one cluster, and that one of them leads"
	obstacle, hasObstacle := builtinObstacles[f.server.Description.Path]
	switch {
	case a.isMoved():
		advice = "use a cluster with a single shard, because consbench measures one replicated group"
	case a.isRefusal():
		advice = primaryAdvice
	case hasObstacle && strings.HasPrefix(a.rawText(), obstacle.reply):
		advice = obstacle.advice
	case f.Rejected:
		advice = "remove the cause that the reply names"
	}
	f.What = observed + "; " + advice
}

// primaryAdvice is for a running server that refuses the requests of the clients.
const primaryAdvice = "give the address of the primary, one that always leads to it, or the addresses of all nodes"

// port returns what a message calls the port of the failed request. The user of a running server has given its address.
func (f *Failure) port() string {
	if f.server.visit != nil {
		return f.answer.request.pool.address
	}
	return "{" + f.answer.request.port + "}"
}
