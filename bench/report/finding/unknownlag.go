package finding

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// unknownLag promotes the warning about a lag that was not observed. A silent node is normal in the failover of a running
// cluster, so there it remains a plain warning unless the report has a time at risk.
func unknownLag(c *config.Config, r *result.Run) []Finding {
	if r.Running != nil && (r.Lag == nil || r.Lag.AtRisk == 0) {
		return nil
	}
	return promoted(result.WarnLagUnknown)(c, r)
}
