package measure

// Traits is a set of properties of a metric, which its row in the registry declares.
type Traits uint32

// The subjects say what a metric is about, and each metric has at least one. The row of a warning or a finding names
// those that it cannot make look better than they are.
const (
	OfLatency    Traits = 1 << iota // how long commands take
	OfRate                          // how many commands are acknowledged
	OfLoad                          // how many commands are offered
	OfFailures                      // the commands that fail, are late or are repeated
	OfOutages                       // how long clients are not served, and how long a failover takes
	OfElections                     // how often the leader changes, and who leads
	OfLag                           // how far replicas are behind, and how long they take to catch up
	OfStaleness                     // how old the values are that reads return
	OfLoss                          // the acknowledged writes that are lost
	OfOperations                    // whether operations finish, and when
	OfEndState                      // the state of the servers after the run
	OfCosts                         // the use of resources

	// Sampled marks a statistic in which each command has the same weight, such as a percentile. It is a subject only
	// in a closed loop, whose clients send fewer commands while the cluster is slow.
	Sampled

	inexact   // the value is measured even in a simulation, so the seed does not determine it
	outcome   // see [Metric.IsOutcome]
	total     // see [Metric.IsTotal]
	share     // see [Metric.IsShare]; a new metric has the unit [Fraction] instead
	perRegion // see [HasRegions]
	perPeriod // see [HasPeriods]

	// A comparison shows the key metrics by default. They are tested jointly, so adding one makes all verdicts
	// stricter. A workload with reads has its own, because a percentile over reads and writes together describes
	// neither, and the number of commits depends on the read mode.
	keyWithoutReads
	keyWithReads
	sideBySide // see [SideBySide]

	key = keyWithoutReads | keyWithReads
)

// Subjects is the set of all subjects.
const Subjects = Sampled<<1 - 1

// subjectNames are the words for the subjects in the help and in the manual, in the order of their constants.
var subjectNames = []string{
	"latency", "throughput", "the offered load", "failed commands", "outages", "elections", "lag", "staleness",
	"lost writes", "operations", "the end state", "costs", "the percentiles and means of a closed loop",
}

// SubjectNames returns the words for the subjects among t.
func (t Traits) SubjectNames() (names []string) {
	for i, name := range subjectNames {
		if t&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}
