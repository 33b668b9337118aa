package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// etcdReport is the response of one endpoint to a status request.
type etcdReport struct {
	conn   *etcdConn
	status *pb.StatusResponse // nil if err is set
	err    error
}

// from reports whether the member with the given ID sent the report.
func (r etcdReport) from(id uint64) bool { return r.err == nil && r.status.Header.GetMemberId() == id }

// reports requests the status of several endpoints at once.
func (e *etcd) reports(ctx context.Context, conns []*etcdConn) []etcdReport {
	all := make([]etcdReport, len(conns))
	async.Each(conns, func(i int, conn *etcdConn) { all[i] = e.report(ctx, conn) })
	return all
}

// report requests the status of an endpoint, and the member list if the member's name is unknown.
func (e *etcd) report(ctx context.Context, conn *etcdConn) etcdReport {
	s := new(pb.StatusResponse)
	if err := e.ask(ctx, conn, etcdStatus, &pb.StatusRequest{}, s); err != nil {
		return etcdReport{conn: conn, err: err}
	}
	conn.member.Store(s.Header.GetMemberId())
	if e.name(s.Header.GetMemberId()) == "" && !s.IsLearner && slices.Contains(e.conns, conn) {
		_, _ = e.listMembers(ctx, conn) // the status is useful without a name, and the next call tries again
	}
	return etcdReport{conn: conn, status: s}
}

// listMembers returns the members that an endpoint knows, sorted by name. It needs no quorum.
func (e *etcd) listMembers(ctx context.Context, conn *etcdConn) ([]*pb.Member, error) {
	var r pb.MemberListResponse
	if err := e.ask(ctx, conn, etcdMemberList, &pb.MemberListRequest{}, &r); err != nil {
		return nil, err
	}
	slices.SortFunc(r.Members, func(a, b *pb.Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
	e.mu.Lock()
	defer e.mu.Unlock()
	e.members = r.Members
	return r.Members, nil
}

// name returns the name of a member, or "" if it is unknown.
func (e *etcd) name(id uint64) string {
	e.mu.Lock()
	defer e.mu.Unlock()
	if i := slices.IndexFunc(e.members, func(m *pb.Member) bool { return m.ID == id }); i >= 0 {
		return e.members[i].Name
	}
	return ""
}

// etcdID formats a member's ID as etcdctl does. It returns "" for 0.
func etcdID(id uint64) string {
	if id == 0 {
		return ""
	}
	return strconv.FormatUint(id, 16)
}

// member converts a report.
func (r etcdReport) member(id uint64, name string) smr.Member {
	m := smr.Member{Name: name, ID: etcdID(id), Err: r.err}
	if s := r.status; s != nil {
		m.Leader, m.Term, m.Applied, m.Version = s.Leader == id, s.RaftTerm, s.RaftAppliedIndex, s.Version
		m.NonVoter = s.IsLearner
	}
	return m
}

// Members implements [smr.Service]. A member that stops responding keeps its name and ID.
func (e *etcd) Members(ctx context.Context) []smr.Member {
	var all []smr.Member
	for _, r := range e.reports(ctx, e.conns) {
		id := r.conn.member.Load()
		if r.err == nil {
			id = r.status.Header.GetMemberId()
		}
		all = append(all, r.member(id, cmp.Or(e.name(id), r.conn.endpoint)))
	}
	return all
}

// etcdMember is a member of the cluster with its status.
type etcdMember struct {
	*pb.Member
	etcdReport
}

// etcdStatusLimit is how long each step of a survey waits for a member.
const etcdStatusLimit = 2 * time.Second

// survey returns every member once. Each of its three steps takes at most the given time, and at
// most half of the time that ctx has left, so that a frozen member cannot hide the others.
func (e *etcd) survey(ctx context.Context, limit time.Duration) ([]etcdMember, error) {
	step, cancel := surveyStep(ctx, limit)
	given := e.reports(step, e.conns)
	cancel()
	source, err := etcdListSource(given)
	if err != nil {
		return nil, err
	}
	step, cancel = surveyStep(ctx, limit)
	list, err := e.listMembers(step, source)
	cancel()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", source.endpoint, err)
	}
	members := make([]etcdMember, len(list))
	step, cancel = surveyStep(ctx, limit)
	defer cancel()
	async.Each(list, func(i int, m *pb.Member) { members[i] = etcdMember{m, e.reach(step, m, given)} })
	return members, nil
}

// etcdListSource returns the endpoint with the most recent member list. It returns an error if no
// endpoint responded, or if the endpoints belong to different clusters.
func etcdListSource(reports []etcdReport) (*etcdConn, error) {
	var best etcdReport
	var failures []error
	for _, r := range reports {
		switch {
		case r.err != nil:
			failures = append(failures, fmt.Errorf("%s: %w", r.conn.endpoint, r.err))
		case best.conn == nil:
			best = r
		case r.status.Header.GetClusterId() != best.status.Header.GetClusterId():
			return nil, fmt.Errorf("%w: %s and %s belong to different clusters: correct --endpoints", smr.ErrRefused, best.conn.endpoint, r.conn.endpoint)
		case !r.status.IsLearner && (best.status.IsLearner || r.status.RaftAppliedIndex > best.status.RaftAppliedIndex):
			best = r
		}
	}
	if best.conn == nil {
		return nil, joinErrors(failures)
	}
	return best.conn, nil
}

// reach returns a member's status. It takes it from the reports of the given endpoints if one of
// them leads to the member, and otherwise asks at the addresses that the member advertises.
func (e *etcd) reach(ctx context.Context, m *pb.Member, given []etcdReport) etcdReport {
	if i := slices.IndexFunc(given, func(r etcdReport) bool { return r.from(m.ID) }); i >= 0 {
		return given[i]
	}
	for _, r := range given {
		if r.err != nil && (r.conn.member.Load() == m.ID || slices.ContainsFunc(m.ClientURLs, func(url string) bool {
			return url == r.conn.endpoint || strings.HasSuffix(url, "://"+r.conn.endpoint)
		})) {
			return r
		}
	}
	switch {
	case len(m.ClientURLs) == 0:
		return etcdReport{err: errors.New("the member was added but has not started")}
	case e.config.Pinned:
		return etcdReport{err: errors.New("the member is not among the endpoints")}
	}
	var conns []*etcdConn
	var err error
	for _, url := range m.ClientURLs {
		var conn *etcdConn
		if conn, err = e.dialAdvertised(url); err == nil {
			conns = append(conns, conn)
		}
	}
	for _, r := range e.reports(ctx, conns) {
		if r.from(m.ID) {
			return r
		}
		err = cmp.Or(r.err, fmt.Errorf("its address %s leads to a different server", r.conn.endpoint))
	}
	return etcdReport{err: err}
}

// dialAdvertised returns the connection to an address that a member advertises. It does not let the
// user's token travel unencrypted if the user chose TLS, or has not allowed that.
func (e *etcd) dialAdvertised(url string) (*etcdConn, error) {
	needsTLS := e.usesTLS(e.conns[0].endpoint) || !mayLogInPlainly(e.config, url)
	if e.hasUser() && needsTLS && !e.usesTLS(url) {
		return nil, fmt.Errorf("its address %s does not use TLS", withoutEtcdUserinfo(url))
	}
	if e.hasUser() && e.config.SkipVerify && !mayLogInPlainly(e.config, url) {
		return nil, fmt.Errorf("its address %s would get the credentials without a verified certificate", withoutEtcdUserinfo(url))
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.advertised[url] == nil {
		conn, err := e.dial(url)
		if err != nil {
			return nil, err
		}
		e.advertised[url] = conn
	}
	return e.advertised[url], nil
}

// Survey implements [smr.Surveyor].
func (e *etcd) Survey(ctx context.Context) ([]smr.Member, error) {
	members, err := e.survey(ctx, etcdStatusLimit)
	if err != nil {
		return nil, err
	}
	all := make([]smr.Member, len(members))
	for i, m := range members {
		all[i] = m.member(m.ID, cmp.Or(m.Name, etcdID(m.ID)))
		all[i].NonVoter = m.IsLearner
		if len(m.ClientURLs) > 0 {
			all[i].Endpoint = withoutEtcdUserinfo(m.ClientURLs[0])
		}
		if m.err == nil {
			all[i].Problem, all[i].Repair = e.diagnose(m, members)
			all[i].Permanent = all[i].Repair != "" // only alarms have a repair, and they last until they are disarmed
		}
	}
	return all, nil
}

// etcdAlarm matches an alarm in the errors of a status, and captures the member that raised it and
// its type. Reading alarms from the status works without a quorum, unlike the Alarm request.
var etcdAlarm = regexp.MustCompile(`(?:memberID:\s*(\d+)\s+)?alarm:\s*(\w+)`)

// diagnose describes the problems that a member reports, and returns the commands that repair them.
// Every member reports all alarms of the cluster. An alarm is attributed to the member that raised
// it, unless that member does not respond.
func (e *etcd) diagnose(m etcdMember, members []etcdMember) (problem, repair string) {
	var endpoints []string
	var revision int64
	for _, other := range members {
		if other.err == nil && !other.status.IsLearner {
			endpoints, revision = append(endpoints, other.conn.endpoint), max(revision, other.status.Header.GetRevision())
		}
	}
	etcdctl := "etcdctl --endpoints=" + strings.Join(endpoints, ",")
	var problems, commands []string
	for _, text := range m.status.Errors {
		alarm := etcdAlarm.FindStringSubmatch(text)
		if alarm == nil {
			problems = append(problems, text)
			continue
		}
		i := slices.IndexFunc(members, func(o etcdMember) bool { return strconv.FormatUint(o.ID, 10) == alarm[1] })
		if i >= 0 && members[i].ID != m.ID && members[i].err == nil {
			continue
		}
		var steps []string
		switch text = "alarm " + alarm[2]; alarm[2] {
		case pb.AlarmType_NOSPACE.String():
			text += ": the database reached its quota, and the cluster refuses all writes"
			steps = []string{fmt.Sprintf("%s compact --physical %d", etcdctl, revision), etcdctl + " defrag --command-timeout=5m"}
		case pb.AlarmType_CORRUPT.String():
			text += ": the members hold different data, and the cluster refuses all reads and writes"
			steps = []string{"# Find the member whose hash differs, and replace it or restore a snapshot.", etcdctl + " endpoint hashkv"}
		}
		if !slices.Contains(problems, text) {
			problems, commands = append(problems, text), append(commands, steps...)
		}
	}
	if len(commands) > 0 {
		commands = append(commands, etcdctl+" alarm disarm")
		if e.hasUser() || e.dialing.TLS != nil {
			commands = slices.Insert(commands, 0, "# Add the TLS and --user flags of an administrator to each command.")
		}
	}
	return strings.Join(problems, "; "), strings.Join(commands, "\n")
}
