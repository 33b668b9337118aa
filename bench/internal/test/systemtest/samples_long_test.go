//go:build long

package systemtest

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongSamples runs the randomized tests of make test, which have more seeds in this build.
func TestLongSamples(t *testing.T) {
	nightly.Only(t)
	t.Run("TestBottleneckByIntervention", TestBottleneckByIntervention)
	t.Run("TestClosedFormsByRegion", TestClosedFormsByRegion)
	t.Run("TestFlowLoss", TestFlowLoss)
	t.Run("TestRelationFasterLink", TestRelationFasterLink)
	t.Run("TestRelationGroupsLikeOne", TestRelationGroupsLikeOne)
	t.Run("TestRelationAfterHealing", TestRelationAfterHealing)
	t.Run("TestRelationRecoveryAfterAnyOutage", TestRelationRecoveryAfterAnyOutage)
	t.Run("TestRelationRunAgreesWithElections", TestRelationRunAgreesWithElections)
	t.Run("TestRelationGapsFollowArrivals", TestRelationGapsFollowArrivals)
	t.Run("TestRelationBurstTakesItsBacklog", TestRelationBurstTakesItsBacklog)
	t.Run("TestRelationHandoverBeatsCrash", TestRelationHandoverBeatsCrash)
	t.Run("TestRelationSameCatchUp", TestRelationSameCatchUp)
	t.Run("TestRelationProtocolsAreLevel", TestRelationProtocolsAreLevel)
	t.Run("TestFlowOverload", TestFlowOverload)
	t.Run("TestFlowOverloadWithACrash", TestFlowOverloadWithACrash)
	t.Run("TestFlowOverloadWithCompetingProposers", TestFlowOverloadWithCompetingProposers)
	t.Run("TestFlowOverloadWithGroups", TestFlowOverloadWithGroups)
	t.Run("TestFlowOverloadWithGroupsAndFaults", TestFlowOverloadWithGroupsAndFaults)
	t.Run("TestFlowOverloadWithPartialOrder", TestFlowOverloadWithPartialOrder)
	t.Run("TestFlowRecovery", TestFlowRecovery)
	t.Run("TestOverloadedDisksDrain", TestOverloadedDisksDrain)
	t.Run("TestGroupsSurviveFaults", TestGroupsSurviveFaults)
	t.Run("TestOperationsNeedEvidence", TestOperationsNeedEvidence)
}
