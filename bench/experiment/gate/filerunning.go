package gate

import (
	"regexp"

	"github.com/consbench/consbench/bench/support/lists"
)

// accessFlag matches a flag for TLS or for credentials whose value a shell reads as one literal word. A stored file may
// contain any text.
var accessFlag = regexp.MustCompile(`^--(cacert|cert|key|credentials|insecure-skip-tls-verify)([ =]([\w./:=@%+,-]|'[^']*'|\\')+)?$`)

// accessFlags returns those flags of the command that has saved the file. Its stored configuration lacks them.
func (s *Source) accessFlags() []string { return lists.Filter(s.File.Rerun, accessFlag.MatchString) }
