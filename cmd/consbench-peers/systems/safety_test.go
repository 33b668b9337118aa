package systems

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// Neither driver dials in this test: the connection of etcd is cached, and NATS only chooses its options.
func TestAdvertisedAddressesGetNoPlainLogin(t *testing.T) {
	for _, c := range []struct {
		host                  string
		allowsPlain, wantUsed bool
	}{
		{"127.0.0.2:1", false, true},
		{"192.0.2.1:1", false, false},
		{"192.0.2.1:1", true, true},
	} {
		config := smr.ServiceConfig{User: "name", Password: "word", AllowsPlainLogin: c.allowsPlain}
		url := "http://" + c.host
		e := &etcd{config: config, conns: []*etcdConn{{endpoint: "127.0.0.1:1"}}, advertised: map[string]*etcdConn{url: {}}}
		_, etcdErr := e.dialAdvertised(url)
		_, natsErr := natsOptions(config, natsAddress{scheme: "nats", host: c.host})
		if (etcdErr == nil) != c.wantUsed || (natsErr == nil) != c.wantUsed {
			t.Errorf("%+v: etcd has the error %v, and NATS %v", c, etcdErr, natsErr)
		}
	}
}
