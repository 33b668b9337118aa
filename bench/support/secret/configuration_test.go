package secret

import (
	"strings"
	"testing"
)

func TestConfiguration(t *testing.T) {
	for text, want := range map[string]string{
		"  requirepass hunter2x\n":                    "  requirepass ***\n",
		"files: {a.conf: masterauth hunter2x}":        "files: {a.conf: masterauth ***}",
		`token = "hunter2x"`:                          `token = "***"`,
		`body: '{"password": "hunter2x"}'`:            `body: '{"password": "***"}'`,
		"headers: {Authorization: Bearer hunter2x}":   "headers: {Authorization: Bearer ***}",
		"redis-cli -p 1 -a hunter2x ping":             "redis-cli -p 1 -a *** ping",
		"headers: {Cookie: id=hunter2x}":              "headers: {Cookie: id=***}",
		"s --password hunter2x":                       "s --password ***",
		"s --token {name} --secret $FILE --auth none": "s --token {name} --secret $FILE --auth none",
	} {
		var s Set
		if s.AddConfiguration(text); s.Redact(text) != want {
			t.Errorf("got %q, want %q", s.Redact(text), want)
		}
	}
}

// In each text, *** stands for a secret, and nothing else may be replaced.
func TestFormsOfSecrets(t *testing.T) {
	for _, want := range []string{
		`password = "***" # comment`,
		"a = 1\npassword = *** ; comment\nb = 2",
		"requirepass *** # comment\nmasterauth '***'",
		`db = { user = "name", password = '***' }`,
		`{'password': '***', "user": "name"}`,
		"a <password>***</password>",
		"CREATE USER name IDENTIFIED BY '***'",
		"CREATE ROLE name PASSWORD '***' LOGIN",
		"sentinel auth-pass main ***\nsentinel monitor main",
		"sentinel sentinel-pass ***",
		"redis: SENTINEL SET main auth-pass ***",
		"redis: [CONFIG, SET, requirepass, ***]",
		"redis: AUTH ***",
		"redis: [AUTH, name, ***]",
		"  user default on >*** ~* +@all",
		`redis: [ACL, SETUSER, name, on, ">***"]`,
		"authorization: bearer ***",
		`curl -H "AUTHORIZATION: token ***" localhost`,
		"mysql -p***",
		"mysql -u root -P3306 -p*** -e status",
		"mariadb-admin \\\n  -p'***' ping",
		"command: >\n  mysql -u root\n  -p*** -e status",
		"sshpass -p*** ssh host",
		"redis-cli -a *** ping",
		"s --no-auth --password *** --data-dir x",
		"s --auth --password ***",
		"s --no-auth --data-dir x",
		"s -client-cert-auth -data-dir=x",
		"s --no-auth serve",
		"mysql --port 3306 -p database; mkdir -pvvvv x",
		"s --user name >output.log",
		"# a basic example",
	} {
		for _, secret := range []string{"hunter2x", "-Hunter2/x=", "-hunter"} {
			var s Set
			text := strings.ReplaceAll(want, Mask, secret)
			if s.AddConfiguration(text); s.Redact(text) != want {
				t.Errorf("got %q, want %q", s.Redact(text), want)
			}
		}
	}
}

func TestSeveralSecretsInALine(t *testing.T) {
	const text = "user default on >first1 >second2\ntoken = \"two words\" # comment"
	var s Set
	if s.AddConfiguration(text); s.Redact(text) != "user default on >*** >***\ntoken = \"***\" # comment" {
		t.Errorf("got %q", s.Redact(text))
	}
}

func TestSwitchesInCommands(t *testing.T) {
	const command = "s --no-auth --data-dir x --password hunter2x"
	var s Set
	if s.AddCommand(command); s.Redact(command) != "s --no-auth --data-dir x --password ***" {
		t.Errorf("got %q", s.Redact(command))
	}
}

func TestSecretAfterAnUnknownSwitch(t *testing.T) {
	const command = "s -use-token -password hunter2x"
	var s Set
	if s.AddCommand(command); strings.Contains(s.Redact(command), "hunter2x") {
		t.Errorf("got %q", s.Redact(command))
	}
}
