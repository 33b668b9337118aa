//go:build !js

package cmd

import "github.com/consbench/consbench/bench/config"

// These functions create the kinds of settings that many commands have. All of them select an action or an
// output, so environment variables cannot set them.

// switchSetting returns a flag that takes no value. Its default is the current value of on.
func switchSetting(on *bool, name, help string) config.Setting {
	s := config.Setting{Name: name, Help: help, FlagOnly: true, Var: on}
	if *on {
		s.DefaultHelp = "true"
	}
	return s
}

// fileSetting returns a flag that names a file for the command to write.
func fileSetting(path *string, name, example, help string) config.Setting {
	return config.Setting{Name: name, Help: help, Kind: "file", Example: example, FlagOnly: true, Writes: true, Var: path}
}

// verboseSetting returns the flag --verbose, which rerun commands omit.
func verboseSetting(on *bool, help string) config.Setting {
	return config.Setting{Name: "verbose", Short: "v", Help: help, FlagOnly: true, Aside: true, Var: on}
}

// grouped puts settings under a heading of the help.
func grouped(heading string, settings config.Settings) config.Settings {
	return settings.With(func(s *config.Setting) { s.Group = heading })
}
