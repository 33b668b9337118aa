package play

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/suggest"
)

// settings returns the flags that configure a run, plus --around, which selects the part of a
// long run to show and does not affect the run.
func settings(around *time.Duration) config.Settings {
	return append(slices.Clone(config.RunSettings), config.Setting{Name: "around", Example: "2s", Var: around})
}

// parse reads flags.
func parse(args []string, protocols []smr.Protocol) (cfg bench.Config, around smr.Time, err error) {
	var shown time.Duration
	in := config.NewInput(settings(&shown))
	for len(args) > 0 {
		word := args[0]
		args = args[1:]
		name, value, hasValue := strings.Cut(word, "=")
		s, err := setting(in.Settings, name)
		if err != nil {
			return cfg, 0, err
		}
		switch {
		case hasValue:
		case s.IsSwitch():
			value = "true"
		case len(args) == 0:
			return cfg, 0, fmt.Errorf("--%s needs a value, such as --%s %s", s.Name, s.Name, config.Quote(s.Example))
		default:
			value, args = args[0], args[1:]
		}
		in.AssignFlag(s.Name, value)
	}
	if in.IsSet("around") {
		shown = max(shown, 1) // 0 means the whole run
	}
	cfg, _ = in.Resolve()
	cfg, err = in.Config(protocols, cfg.RefuseSearch())
	return cfg, smr.Time(shown), err
}

// setting finds the setting of a flag as it is typed: --nodes or -n.
func setting(known config.Settings, flag string) (*config.Setting, error) {
	name, long := strings.CutPrefix(flag, "--")
	if !long {
		var short bool
		if name, short = strings.CutPrefix(flag, "-"); !short {
			return nil, fmt.Errorf("unexpected argument %q: settings must be flags, and a value that contains spaces must be quoted", flag)
		}
	}
	for i := range known {
		if s := &known[i]; long && s.Name == name || !long && s.Short == name && name != "" {
			return s, nil
		}
	}
	if hint := suggest.Of(name, known.Names()); hint != "" {
		return nil, fmt.Errorf("unknown flag %s; did you mean --%s?", flag, hint)
	}
	return nil, errors.New("unknown flag " + flag)
}
