package config

import (
	"time"

	"github.com/consbench/consbench/bench/capability"
)

const (
	// RecoveryTime is how long a cluster must serve without a further outage before --until-recovered ends the run.
	RecoveryTime = 10 * time.Second

	// failoverWait is the default duration with --until-recovered. It leaves the user time to cause the failover.
	failoverWait = 10 * time.Minute
)

// untilRecoveredSetting lets a failover test end by itself.
var untilRecoveredSetting = Setting{
	Name: "until-recovered", Group: "Workload", Key: "workload.until-recovered", Example: "true",
	Help: "with --server and --endpoints, end the run when service has been back for 10s after an outage or a change of server; " +
		"--duration is then its maximum",
	Field: func(c *Config) any { return &c.UntilRecovered },
	Needs: needs(capability.Drills),
	Except: except(idleTrials, onlySimulated, Exclusion{
		From:   InCompare | InSweep | InGate | InSide | InAxis,
		Reason: "its runs must have the same length; save each failover with run -o, and compare two files with consbench gate",
	}),
}

func (c *Config) validateUntilRecovered(v *validation) {
	const name = "until-recovered"
	if !c.UntilRecovered {
		return
	}
	v.refuse(c.Count > 0, name, "ends the run by itself; remove --count")
	v.refuse(c.LoadVaries(), name, "needs a constant load, because the run can end at any time; use --rate")
	v.refuse(c.Count == 0 && c.Duration <= RecoveryTime, name,
		"waits for %v after the outage, so the run needs a longer maximum; raise --duration, or remove it", RecoveryTime)
}
