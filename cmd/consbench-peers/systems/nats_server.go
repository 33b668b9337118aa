package systems

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// The election timeouts of NATS.
const (
	natsElectionMin = smr.Time(4 * time.Second)
	natsElectionMax = smr.Time(9 * time.Second)
)

// natsServer describes a server that is started for a run. NATS has no settings for its timers.
func natsServer(c smr.ServerConfig) smr.Server {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	version, _ := exec.CommandContext(ctx, "nats-server", "--version").Output() // starting the server reports any error
	return natsServerOfVersion(c, string(version))
}

// natsServerOfVersion takes the output of nats-server --version. If the version is unknown, it asks
// for synced writes, so that a server that cannot provide them fails to start.
func natsServerOfVersion(c smr.ServerConfig, version string) smr.Server {
	sync, durability := ", sync_interval: always", "every message is synced before it is acknowledged (sync_interval: always)"
	var v [3]int
	_, err := fmt.Sscanf(version, "nats-server: v%d.%d.%d", &v[0], &v[1], &v[2])
	isBefore := func(release ...int) bool { return err == nil && slices.Compare(v[:], release) < 0 }
	switch {
	case isBefore(2, 10, 0):
		sync, durability = "", "messages are acknowledged before they are synced, because NATS has no sync_interval before version 2.10"
	case isBefore(2, 10, 23) && len(c.Peers) > 1:
		durability = "messages may be acknowledged before they are synced, because the Raft log of NATS ignores sync_interval before version 2.10.23"
	}
	config := fmt.Sprintf("server_name: %v\nlisten: %q\njetstream { store_dir: %q%s }\n", c.ID, c.Clients[c.ID-1], c.Dir, sync)
	if len(c.Peers) > 1 { // a JetStream cluster needs at least two servers
		addresses := fmt.Sprintf("listen: %q", c.Peers[c.ID-1])
		if c.Advertised != nil {
			addresses += fmt.Sprintf(", advertise: %q", c.Advertised[c.ID-1])
		}
		routes := strings.Join(c.Dialed(), `", "nats://`)
		config += fmt.Sprintf("cluster { name: consbench, %s, routes: [\"nats://%s\"] }\n", addresses, routes)
	}
	return smr.Server{
		Program: "nats-server", Args: []string{"--config=" + c.Dir + "/nats.conf"}, Endpoint: "nats://" + c.Clients[c.ID-1],
		Files: map[string]string{"nats.conf": config},
		Setup: durability + "; NATS has election timeouts of 4s-9s",
	}
}
