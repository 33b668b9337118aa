package described

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/connstring"
)

// describe returns a description that has only the given connection string.
func describe(t *testing.T, text string) *Description {
	t.Helper()
	endpoints, err := ParseEndpoints(connstring.Entries(text))
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return &Description{access: &Access{connection: *endpoints[0].connection}}
}

func TestTimeoutsOfEachDriver(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		text             string
		connect, request time.Duration
		names            string
	}{
		{"a:1", 0, 0, " "},
		{"postgres://a?connect_timeout=1&options=-c%20statement_timeout%3D1s&tcp_user_timeout=1", 2 * s, 0, "connect_timeout "},
		{"host=a connect_timeout=3", 3 * s, 0, "connect_timeout "},
		{"postgres://a?connect_timeout=1&socket_timeout=4", s, 4 * s, "connect_timeout socket_timeout"},
		{"postgresql+asyncpg://a?command_timeout=1.5", 0, 3 * s / 2, " command_timeout"},
		{"jdbc:postgresql://a/?connectTimeout=1&socketTimeout=4&loginTimeout=9", s, 4 * s, "connectTimeout socketTimeout"},
		{"jdbc:mysql://a/?connectTimeout=1000&socketTimeout=4000", s, 4 * s, "connectTimeout socketTimeout"},
		{"mysql://a?connect_timeout=1&read_timeout=4", 0, 0, " "},
		{"mysql+pymysql://a?read_timeout=4", 0, 4 * s, "connect_timeout read_timeout"},
		{"tcp(a)/?timeout=1s&readTimeout=4s", s, 4 * s, "timeout readTimeout"},
		{"redis://a?db=1", 0, 0, " "},
		{"redis://a?socket_timeout=4", 4 * s, 4 * s, "socket_connect_timeout socket_timeout"},
		{"redis://a?socket_timeout=4&socket_connect_timeout=1", s, 4 * s, "socket_connect_timeout socket_timeout"},
		{"redis://a?dial_timeout=1&read_timeout=-1", s, 0, "dial_timeout read_timeout"},
		{"redis-sentinel://a?timeout=4s", 0, 4 * s, " timeout"},
	} {
		d := describe(t, c.text)
		connect, request := d.TimeoutOptions()
		got := d.access.connection
		if got.ConnectTimeout != c.connect || got.RequestTimeout != c.request || connect+" "+request != c.names {
			t.Errorf("%s: got %v and %v, with the names %q and %q", c.text, got.ConnectTimeout, got.RequestTimeout, connect, request)
		}
	}
}

func TestHostChoiceOfEachDriver(t *testing.T) {
	for text, want := range map[string]HostChoice{
		"a:1,b:1":                               {},
		"redis://a,b":                           {},
		"postgres://a,b":                        {TakesFirst: true, PrimaryOption: "target_session_attrs=read-write"},
		"host=a,b target_session_attrs=primary": {},
		"jdbc:postgresql://a,b/?targetServerType=any":     {TakesFirst: true, PrimaryOption: "targetServerType=primary"},
		"jdbc:postgresql://a,b/?targetServerType=primary": {},
		"postgresql+pg8000://a,b":                         {TakesFirst: true},
		"jdbc:mysql://a,b/":                               {TakesFirst: true, NeedsFirst: true},
		"mysql://a,b":                                     {TakesFirst: true, NeedsFirst: true},
	} {
		if got := describe(t, text).HostChoice(); got != want {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}

func TestRefusalsNameTheFix(t *testing.T) {
	for text, wanted := range map[string][]string{
		"jdbc:postgresql://a/?target_session_attrs=read-write&connect_timeout=2&sockettimeout=1&socketTimeout=x": {
			"target_session_attrs: write targetServerType=primary", "connect_timeout: write connectTimeout",
			"sockettimeout: write socketTimeout", "socketTimeout: must be a number of seconds",
		},
		"postgres://a?targetServerType=primary&socketTimeout=1":      {"write target_session_attrs=read-write", "socketTimeout: remove"},
		"postgres://a?target_session_attrs=primary&socket_timeout=1": {"socket_timeout: remove"},
		"postgresql+psycopg2://a?socket_timeout=1":                   {"socket_timeout: remove"},
		"redis-sentinel://a?socket_timeout=1":                        {"write timeout"},
		"redis://a?timeout=5":                                        {"with its unit"},
		"jdbc:mysql://a/?ssl-mode=REQUIRED":                          {"write sslMode"},
		"tcp(a)/?tls=custom&strict=true":                             {"tls: may protect", "strict: remove"},
		"host=a hostaddr=b service=c":                                {"hostaddr: give each host", "service: consbench reads no files"},
		"host=a,b,c port=1,2":                                        {"one for each host"},
		"dbname=app user=me":                                         {"no Unix socket, service file or default host"},
		"host=a, port=1 user=me":                                     {"default host"},
		"host=/tmp user=me":                                          {"no Unix socket"},
		"me@tcp()/app":                                               {"default host"},
		"me@tcp(:1)/app":                                             {"default host"},
		"me@unix(/tmp/s)/app":                                        {"no Unix socket"},
		"me@tcp(a)/app,me@tcp(b)/app":                                {"is not one DSN"},
		"host=a password='hunter2":                                   {"single quotes"},

		`Host=a,b:2;Port=1;Username=me;Password="x;Database=hunter2";SSL Mode=VerifyFull`: {"'postgresql://a:1,b:2?sslmode=verify-full'"},
		"Server=a;Database=app;Uid=me;Pwd=hunter2;SslMode=Required":                       {"'mysql://a/app?ssl-mode=REQUIRED'"},
		"a,password=x,hunter2,ssl=true,defaultDatabase=2":                                 {"'rediss://a:6380/2'"},
		"jdbc:mysql:replication://me:hunter2@a,b/app?password=hunter2":                    {"'jdbc:mysql://a,b/app'"},
		"jdbc:p6spy:mysql://a/app?password=x@hunter2":                                     {"%40"},
	} {
		_, err := ParseEndpoints(connstring.Entries(text))
		for _, want := range wanted {
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
				t.Errorf("%s: got the error %v, want %q", text, err, want)
			}
		}
	}
}

func TestKeywordsIgnoreTheEnvironment(t *testing.T) {
	for _, name := range []string{"PGHOST", "PGPORT", "PGUSER", "PGPASSWORD", "PGSERVICE", "PGSSLROOTCERT", "PGOPTIONS", "PGTZ"} {
		t.Setenv(name, "other")
	}
	c := describe(t, "host=a dbname=app").access.connection
	if c.User+c.Password+c.CA != "" || c.Settings != nil || len(c.parameters) != 1 {
		t.Errorf("got %+v", c)
	}
}
