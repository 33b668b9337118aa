package systems

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// zooKeeperForeignVariables would make zkServer.sh use other files or ports than those of its run.
var zooKeeperForeignVariables = []string{"ZOOCFG*", "ZOOPIDFILE", "ZOO_DATA*", "ZOO_LOG_DIR", "ZOO_LOG_FILE", "JMXPORT"}

// zooKeeperJVMFlags keep a server's files in its working directory, which is removed after the run. Debian's script
// ignores ZOO_LOG_DIR, and a JVM that is killed would leave its counters in /tmp/hsperfdata_USER.
const zooKeeperJVMFlags = "-Dzookeeper.log.dir=. -XX:+PerfDisableSharedMem"

// zooKeeperServer describes one server of an ensemble that is started for a run. A follower abandons
// a silent leader after syncLimit ticks, but it notices a closed connection immediately.
func zooKeeperServer(c smr.ServerConfig) smr.Server {
	const ticks = 5
	tick := max(c.ElectionMin/ticks, smr.Time(10*time.Millisecond)) / smr.Time(time.Millisecond)
	var b strings.Builder
	fmt.Fprintf(&b, "dataDir=%s\ntickTime=%d\ninitLimit=%d\nsyncLimit=%d\nclientPort=%d\nclientPortAddress=127.0.0.1\n"+
		"admin.enableServer=false\n4lw.commands.whitelist=srvr,conf\nmaxClientCnxns=0\n", c.Dir, tick, 10*ticks, ticks, portOf(c.Clients[c.ID-1]))
	for i := range c.Peers {
		fmt.Fprintf(&b, "server.%d=127.0.0.1:%d:%d\n", i+1, portOf(c.Peers[i]), portOf(c.Votes[i]))
	}
	return smr.Server{
		Program: zooKeeperProgram(), Args: []string{"start-foreground", c.Dir + "/zoo.cfg"}, Endpoint: c.Clients[c.ID-1],
		Unset: zooKeeperForeignVariables,
		Env:   []string{"ZOO_LOG_DIR=" + c.Dir, "SERVER_JVMFLAGS=" + zooKeeperJVMFlags + " " + os.Getenv("SERVER_JVMFLAGS")},
		Files: map[string]string{"zoo.cfg": b.String(), "myid": fmt.Sprintln(uint32(c.ID))},
		Setup: fmt.Sprintf("every write is synced before it is acknowledged; followers abandon an unresponsive leader after %d ticks of %d ms", ticks, tick),
	}
}

// zooKeeperProgram returns the name of the script that starts a server. Homebrew installs it without its extension.
func zooKeeperProgram() string {
	names := []string{"zkServer.sh", "zkServer"}
	for _, name := range names {
		if _, err := exec.LookPath(name); err == nil {
			return name
		}
	}
	return names[0]
}

func portOf(addr string) int {
	_, service, _ := net.SplitHostPort(addr)
	port, _ := strconv.Atoi(service) // the benchmark chose the address, so it is valid
	return port
}
