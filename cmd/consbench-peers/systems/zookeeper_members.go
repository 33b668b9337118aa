package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// errZKNotServing is the status of a server that is running but is not part of a quorum.
var errZKNotServing = errors.New("This ZooKeeper instance is not currently serving requests") //nolint:staticcheck // the server's own words

// Members implements [smr.Service].
func (e *ensemble) Members(ctx context.Context) []smr.Member {
	all := make([]smr.Member, len(e.addresses))
	async.Each(e.addresses, func(i int, address string) {
		m := e.status(ctx, address)
		if id, ok := e.identify(ctx, address, m.Err == nil); ok {
			m.ID = strconv.FormatUint(id, 10)
		}
		m.Name, m.Endpoint = e.endpoints[i], e.endpoints[i]
		all[i] = m
	})
	return all
}

// status asks a server for its status with the srvr command, which servers always allow.
func (e *ensemble) status(ctx context.Context, address string) smr.Member {
	text, err := e.command(ctx, address, "srvr")
	if err != nil {
		return smr.Member{Err: err}
	}
	m, err := parseZKStatus(text)
	m.Err = err
	return m
}

// identify returns the ID of the server at an address. If the ID is not known yet and the server is
// serving, it opens a session to find out, because the commands that report it are usually disabled.
func (e *ensemble) identify(ctx context.Context, address string, serving bool) (uint64, bool) {
	e.mu.Lock()
	id, known := e.ids[address]
	e.mu.Unlock()
	if known || !serving {
		return id, known
	}
	client := e.client
	if len(e.addresses) > 1 || address != e.addresses[0] {
		client = newZKClient(e.zkOptions, []string{address})
		defer client.close()
	}
	ctx, cancel := context.WithTimeout(ctx, zkSessionTimeout)
	defer cancel()
	s, err := client.session(ctx)
	if err != nil {
		return 0, false
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.ids[address] = s.serverID()
	return s.serverID(), true
}

// command sends a four-letter command and returns the response.
func (e *ensemble) command(ctx context.Context, address, word string) (string, error) {
	conn, err := e.dial(ctx, address)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	var text []byte
	if _, err = io.WriteString(conn, word); err == nil {
		text, err = io.ReadAll(io.LimitReader(conn, 64<<10))
	}
	switch {
	case err != nil && !e.secure && len(text) == 0:
		return "", fmt.Errorf("no response to %s (if this is a TLS port, set --cacert): %w", word, cmp.Or(ctx.Err(), err))
	case err != nil:
		return "", fmt.Errorf("no response to %s: %w", word, cmp.Or(ctx.Err(), err))
	case len(text) == 0:
		return "", fmt.Errorf("the server closed the connection without responding to %s; check the TLS settings and its maxClientCnxns", word)
	}
	return string(text), nil
}

// parseZKStatus parses the response to srvr. The upper half of a zxid is the leader's epoch.
func parseZKStatus(text string) (m smr.Member, err error) {
	if strings.HasPrefix(text, errZKNotServing.Error()) {
		return m, errZKNotServing
	}
	mode := ""
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		switch name {
		case "Zookeeper version":
			m.Version, _, _ = strings.Cut(value, "-")
		case "Zxid":
			if m.Applied, err = strconv.ParseUint(value, 0, 64); err != nil {
				return smr.Member{}, err
			}
			m.Term = m.Applied >> 32
		case "Mode":
			mode = value
		}
	}
	switch mode {
	case "":
		return smr.Member{}, fmt.Errorf("the server did not report its mode: %.200q", strings.TrimSpace(text))
	case "leader", "standalone":
		m.Leader = true
	case "observer":
		m.NonVoter = true
	case "read-only":
		m.Problem = "the server is in read-only mode, because it cannot reach a quorum"
	}
	return m, nil
}

// zkServer is an entry of an ensemble's configuration.
type zkServer struct {
	id       uint64
	address  string // for clients; empty if the configuration does not include it
	observer bool
}

// parseZKConfig returns the servers of a configuration, ordered by ID. An entry has the form
// "server.1=host:2888:3888:participant;0.0.0.0:2181", in which the client address is optional.
func parseZKConfig(text string) []zkServer {
	var servers []zkServer
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		number, isServer := strings.CutPrefix(name, "server.")
		id, err := strconv.ParseUint(number, 10, 64)
		if !isServer || err != nil {
			continue
		}
		server := zkServer{id: id}
		peer, client, _ := strings.Cut(value, ";")
		server.observer = strings.HasSuffix(peer, ":observer")
		if host, port, err := net.SplitHostPort(client); err == nil {
			if host == "" || net.ParseIP(host).IsUnspecified() {
				if host, _, _ = strings.Cut(peer, ":"); strings.HasPrefix(peer, "[") {
					host, _, _ = strings.Cut(peer[1:], "]")
				}
			}
			server.address = net.JoinHostPort(host, port)
		}
		servers = append(servers, server)
	}
	slices.SortFunc(servers, func(a, b zkServer) int { return cmp.Compare(a.id, b.id) })
	return servers
}

// configuration reads the list of servers from /zookeeper/config, or else with the conf command. The
// list is empty for a standalone server.
func (e *ensemble) configuration(ctx context.Context, serving string) ([]zkServer, error) {
	client := e.client
	if len(e.addresses) > 1 { // the current session may be with a server that is frozen
		client = newZKClient(e.zkOptions, []string{serving})
		defer client.close()
	}
	s, err := client.session(ctx)
	if err != nil {
		return nil, err
	}
	config, _, err := s.get(ctx, "/zookeeper/config")
	if err == nil {
		return parseZKConfig(string(config)), nil
	}
	if text, _ := e.command(ctx, serving, "conf"); strings.Contains(text, "serverId=") {
		return parseZKConfig(text), nil
	}
	return nil, fmt.Errorf("could not read /zookeeper/config, and the conf command is not allowed: %w", err)
}

// Survey implements [smr.Surveyor].
func (e *ensemble) Survey(ctx context.Context) ([]smr.Member, error) {
	step, cancel := surveyStep(ctx, zkStepLimit)
	given := e.Members(step)
	cancel()
	first := slices.IndexFunc(given, func(m smr.Member) bool { return m.Err == nil && m.Problem == "" })
	if first < 0 {
		var failures []error
		for _, m := range given {
			failures = append(failures, fmt.Errorf("%s: %w", m.Name, cmp.Or(m.Err, errors.New(m.Problem))))
		}
		return nil, joinErrors(failures)
	}
	servers, err := e.configuration(ctx, e.addresses[first])
	if err != nil {
		return nil, err
	}
	if len(servers) == 0 {
		return given[first : first+1], nil
	}
	step, cancel = surveyStep(ctx, zkStepLimit)
	defer cancel()
	all := make([]smr.Member, len(servers))
	async.Each(matchZKServers(servers, given, e.addresses), func(i, at int) {
		m, server := &all[i], servers[i]
		switch {
		case at >= 0:
			*m = given[at]
			e.mu.Lock()
			e.ids[e.addresses[at]] = server.id
			e.mu.Unlock()
		case server.address == "" || e.secure || e.pinned: // the configuration has no TLS ports
			m.Name = fmt.Sprintf("server.%d", server.id)
			m.Err = errors.New("its client address is unknown; add it to --endpoints")
		default:
			*m = e.status(step, server.address)
			m.Name, m.Endpoint = server.address, server.address
		}
		m.ID, m.NonVoter = strconv.FormatUint(server.id, 10), m.NonVoter || server.observer
		if errors.Is(m.Err, errZKNotServing) {
			m.Err, m.Problem = nil, "the server is running but does not serve requests, because it has not joined a quorum"
		}
	})
	return all, nil
}

// zkStepLimit is the timeout of one step of a survey.
const zkStepLimit = zkSessionTimeout / 2

// matchZKServers returns for each server the index of its endpoint, or -1 if it has none.
func matchZKServers(servers []zkServer, given []smr.Member, addresses []string) []int {
	match := make([]int, len(servers))
	var unmatched []int
	for i, server := range servers {
		match[i] = -1
		for j, m := range given {
			// A session reveals only the lowest byte of a server's ID.
			same := m.ID == strconv.FormatUint(server.id, 10) || m.ID == strconv.FormatUint(server.id&0xff, 10) ||
				m.ID == "" && addresses[j] == server.address
			if same && (match[i] < 0 || given[match[i]].Err != nil) {
				match[i] = j
			}
		}
		if match[i] < 0 {
			unmatched = append(unmatched, i)
		}
	}
	// A server that has been down since the start cannot identify itself. If there is one endpoint
	// for each server and all others are matched, the remaining endpoint is taken to be its address.
	if len(unmatched) == 1 && len(given) == len(servers) {
		for j, m := range given {
			if m.ID == "" && !slices.Contains(match, j) {
				match[unmatched[0]] = j
			}
		}
	}
	return match
}
