package child

import (
	"slices"
	"strings"
	"testing"
)

func TestEnvironment(t *testing.T) {
	unset := []string{"A_*_DIR", "A_NAME"}
	env, removed := Environment(strings.Fields("A_WAL_DIR=/a=b A_QUOTA=1 A_LOG_DIR=/c A_NAME= GOGC=A_NAME"), unset)
	if want := strings.Fields("A_QUOTA=1 GOGC=A_NAME"); !slices.Equal(env, want) {
		t.Errorf("the environment is %q, want %q", env, want)
	}
	if want := strings.Fields("A_LOG_DIR A_WAL_DIR"); !slices.Equal(removed, want) {
		t.Errorf("%q were removed, want %q", removed, want)
	}
}
