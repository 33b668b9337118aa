package servers

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestEnvironment(t *testing.T) {
	s := &smr.Server{Unset: []string{"A_*_DIR", "A_NAME"}, Env: []string{"A_LOG_DIR=own"}}
	env, removed := environment(s, strings.Fields("A_WAL_DIR=/a=b A_QUOTA=1 A_LOG_DIR=/c A_NAME= GOGC=A_NAME"))
	if want := strings.Fields("A_QUOTA=1 GOGC=A_NAME A_LOG_DIR=own"); !slices.Equal(env, want) {
		t.Errorf("the environment is %q, want %q", env, want)
	}
	if want := strings.Fields("A_LOG_DIR A_WAL_DIR"); !slices.Equal(removed, want) {
		t.Errorf("%q were removed, want %q", removed, want)
	}
}
