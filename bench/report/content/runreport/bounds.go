package runreport

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// boundShare is the metric that divides the throughput by the copy-only upper bound.
const boundShare = "throughput/floor"

// againstCopyBound compares the throughput of r with the copy-only upper bound. It returns nil if that was not measured.
func againstCopyBound(r *result.Run) []string {
	share, known := values.OfRun(r, boundShare)
	if !known {
		return nil
	}
	bound := "the copy-only upper bound of " + rate(r, r.Copying) + "/s"
	if share > 1 {
		return []string{"above " + bound + ", so " + wording.WrongBound}
	}
	return []string{wording.Ratio(share) + " × " + bound + " (measured with this run)"}
}

// againstSyncBound compares the median time of a sync with its hardware lower bound.
func againstSyncBound(median, bound float64) string {
	if median < bound {
		return fmt.Sprintf("sync p50 %s, below the hardware lower bound of %s, so %s",
			doc.Duration(median), doc.Duration(bound), wording.WrongBound)
	}
	return fmt.Sprintf("sync p50 %s, %.2f × the hardware lower bound of %s", doc.Duration(median), median/bound, doc.Duration(bound))
}
