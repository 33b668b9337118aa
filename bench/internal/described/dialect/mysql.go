package dialect

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/mysqlclient"
)

var (
	mysqlModes = modes{
		"disabled": protocol.TLSDisabled, "preferred": protocol.TLSPreferred, "required": protocol.TLSRequired,
		"verify_ca": protocol.TLSVerifyCA, "verify_identity": protocol.TLSVerifyFull,
	}
	goModes = modes{
		"false": protocol.TLSDisabled, "preferred": protocol.TLSPreferred, "skip-verify": protocol.TLSRequired,
		"true": protocol.TLSVerifyFull,
	}
	mariaDBModes = modes{
		"disable": protocol.TLSDisabled, "trust": protocol.TLSRequired,
		"verify-ca": protocol.TLSVerifyCA, "verify-full": protocol.TLSVerifyFull,
	}

	// nodeModes are the usual values of ssl for mysql2 of Node.js, which takes JSON there.
	nodeModes = modes{`{"rejectunauthorized":true}`: protocol.TLSVerifyFull, `{"rejectunauthorized":false}`: protocol.TLSRequired}
)

// mysqlOptions has the spellings of MySQL's own clients, and of the drivers for Python, Ruby, Node.js and Go.
var mysqlOptions = []option{
	{"user", setUser}, {"password", setPassword},
	{"ssl-ca ssl_ca sslca", setCA}, {"ssl-cert ssl_cert sslcert", setCert}, {"ssl-key ssl_key sslkey", setKey},
	{"ssl-mode ssl_mode sslmode tls", mysqlModes.or(goModes).choose}, {"ssl", nodeModes.raise},
	{"ssl_verify_cert", ifTrue(protocol.TLSVerifyCA).raise},
	{"ssl_verify_identity", checkName("true", "false")}, {"ssl_check_hostname", checkName("true", "false")},
}

const mysqlHarmless = "charset collation use_unicode binary_prefix write_timeout"

// mysqlURL stands for the many drivers that share the scheme mysql://. Some of them ignore connect_timeout and
// read_timeout, so those are no evidence of the application's timeouts.
var mysqlURL = &Dialect{
	Name: "a MySQL URL", Protocol: mysqlclient.Protocol, NeedsFirstHost: true,
	Advice:  Advice{VerifyOption: "ssl-mode=VERIFY_IDENTITY"},
	options: slices.Concat(mysqlOptions, []option{{"sslaccept", checkName("strict", "accept_invalid_certs")}}),
	harmless: mysqlHarmless + " connect_timeout read_timeout pool encoding reconnect timezone connectionLimit " +
		"parseTime loc serverTimezone",
}

var pyMySQL = &Dialect{
	Name: "PyMySQL", Protocol: mysqlclient.Protocol, NeedsFirstHost: true,
	Advice:                Advice{ConnectOption: "connect_timeout", RequestOption: "read_timeout", VerifyOption: "ssl_verify_identity=true"},
	DefaultConnectTimeout: 10 * time.Second, LoginIsRequest: true,
	options: slices.Concat(mysqlOptions, []option{
		{"connect_timeout", connectTimeout(seconds)}, {"read_timeout", requestTimeout(seconds)},
	}),
	harmless: mysqlHarmless, caVerifiesName: true,
}

var prismaMySQL = &Dialect{
	Name: "Prisma", Protocol: mysqlclient.Protocol, NeedsFirstHost: true, Advice: prismaAdvice,
	options: prismaOptions, harmless: prismaHarmless,
}

// Both drivers for Java have these.
var jdbcOptions = []option{
	{"user", setUser}, {"password", setPassword},
	{"connectTimeout", connectTimeout(milliseconds)}, {"socketTimeout", requestTimeout(milliseconds)},
}

const jdbcHarmless = "allowMultiQueries allowPublicKeyRetrieval autoReconnect cachePrepStmts characterEncoding " +
	"connectionAttributes connectionCollation connectionTimeZone prepStmtCacheSize prepStmtCacheSqlLimit " +
	"rewriteBatchedStatements serverTimezone tcpKeepAlive tinyInt1isBit useServerPrepStmts useUnicode"

var connectorJ = &Dialect{
	Name: "MySQL Connector/J", Protocol: mysqlclient.Protocol, NeedsFirstHost: true, LoginIsRequest: true,
	Advice: Advice{ConnectOption: "connectTimeout", RequestOption: "socketTimeout", VerifyOption: "sslMode=VERIFY_IDENTITY"},
	options: slices.Concat(jdbcOptions, []option{ // Each of these overrides the earlier ones.
		{"requireSSL", ifTrue(protocol.TLSRequired).raise}, {"verifyServerCertificate", ifTrue(protocol.TLSVerifyCA).raise},
		{"useSSL", modes{"true": protocol.TLSUnstated, "false": protocol.TLSDisabled}.choose}, {"sslMode", mysqlModes.choose},
	}),
	harmless: jdbcHarmless + " cacheResultSetMetadata cacheServerConfiguration characterSetResults elideSetAutoCommits " +
		"failOverReadOnly maintainTimeStats maxReconnects nullCatalogMeansCurrent useCursorFetch useLegacyDatetimeCode " +
		"useLocalSessionState zeroDateTimeBehavior",
}

var mariaDBConnectorJ = &Dialect{
	Name: "MariaDB Connector/J", Protocol: mysqlclient.Protocol, NeedsFirstHost: true,
	Advice:                Advice{ConnectOption: "connectTimeout", RequestOption: "socketTimeout", VerifyOption: "sslMode=verify-full"},
	DefaultConnectTimeout: 30 * time.Second,
	options: slices.Concat(jdbcOptions, []option{
		{"serverSslCert", setCA},
		{"useSsl useSSL", modes{"true": protocol.TLSVerifyFull, "false": protocol.TLSDisabled}.choose},
		{"sslMode", mariaDBModes.or(mysqlModes).choose},
	}),
	harmless: jdbcHarmless + " permitMysqlScheme timezone useBulkStmts",
}

var goMySQL = &Dialect{
	Name: "go-sql-driver/mysql", Protocol: mysqlclient.Protocol, LoginIsRequest: true,
	Advice: Advice{ConnectOption: "timeout", RequestOption: "readTimeout", VerifyOption: "tls=true"},
	options: []option{
		{"tls", setGoTLS}, {"timeout", connectTimeout(withUnit)}, {"readTimeout", requestTimeout(withUnit)},
	},
	harmless: "allowCleartextPasswords allowNativePasswords charset checkConnLiveness clientFoundRows collation " +
		"columnsWithAlias connectionAttributes interpolateParams loc maxAllowedPacket multiStatements parseTime " +
		"rejectReadOnly time_zone timeTruncate writeTimeout",
}

// setGoTLS refuses any other value, which names a TLS configuration in the application's code.
func setGoTLS(o *protocol.Options, value string) error {
	if goModes.choose(o, value) != nil {
		return errProtective
	}
	return nil
}
