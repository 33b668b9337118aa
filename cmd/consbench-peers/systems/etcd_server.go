package systems

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// etcdForeignVariables would make a started member use other files, addresses or members than those of its run.
// With ETCD_CONFIG_FILE, etcd even ignores all its flags.
var etcdForeignVariables = []string{
	"ETCD_*_FILE", "ETCD_*_DIR", "ETCD_LOG_OUTPUT*", "ETCD_*LOG_ROTATION*",
	"ETCD_LISTEN_*", "ETCD_*AUTO_TLS", "ETCD_*CLIENT_CERT_AUTH",
	"ETCD_INITIAL_CLUSTER*", "ETCD_FORCE_NEW_CLUSTER", "ETCD_DISCOVERY*", "ETCD_PROXY*",
}

// etcdServer returns the command that starts one member of a local cluster.
func etcdServer(c smr.ServerConfig) smr.Server {
	var peers []string
	for i, peer := range c.Dialed() {
		peers = append(peers, fmt.Sprintf("%v=http://%s", smr.NodeID(i+1), peer))
	}
	client, peer := "http://"+c.Clients[c.ID-1], "http://"+c.Peers[c.ID-1]
	ms := func(t smr.Time) string { return fmt.Sprint(time.Duration(t).Milliseconds()) }
	args := []string{
		"--name=" + c.ID.String(), "--data-dir=" + c.Dir,
		"--listen-client-urls=" + client, "--advertise-client-urls=" + client,
		"--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=http://" + c.Dialed()[c.ID-1],
		"--initial-cluster=" + strings.Join(peers, ","),
		"--heartbeat-interval=" + ms(c.Heartbeat), "--election-timeout=" + ms(c.ElectionMin),
		"--pre-vote=" + strconv.FormatBool(c.PreVote), // Its default changed in version 3.5.
	}
	if c.Explore {
		args = append(args, etcdSearchFlags()...)
	} else {
		args = append(args, "--log-level=warn")
	}
	// etcd refuses to start if a flag is also set by its variable.
	unset := slices.Concat(etcdForeignVariables, lists.Map(args, etcdVariable))
	return smr.Server{Program: "etcd", Args: args, Unset: unset, Endpoint: client, Setup: etcdSetup(c)}
}

// etcdSearchFlags make a member log its elections, and take a snapshot every 20 entries. It sends one only to a
// follower that lacks more than the last 5,000 entries, unless its version has a flag for that number.
var etcdSearchFlags = sync.OnceValue(func() []string {
	flags := []string{"--log-level=info", "--snapshot-count=20"}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	help, _ := exec.CommandContext(ctx, "etcd", "--help").CombinedOutput() // Starting the server reports any error.
	for _, flag := range []string{"--snapshot-catchup-entries", "--experimental-snapshot-catchup-entries"} {
		if bytes.Contains(help, []byte(flag)) {
			return append(flags, flag+"=5")
		}
	}
	return flags
})

// etcdVariable returns the name of the environment variable for an argument such as --data-dir=d.
func etcdVariable(arg string) string {
	flag, _, _ := strings.Cut(strings.TrimPrefix(arg, "--"), "=")
	return "ETCD_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

// etcdSetup describes the durability and the elections of a started member.
func etcdSetup(c smr.ServerConfig) string {
	durability := "every write is synced before it is acknowledged"
	if unsynced, _ := strconv.ParseBool(os.Getenv("ETCD_UNSAFE_NO_FSYNC")); unsynced {
		durability = "ETCD_UNSAFE_NO_FSYNC turns off syncs"
	}
	preVote := "pre-vote"
	if !c.PreVote {
		preVote = "no pre-vote"
	}
	timeout := time.Duration(c.ElectionMin)
	return fmt.Sprintf("%s; heartbeat %v, election timeout %v-%v, %s",
		durability, time.Duration(c.Heartbeat), timeout, 2*timeout, preVote)
}
