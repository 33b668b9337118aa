package bench

import (
	"os"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/internal/run/launch"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// mayRepeatSecrets reports whether drivers, fault commands or the user's program may put a secret into any text of a run.
func mayRepeatSecrets(cfg *Config, p *smr.Protocol) bool {
	return p.Command != "" || cfg.SystemOf(p).Has(capability.Authentication)
}

// redact removes the secrets from a run, which may be nil, and from its error.
func redact(cfg *Config, p *smr.Protocol, run *result.Run, err error) error {
	if !launch.HasNetworks || !mayRepeatSecrets(cfg, p) {
		return err
	}
	secrets := cfg.Secrets(os.Environ())
	if cfg.SystemOf(p).Has(capability.Authentication) {
		secrets.RedactFields(run)
	} else if own := cfg.Secrets(nil); !own.IsEmpty() { // A variable such as SECRET_STORE=disk must not rename a fault.
		own.RedactFields(run)
	}
	return secrets.Error(err)
}
