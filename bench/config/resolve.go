package config

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/fserr"
)

// Resolve builds a configuration from the assigned values and the defaults. It returns a
// [FieldError] for each value that could not be parsed.
func (in *Input) Resolve() (Config, []error) {
	c := in.defaults()
	var errs []error
	for _, a := range in.assigned {
		err := a.err
		s := in.Settings.Find(a.Name)
		if s.Var == nil {
			err = a.apply(s.Value(&c))
		}
		for _, one := range Flatten(err) {
			errs = append(errs, &FieldError{Flag: a.Name, Msg: one.Error() + s.otherFlagHint(a.Value), unread: true})
		}
	}
	if c.Nodes > smr.MaxNodes { // The defaults and the checks of other settings take time and memory for each node.
		msg := fmt.Sprintf(nodesOutOfRange, c.Nodes, smr.MaxNodes)
		if s := in.Settings.Find("count"); s != nil && !s.Hidden && in.HasFlag("nodes") { // -n is the count of hey and ab.
			msg += fmt.Sprintf("; for a number of commands, use --count %d", c.Nodes)
		}
		errs = append(errs, &FieldError{Flag: "nodes", Msg: msg, unread: true})
		c.Nodes = smr.MaxNodes
	}
	if err := in.selectTrace(&c); err != nil {
		errs = append(errs, &FieldError{Flag: "rate-file", Msg: err.Error(), unread: true})
	}
	in.Settings.derive(&c, in.IsSet)
	c.followCount()
	c.Service.InsecureIsVariable = c.Insecure && len(c.Endpoints) > 0 && !in.HasFlag("insecure")
	if c.System != "" {
		c.addProtocol(c.System+suffix, in.IsSet)
	}
	if c.Exec != "" {
		c.addProtocol(smr.ExecName, in.IsSet)
	}
	c.NoFailover = c.IsRunning() && in.IsSet("fault") && len(c.Faults) == 0
	c.StatesUsualTimeout = c.IsRunning() && in.IsSet("timeout") && c.Timeout == usualTimeout
	if len(c.Protocols) == 1 {
		c = c.WithClientsOf(c.Protocols[0])
	}
	return c, errs
}

// addProtocol adds a protocol that another setting selects. It replaces the default protocol.
func (c *Config) addProtocol(name string, isSet IsSet) {
	if !isSet("protocol") {
		c.Protocols = nil
	}
	if !slices.Contains(c.Protocols, name) {
		c.Protocols = append(slices.Clip(c.Protocols), name)
	}
}

// read resolves the input and starts the list of its errors.
func (in *Input) read() (Config, *refusals) {
	c, unread := in.Resolve()
	r := &refusals{errs: append(unread, in.misnamed...), refused: map[string]bool{}}
	for _, err := range unread {
		r.refused[err.(*FieldError).Flag] = true
	}
	return c, r
}

// Config resolves and validates the configuration of a run. The error joins all problems, each with
// the origin of its value, and includes others, which are the caller's own errors about the command
// line.
func (in *Input) Config(protocols []smr.Protocol, others ...error) (Config, error) {
	c, r := in.read()
	in.chooseLinearizableReads(&c, protocols)
	in.checkLoad(&c, r)
	if in.IsSet("listen") && !r.refused["nodes"] {
		r.add("listen", c.checkListen(protocols))
	}
	if in.IsSet("proposers") {
		r.add("proposers", c.checkOneProposer(protocols))
	}
	if !r.refused["loss"] && !r.refused["network"] {
		r.add("packets", in.checkPacketsChoice(&c, protocols))
	}
	if !r.refused["rate"] && !r.refused["rate-file"] && !r.refused["phase"] {
		r.add("rate", in.checkExistingLoad(&c, protocols))
	}
	in.checkZeros(&c, r)
	r.addConsequences(in.withHints(&c, c.Validate(protocols)))
	if !r.refused["fault"] && !r.refused["nodes"] && !r.refused["duration"] && !r.refused["topology"] {
		_, err := c.Schedule()
		r.addFaults(Flatten(err))
	}
	err := in.Locate(append(append(r.errs, in.CheckWritten()), others...)...)
	if err == nil && in.observer != nil {
		in.observer(&c)
	}
	return c, err
}

// checkLoad rejects conflicting descriptions of the load.
func (in *Input) checkLoad(c *Config, r *refusals) {
	both := func(a, b string) bool {
		return in.IsSet(a) && in.IsSet(b) && !r.refused[a] && !r.refused[b]
	}
	if both("rate", "clients") {
		r.errs = append(r.errs, fmt.Errorf("%s and %s cannot be combined: a rate sends commands regardless of responses (open loop), while each client waits for its response (closed loop)",
			in.Origin("rate").Text, in.Origin("clients").Text))
	}
	for _, name := range []string{"rate", "clients", "duration"} {
		if both("phase", name) {
			r.errs = append(r.errs, fmt.Errorf("%s and %s cannot be combined: phases define an open loop, including its rates and duration",
				in.Origin("phase").Text, in.Origin(name).Text))
			r.refused[name] = true
		}
	}
	for _, name := range []string{"rate", "clients", "phase"} {
		if both("rate-file", name) {
			r.errs = append(r.errs, fmt.Errorf("%s and %s cannot be combined: a recorded load is an open loop with its own rates",
				in.Origin("rate-file").Text, in.Origin(name).Text))
			r.refused[name] = true
		}
	}
	for _, name := range TraceSelectors() {
		if in.IsSet(name) && !in.IsSet("rate-file") {
			r.add(name, errors.New("applies only to a recorded load; add --rate-file"))
		}
	}
	if r.refused["rate-file"] { // The times of faults cannot be checked without the length of the trace.
		r.refused["duration"] = true
	}
	if in.IsSet("arrival") && c.Rate == 0 && !slices.ContainsFunc(openLoopSettings, in.IsSet) {
		r.add("arrival", errors.New("applies only to an open loop; add --rate, such as --rate 10k/s"))
	}
}

// checkOneProposer rejects an explicit --proposers one if it would be ignored: the clients of a protocol
// of the run use the nearest replica, and no other protocol follows the setting.
func (c *Config) checkOneProposer(known []smr.Protocol) error {
	nearest := c.withRouting(known, smr.ToNearest)
	if c.Proposers != "one" || len(nearest) == 0 || len(c.withRouting(known, smr.ToAny)) > 0 {
		return nil
	}
	return fmt.Errorf(`"one" does not apply to %s, whose clients use the nearest replica; to send all commands to one replica, use --topology and name one region in --client-regions`, nearest[len(nearest)-1])
}

// checkZeros rejects an explicit 0 for the settings where 0 means "not set".
func (in *Input) checkZeros(c *Config, r *refusals) {
	const noQuorum = "0 is not a valid quorum size; use at least 1, or omit the setting for its default"
	for _, zero := range []struct{ name, msg string }{
		{"q1", noQuorum}, {"q2", noQuorum}, {"repeat", "0 is out of range: use 1 to 10000"},
	} {
		if in.IsSet(zero.name) && !r.refused[zero.name] && in.Settings.Find(zero.name).Value(c).String() == "0" {
			r.add(zero.name, errors.New(zero.msg))
		}
	}
}

// withHints adds a spelling suggestion to errors about settings with a fixed list of choices.
func (in *Input) withHints(c *Config, err error) []error {
	errs := Flatten(err)
	for i, err := range errs {
		f, ok := err.(*FieldError)
		if !ok {
			continue
		}
		s := in.Settings.Find(f.Flag)
		if s == nil || len(s.Choices) == 0 {
			continue
		}
		if value := s.Value(c).String(); !slices.Contains(s.Choices, value) {
			errs[i] = &FieldError{Flag: f.Flag, Msg: f.Msg + s.ChoiceHint(value), After: f.After}
		}
	}
	return errs
}

func (c *Config) checkListen(known []smr.Protocol) error {
	if !c.runsOnlyOn(known, capability.TCPNetwork.Backends()) {
		return errors.New(c.Refusal(known, capability.ListenAddress))
	}
	if c.Network != NetworkTCP {
		return errors.New("applies only to TCP; add --network tcp")
	}
	_, port, err := splitHostPort(c.Listen)
	if err != nil {
		return fmt.Errorf("%q is not host:port, such as 127.0.0.1:7000", c.Listen)
	}
	n, err := strconv.Atoi(port)
	if err != nil || n < 1 || n > 65535 {
		return fmt.Errorf("%q is not a port from 1 to 65535, such as 127.0.0.1:7000", port)
	}
	if replicas := c.Replicas(); n+replicas-1 > 65535 {
		return fmt.Errorf("%d nodes starting at port %d would need ports above 65535", replicas, n)
	}
	return nil
}

// CheckDir returns an error if --dir is set and is not a directory.
func (in *Input) CheckDir() error {
	if !in.IsSet("dir") {
		return nil
	}
	c, _ := in.Resolve()
	return CheckDirectory(c.Dir)
}

// CheckDirectory returns an error if dir, the value of --dir, is not a directory.
func CheckDirectory(dir string) error {
	switch info, err := os.Stat(dir); {
	case err != nil:
		return wrong("dir", "%q: %v", dir, fserr.Cause(err))
	case !info.IsDir():
		return wrong("dir", "%q is not a directory", dir)
	}
	return nil
}
