package child

import (
	"strings"
	"testing"
)

func TestShellScript(t *testing.T) {
	for _, marked := range []string{ // ^ marks where exec belongs.
		`^./node`, `^./node a=b 2>&1`, `A=1 B='x y' C= ^./node`, `cd "a b" && A=1 ^./node -v`, `cd a&&^./node`,
		`^sh -c 'cd '\''a'\'' && b'`, `^./node "a \" && b"`,
		`cd a && cd b && ^./node`, `(make) && ^./node --name $(hostname) # first`, "^./node \\\n -v", `^./Köln {id}`,
		`./node &`, `cd a && ./node &`, `! ./node`, `cd a && ! ./node`, `./node || true`, `A=1`, `./node 'a`, ``,
		`exec ./node`, `cd a && . ./start`, `./node | tee log`, `cd a; ./node`, `(cd a && ./node)`, "cd a\n./node",
	} {
		command := strings.Replace(marked, "^", "", 1)
		want := strings.Replace(marked, "^", "exec ", 1)
		if got, _ := ShellScript(command); got != want {
			t.Errorf("%s: got %s, want %s", command, got, want)
		}
	}
}
