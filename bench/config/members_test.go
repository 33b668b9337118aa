package config

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

var memberProtocols = []smr.Protocol{
	{Name: "raft", Changes: smr.ChangeOnAppend, Transfers: true, ReadModes: []smr.ReadMode{smr.ReadIndex}},
	{Name: "multi", Changes: smr.ChangeAfterAlpha, Transfers: true},
	{Name: "basic", Leaderless: true},
	{Name: "lib", Changes: smr.ChangeOnAppend, Library: func(smr.LibraryConfig) (smr.StartReplica, error) { return nil, nil }},
	{Name: "store-server", Changes: smr.ChangeOnAppend, Transfers: true, Service: new(smr.ServiceType)},
	{Name: "other-server", Service: new(smr.ServiceType)},
}

const (
	fourHosts = "cluster=localhost:1,localhost:2,localhost:3,localhost:4 "
	external  = "endpoints=localhost:1 rate=10/s "
)

func TestOperationsAreRefused(t *testing.T) {
	for settings, want := range map[string]string{
		"protocol=raft,basic fault=add_node_4_at_1s":                               "basic does not support membership changes; choose another protocol: raft or multi",
		"protocol=basic fault=transfer_to_follower_at_1s":                          "basic has no leader",
		"protocol=lib network=inproc fault=remove_leader_at_1s":                    "lib does not support membership changes",
		external + "system=store fault=remove_leader_at_1s":                        "a membership that consbench never changes",
		external + "system=other fault=transfer_to_node_2_at_1s":                   "does not support leadership transfer",
		"clients=64 fault=remove_leader_at_1s;remove_leader_at_2s":                 "the schedule leaves one voter",
		"clients=64 fault=remove_leader_at_1s read-mode=index read-ratio=100%":     "reads take no simulated time",
		"nodes=2 clients=64 fault=disk_lose_n3_at_0s;add_n3_at_1s;remove_n1_at_2s": "one voter if a new replica fails",
		"leader=4 fault=add_node_4_at_1s":                                          "not a member at the start",
		"topology=wan5 nodes=3 leader=eu-west-1 fault=add_n4_in_eu-west-1_at_1s":   "not a member at the start",
		"network=tcp listen=localhost:65533 fault=add_node_4_at_1s":                "4 nodes starting at port 65533",
		fourHosts + "fault=add_node_4_at_1s;add_node_5_at_2s":                      "has 4 addresses, but the run needs 5",
		fourHosts + "nodes=4 fault=replace_leader_at_1s":                           "has 4 addresses, but the run needs 5",
		fourHosts + "nodes=3":                                     "3 replicas do not match the 4 nodes",
		"protocol=raft alpha=8 fault=add_node_4_at_1s":            "choose another protocol: multi",
		"protocol=multi alpha=8 fault=transfer_to_follower_at_1s": "no effect without a membership change",
		"protocol=multi alpha=0 fault=add_node_4_at_1s":           "0 is out of range",
		"protocol=multi alpha=-1 fault=add_node_4_at_1s":          "-1 is out of range",
	} {
		_, err := inputOf(settings).Config(memberProtocols)
		if errs := Flatten(err); len(errs) != 1 || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want one error with %q", settings, err, want)
		}
	}
}

// TestScheduleDeterminesReplicas also checks that the rerun command gives the same configuration.
func TestScheduleDeterminesReplicas(t *testing.T) {
	const near = "topology=a_b_10ms;a_c_10ms;b_c_10ms;a_d_90ms;b_d_90ms;c_d_90ms "
	for settings, want := range map[string]string{
		"fault=transfer_to_follower_every_1s":                             "3 of 3, heartbeat 50ms",
		"nodes=2 fault=add_node_3_at_1s;remove_node_1_at_2s":              "2 of 3, heartbeat 50ms",
		"protocol=multi alpha=8 fault=replace_leader_at_1s":               "3 of 4, heartbeat 50ms",
		external + "system=store fault=transfer_to_node_3_at_1s":          "1 of 1, heartbeat 100ms",
		fourHosts + "fault=replace_leader_at_1s":                          "3 of 4, heartbeat 50ms, 4 hosts",
		fourHosts + "fault=add_node_3_at_1s":                              "2 of 3, heartbeat 50ms, 3 hosts",
		fourHosts + "fault=remove_node_4_at_1s;add_node_4_at_2s":          "4 of 4, heartbeat 50ms, 4 hosts",
		fourHosts + "nodes=4 fault=remove_leader_at_1s;add_n4_at_2s":      "4 of 4, heartbeat 50ms, 4 hosts",
		near + "nodes=3 fault=replace_node_2_at_1s":                       "3 of 4, heartbeat 50ms, in [a b c b], clients in [0 1 2]",
		near + "nodes=3 fault=add_node_4_at_1s":                           "3 of 4, heartbeat 100ms, in [a b c d], clients in [0 1 2]",
		near + "nodes=3 heartbeat=50ms fault=add_node_4_at_1s":            "3 of 4, heartbeat 50ms, in [a b c d], clients in [0 1 2]",
		near + "replica-regions=b,a fault=add_n3_in_D_at_1s;add_n4_at_2s": "2 of 4, heartbeat 100ms, in [b a d a], clients in [1 0]",
	} {
		c, err := inputOf(settings).Config(memberProtocols)
		if err != nil {
			t.Errorf("%s: %v", settings, err)
			continue
		}
		got := fmt.Sprintf("%d of %d, heartbeat %v", c.Nodes, c.Replicas(), c.Heartbeat)
		if c.Topology != "" {
			got += fmt.Sprintf(", in %v, clients in %v", c.NodeRegions(), c.ClientPlaces())
		}
		if c.Cluster != nil {
			got += fmt.Sprintf(", %d hosts", len(c.Hosts()))
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", settings, got, want)
		}
		in := NewInput(RunSettings)
		for _, f := range RerunFlags(c) {
			in.AssignFlag(f.Setting.Name, f.Value)
		}
		if again, err := in.Config(memberProtocols); err != nil || !reflect.DeepEqual(again, c) {
			t.Errorf("%s: the flags %v give another configuration: %v, %v", settings, RerunFlags(c), Differences(c, again), err)
		}
	}
}

func TestDefaultAlphaIsNotStored(t *testing.T) {
	c, _ := inputOf(fmt.Sprint("alpha=", smr.DefaultAlpha)).Resolve()
	if strings.Contains(string(c.JSON()), "alpha") {
		t.Errorf("the stored configuration has the default: %s", c.JSON())
	}
}
