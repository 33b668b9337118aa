package systems

import (
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/secret"
)

// maxReply returns the most bytes that a client accepts in one reply, given the size of the run's values.
func maxReply(valueSize int) int { return 16<<20 + 2*valueSize }

// mayLogInPlainly reports whether a login may go without verified TLS to an address that the cluster has advertised. That
// address can be on another machine even if the endpoints are not, as with a tunnel.
func mayLogInPlainly(c smr.ServiceConfig, advertised string) bool {
	scheme, _, address := secret.Split(advertised)
	return c.AllowsPlainLogin || scheme == "unix://" || config.IsLocalHost(strings.TrimSuffix(address, "/"))
}
