package dialect

import (
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/described/protocol/redisclient"
)

// redisDialects share the scheme redis://, so only an option shows which driver a string is for.
var redisDialects = []*Dialect{redisURL, redisPy, goRedis, lettuce}

// redisVerify is true of all schemes with TLS, also those of Valkey and of Sentinels.
const redisVerify = "a scheme with TLS, such as rediss://"

var redisOptions = []option{{"username", setUser}, {"password", setPassword}, {"db", setDatabase}}

var redisURL = &Dialect{
	Name: "a Redis URL", Protocol: redisclient.Protocol, Advice: Advice{VerifyOption: redisVerify},
	options: redisOptions, harmless: "client_name protocol family",
}

var redisPy = &Dialect{
	Name: "redis-py", Protocol: redisclient.Protocol, LoginIsRequest: true,
	Advice: Advice{ConnectOption: "socket_connect_timeout", RequestOption: "socket_timeout", VerifyOption: redisVerify},
	options: slices.Concat(redisOptions, []option{
		{"ssl_ca_certs", setCA}, {"ssl_certfile", setCert}, {"ssl_keyfile", setKey},
		{"ssl_cert_reqs", modes{
			"none": protocol.TLSRequired, "cert_none": protocol.TLSRequired,
			"required": protocol.TLSVerifyFull, "cert_required": protocol.TLSVerifyFull,
		}.choose},
		{"ssl_check_hostname", modes{"true": protocol.TLSVerifyFull, "false": protocol.TLSVerifyCA}.lower},
		{"socket_timeout", setRedisPyTimeouts}, {"socket_connect_timeout", connectTimeout(seconds)},
	}),
	harmless: "client_name protocol decode_responses encoding health_check_interval max_connections retry_on_timeout socket_keepalive",
}

var goRedis = &Dialect{
	Name: "go-redis", Protocol: redisclient.Protocol, LoginIsRequest: true,
	Advice: Advice{ConnectOption: "dial_timeout", RequestOption: "read_timeout", VerifyOption: redisVerify},
	options: []option{
		{"db", setDatabase}, {"skip_verify", ifTrue(protocol.TLSRequired).lower},
		{"dial_timeout", connectTimeout(goRedisTime)}, {"read_timeout", requestTimeout(goRedisTime)},
	},
	harmless: "client_name protocol conn_max_idle_time conn_max_lifetime max_active_conns max_idle_conns max_retries " +
		"max_retry_backoff min_idle_conns min_retry_backoff pool_fifo pool_size pool_timeout write_timeout",
}

// lettuce's timeout needs a unit here. Lettuce takes a bare number for milliseconds, and a pool of redis-py for seconds.
var lettuce = &Dialect{
	Name: "Lettuce", Protocol: redisclient.Protocol,
	Advice: Advice{RequestOption: "timeout", VerifyOption: redisVerify},
	options: []option{
		{"database db", setDatabase}, {"sentinelMasterId", setPrimaryName}, {"timeout", requestTimeout(withUnit)},
		{"verifyPeer", modes{"full": protocol.TLSVerifyFull, "ca": protocol.TLSVerifyCA, "none": protocol.TLSRequired}.lower},
	},
	harmless: "clientName libraryName libraryVersion",
}

func setPrimaryName(o *protocol.Options, name string) error { o.PrimaryName = name; return nil }

// setRedisPyTimeouts also sets the connect timeout, which socket_connect_timeout may then replace.
func setRedisPyTimeouts(o *protocol.Options, value string) (err error) {
	o.RequestTimeout, err = seconds(value)
	o.ConnectTimeout = o.RequestTimeout
	return err
}

// goRedisTime takes a bare number for seconds. One that is not positive turns the timeout off.
func goRedisTime(value string) (time.Duration, error) {
	if count, err := strconv.Atoi(value); err == nil {
		return seconds(strconv.Itoa(max(count, 0)))
	}
	return withUnit(value)
}
