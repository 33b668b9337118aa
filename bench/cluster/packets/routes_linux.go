package packets

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"unsafe"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/netsim"
)

// The priorities of the routing rules. The kernel tries the lowest first.
const (
	divertPriority = 1
	localPriority  = 2
)

// postponeLocalTable makes room for rules before the one that delivers to local addresses, which has priority 0.
func postponeLocalTable() error {
	rule := netlink.NewRule()
	rule.Table = unix.RT_TABLE_LOCAL
	rule.Priority = localPriority
	if err := netlink.RuleAdd(rule); err != nil {
		return err
	}
	rule.Priority = 0
	return netlink.RuleDel(rule)
}

// pairsCreated gives the devices of one process different interface names and routing tables.
var pairsCreated atomic.Int32

// routes holds what one device has added to the network namespace.
type routes struct {
	kernelEnd netlink.Link // TCP sends and receives through this end of the pair; nil until it exists
	deviceEnd netlink.Link
	table     int
	rules     []*netlink.Rule
}

// create adds a pair of interfaces, and a routing table that leads into it.
func (r *routes) create(congestion string) (err error) {
	number := int(pairsCreated.Add(1))
	r.table = unix.RT_TABLE_LOCAL + number // The reserved tables end there.
	attributes := netlink.NewLinkAttrs()
	attributes.Name = fmt.Sprint("nodes", number)
	attributes.MTU = netsim.MTU
	pair := netlink.NewVeth(attributes)
	pair.PeerName = fmt.Sprint("links", number)
	if err := netlink.LinkAdd(pair); err != nil {
		return setupError("create a veth interface", err)
	}
	r.kernelEnd = pair
	if r.deviceEnd, err = netlink.LinkByName(pair.PeerName); err != nil {
		return setupError("find the veth interface", err)
	}
	// Without ARP, an interface sends frames to its own hardware address. The other end therefore ignores them, and
	// they are accepted when the device writes them back unchanged.
	err = errors.Join(netlink.LinkSetARPOff(pair), disableOffloads(pair.Name),
		netlink.LinkSetUp(r.deviceEnd), netlink.LinkSetUp(pair))
	if err != nil {
		return setupError("configure the veth interface", err)
	}
	err = netlink.RouteAdd(&netlink.Route{
		Table: r.table, LinkIndex: pair.Index, Scope: netlink.SCOPE_LINK, Congctl: congestion,
		Dst: &net.IPNet{IP: net.IPv4(127, 0, 0, 0), Mask: net.CIDRMask(8, 32)}, Src: net.IPv4(127, 0, 0, 1),
	})
	if errors.Is(err, unix.EINVAL) {
		return unknownCongestion(congestion)
	}
	return setupError("add a route", err)
}

// unknownCongestion returns the error for a congestion control that the kernel lacks.
func unknownCongestion(name string) error {
	choices := "reno" // Every kernel has it, and older ones hide the list in a namespace.
	if list, err := os.ReadFile("/proc/sys/net/ipv4/tcp_available_congestion_control"); err == nil {
		choices = strings.Join(strings.Fields(string(list)), ", ")
	}
	return fmt.Errorf("this kernel has no congestion control %q, only %s; modprobe can load others", name, choices)
}

// disableOffloads makes the kernel compute the checksums of an interface. That also turns off segmentation offload,
// with which one loss would drop up to 64 KiB.
func disableOffloads(name string) error {
	fd, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	type ethtoolValue struct{ command, enabled uint32 }
	request := struct { // struct ifreq of netdevice(7)
		name [unix.IFNAMSIZ]byte
		data *ethtoolValue
		_    [16]byte
	}{data: &ethtoolValue{command: unix.ETHTOOL_STXCSUM, enabled: 0}}
	copy(request.name[:], name)
	_, _, errno := unix.Syscall(unix.SYS_IOCTL, uintptr(fd), unix.SIOCETHTOOL, uintptr(unsafe.Pointer(&request)))
	if errno != 0 {
		return errno
	}
	return nil
}

// divert routes the TCP packets from and to a port into the pair.
func (r *routes) divert(port uint16) error {
	from, to := netlink.NewRule(), netlink.NewRule()
	from.Sport = netlink.NewRulePortRange(port, port)
	to.Dport = netlink.NewRulePortRange(port, port)
	for _, rule := range []*netlink.Rule{from, to} {
		rule.Priority = divertPriority
		rule.Table = r.table
		rule.IPProto = unix.IPPROTO_TCP
		rule.IifName = "lo" // This matches the packets of local sockets, but not those that the device writes back.
		if err := netlink.RuleAdd(rule); err != nil {
			return setupError("add a routing rule", err)
		}
		r.rules = append(r.rules, rule)
	}
	return nil
}

// remove deletes the rules, the interfaces and their route.
func (r *routes) remove() {
	for _, rule := range r.rules {
		_ = netlink.RuleDel(rule) // A remaining rule has no effect once its table is empty.
	}
	if r.kernelEnd != nil {
		_ = netlink.LinkDel(r.kernelEnd) // It ends with the namespace at the latest.
	}
}
