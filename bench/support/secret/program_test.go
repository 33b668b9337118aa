package secret

import "testing"

func TestProgram(t *testing.T) {
	t.Setenv("SERVICE_TOKEN", "from-the-environment")
	for command, want := range map[string]string{
		"API_TOKEN=abcd DSN=postgres://u:hunter2@h/db ./node": "API_TOKEN=*** DSN=postgres://***@h/db ./node",
		"./node --password 'two words' -v":                    "./node --password '***' -v",
		"MYSQL_PWD=hunter2 ./node u:hunter3@tcp(h)/db":        "MYSQL_PWD=*** ./node u:***@tcp(h)/db",
		"./node --key from-the-environment":                   "./node --key ***",
		`sh -c 'cd /old; TOKEN='\''hunter2'\'' ./node'`:       `sh -c 'cd /old; TOKEN='\''***'\'' ./node'`,
		"./node 'http://h/?token=abc&a=b'":                    "./node 'http://h/?token=***&a=b'",
	} {
		if got := Program(command); got != want || Program(got) != got {
			t.Errorf("%s: got %s and then %s, want %s", command, got, Program(got), want)
		}
	}
	for _, command := range []string{
		"RUST_LOG=info ./node --no-auth --port 7000",
		`TOKEN=$TOKEN2 DSN="postgres://u:$PASSWORD@h/db?password=${P}" ./node --secret "$(cat file)"`,
		"echo '*** building ***'; make",
	} {
		if got := Program(command); got != command || IsMasked(command) {
			t.Errorf("%s: got %s, and it counts as masked: %t", command, got, IsMasked(command))
		}
	}
	for _, command := range []string{"TOKEN=*** ./node", "./node redis://***@h", "./node --password '***'"} {
		if !IsMasked(command) {
			t.Errorf("%s does not count as masked", command)
		}
	}
}
