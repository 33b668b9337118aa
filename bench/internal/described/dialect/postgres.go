package dialect

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/postgresclient"
)

// postgresOptions are spelled alike by libpq, pgjdbc and most other drivers.
var postgresOptions = []option{
	{"user", setUser}, {"password", setPassword}, {"options", setVariable("options")},
	{"sslmode", setSSLMode}, {"sslrootcert", setRootCertificate}, {"sslcert", setCert}, {"sslkey", setKey},
}

// libpq also stands for the drivers that are built on it or follow it, such as psycopg, Ruby's pg and pgx. It has no
// option that limits a request: a frozen server does not enforce statement_timeout, and its kernel answers keepalives.
var libpq = &Dialect{
	Name: "libpq", Protocol: postgresclient.Protocol,
	Advice: Advice{
		ConnectOption: "connect_timeout", PrimaryOption: "target_session_attrs=read-write", VerifyOption: "sslmode=verify-full",
	},
	options: slices.Concat(postgresOptions, []option{
		{"ssl", setLibpqSwitch},
		{"dbname database", setDatabase}, {"search_path", setVariable("search_path")},
		{"connect_timeout", connectTimeout(libpqSeconds)},
		{"target_session_attrs", setTarget("read-write", "primary")}, {"load_balance_hosts", only("disable")},
		{"channel_binding", setChannelBinding}, {"gssencmode", unprotected("disable")},
	}),
	harmless: "application_name fallback_application_name client_encoding sslcompression " +
		"keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout " +
		"TimeZone timezone pool_max_conns pool_min_conns pool_max_conn_lifetime pool_max_conn_idle_time " + // pgx
		"default_query_exec_mode statement_cache_capacity " +
		"pool encoding " + // Rails
		"supa", // Supabase marks its strings with this.
}

var pgjdbc = &Dialect{
	Name: "pgjdbc", Protocol: postgresclient.Protocol,
	Advice: Advice{
		ConnectOption: "connectTimeout", RequestOption: "socketTimeout",
		PrimaryOption: "targetServerType=primary", VerifyOption: "sslmode=verify-full",
	},
	DefaultConnectTimeout: 10 * time.Second, LoginIsRequest: true,
	options: slices.Concat([]option{{"ssl", setJDBCSwitch}}, postgresOptions, []option{ // sslmode overrides ssl.
		{"currentSchema", setVariable("search_path")},
		{"connectTimeout", connectTimeout(seconds)}, {"socketTimeout", requestTimeout(seconds)},
		{"targetServerType", setTarget("primary", "master")}, {"loadBalanceHosts", only("false")},
		{"channelBinding", setChannelBinding}, {"gssEncMode", unprotected("disable", "allow")},
	}),
	// loginTimeout ends the attempts at all hosts together, so it does not get the driver past a silent one.
	harmless: "ApplicationName assumeMinServerVersion autosave binaryTransfer cancelSignalTimeout defaultRowFetchSize " +
		"hostRecheckSeconds loggerLevel loginTimeout logServerErrorDetail logUnclosedConnections preferQueryMode " +
		"preparedStatementCacheQueries preparedStatementCacheSizeMiB prepareThreshold reWriteBatchedInserts " +
		"stringtype tcpKeepAlive tcpNoDelay",
}

var prismaPostgres = &Dialect{
	Name: "Prisma", Protocol: postgresclient.Protocol, Advice: prismaAdvice,
	options: slices.Concat(prismaOptions, []option{
		{"sslmode", setSSLMode}, {"schema", setPrismaSchema}, {"options", setVariable("options")},
		{"channel_binding", setChannelBinding},
	}),
	harmless: prismaHarmless + " application_name pgbouncer supa",
}

// Prisma has these for both of its databases. Its sslcert is the server's CA, and not the client's certificate.
var (
	prismaAdvice  = Advice{ConnectOption: "connect_timeout", RequestOption: "socket_timeout", VerifyOption: "sslaccept=strict"}
	prismaOptions = []option{
		{"sslcert", setCA}, {"sslaccept", checkName("strict", "accept_invalid_certs")},
		{"connect_timeout", connectTimeout(seconds)}, {"socket_timeout", requestTimeout(seconds)},
	}
)

const prismaHarmless = "connection_limit pool_timeout statement_cache_size max_connection_lifetime max_idle_connection_lifetime"

var asyncpg = &Dialect{
	Name: "asyncpg", Protocol: postgresclient.Protocol,
	Advice: Advice{
		RequestOption: "command_timeout", PrimaryOption: "target_session_attrs=read-write", VerifyOption: "ssl=verify-full",
	},
	DefaultConnectTimeout: time.Minute,
	options: slices.Concat([]option{{"ssl", setSSLMode}}, postgresOptions, []option{
		{"command_timeout", requestTimeout(seconds)}, {"target_session_attrs", setTarget("read-write", "primary")},
	}),
	harmless: "prepared_statement_cache_size async_fallback",
}

var otherPostgres = &Dialect{
	Name: "a PostgreSQL driver that it does not know", Protocol: postgresclient.Protocol,
	Advice:  Advice{VerifyOption: "sslmode=verify-full"},
	options: postgresOptions, harmless: "application_name",
}

func setSSLMode(o *protocol.Options, value string) error {
	o.PrefersPlainText = strings.EqualFold(value, "allow")
	return modes{
		"disable": protocol.TLSDisabled, "allow": protocol.TLSPreferred, "prefer": protocol.TLSPreferred,
		"require": protocol.TLSRequired, "verify-ca": protocol.TLSVerifyCA, "verify-full": protocol.TLSVerifyFull,
	}.choose(o, value)
}

// setLibpqSwitch never weakens sslmode. libpq knows only ssl=true, and node-postgres also the opposite.
func setLibpqSwitch(o *protocol.Options, value string) error {
	if strings.EqualFold(value, "false") && o.TLSMode == protocol.TLSPreferred {
		o.TLSMode = protocol.TLSDisabled
	}
	return ifTrue(protocol.TLSRequired).raise(o, value)
}

// setJDBCSwitch takes ssl without a value for true.
func setJDBCSwitch(o *protocol.Options, value string) error {
	return ifTrue(protocol.TLSVerifyFull).raise(o, cmp.Or(value, "true"))
}

func setRootCertificate(o *protocol.Options, path string) error {
	if path == "system" {
		o.TLSMode = protocol.TLSVerifyFull
		return nil
	}
	return setCA(o, path)
}

// setTarget returns the setter of the option that chooses among several hosts. It accepts any, and the given names of
// the primary.
func setTarget(primary ...string) setter {
	return func(o *protocol.Options, value string) error {
		o.SeeksPrimary = !strings.EqualFold(value, "any")
		return only(append(primary, "any")...)(o, value)
	}
}

func setChannelBinding(o *protocol.Options, value string) error {
	o.NeedsChannelBinding = strings.EqualFold(value, "require")
	return only("disable", "prefer", "require")(o, value)
}

// libpqSeconds takes 1 for 2, as libpq does up to version 16.
func libpqSeconds(value string) (time.Duration, error) {
	timeout, err := seconds(value)
	if timeout > 0 {
		timeout = max(timeout, 2*time.Second)
	}
	return timeout, err
}

// setPrismaSchema leaves the default schema to the server, because poolers refuse a search_path in the login.
func setPrismaSchema(o *protocol.Options, name string) error {
	if name == "public" {
		return nil
	}
	return setVariable("search_path")(o, `"`+strings.ReplaceAll(name, `"`, `""`)+`"`)
}
