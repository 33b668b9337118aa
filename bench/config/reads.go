package config

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// GroupReads is the help heading of the settings for key-value workloads.
const GroupReads = "Reads and keys"

// The number of records and the record size, in bytes, of the stock YCSB workloads.
const (
	ycsbRecords    = 1000
	ycsbRecordSize = 1000
)

// defaultClockDrift is the default of --max-clock-drift.
const defaultClockDrift = 0.05

// readSettings are the settings of key-value workloads. The defaults of --keys and --size depend
// on them.
var readSettings = Settings{
	lostWritesSetting,
	{
		Name: "mix", Group: GroupReads, Key: "workload.mix",
		Help: "run a YCSB workload on a key-value store: ycsb-a (50% reads), ycsb-b (95%), ycsb-c (100%), ycsb-d (95%, of recent inserts) or ycsb-f (read-modify-write)",
		Kind: "name", Example: "ycsb-b", DefaultHelp: "-", Choices: workload.MixNames(),
		Field:  func(c *Config) any { return (*mixValue)(&c.Mix) },
		Needs:  needsNothing,
		Except: except(idleTrials),
	},
	{
		Name: "read-mode", Group: GroupReads, Key: "cluster.read-mode",
		Help: "how reads are served: through the 'log', by the leader after a quorum round trip ('index') or under a 'lease', or by the nearest replica, which asks the leader first ('follower') or does not ('stale')",
		Kind: "mode", Example: "index", DefaultHelp: "log", Choices: words(smr.ReadModes()),
		Field: func(c *Config) any { return (*string)(&c.ReadMode) },
		Needs: lists.Map(smr.ReadModes(), func(mode smr.ReadMode) Need {
			return Need{Capability: capability.Reads(mode), Value: string(mode)}
		}),
		Derive: defaultReadMode,
		Except: except(idleTrials),
	},
	{
		Name: "read-ratio", Group: GroupReads, Key: "workload.read-ratio",
		Help: "run a key-value workload in which this share of the operations are reads",
		Kind: "percent", Example: "95%", DefaultHelp: "set by --mix; with only --read-mode, 100%, or 50% with --exec",
		Field:  func(c *Config) any { return (*percent)(&c.ReadRatio) },
		Needs:  needsNothing,
		Derive: defaultReadRatio,
		Except: except(idleTrials),
	},
	{
		Name: "conflicts", Group: GroupReads, Key: "workload.conflicts",
		Help: "send this share of the commands to one hot key, and give each client its own keys for the others. With --mix, it replaces the key distribution",
		Kind: "percent", Example: "2%", DefaultHelp: "-",
		Field:  func(c *Config) any { return optionalPercent{&c.Conflicts} },
		Needs:  needsNothing,
		Except: except(idleTrials),
	},
	{
		Name: "key-distribution", Group: GroupReads, Key: "workload.key-distribution",
		Help: "how a key-value workload chooses keys: 'uniform', 'zipfian' (a few hot keys) or 'latest' (recently inserted keys are hot)",
		Kind: "name", Example: "zipfian", DefaultHelp: "none; in a key-value workload, that of --mix, or zipfian with --zipf-skew, or else uniform",
		Choices: words(workload.KeyDistributions()),
		Field:   func(c *Config) any { return (*string)(&c.KeyDistribution) },
		Needs:   needsNothing,
		Derive:  defaultKeyDistribution,
		Except:  except(idleTrials),
	},
	skewSetting,
	{
		Name: "max-clock-drift", Group: GroupReads, Key: "cluster.max-clock-drift",
		Help: "how much faster or slower than real time a clock may run; leases are shortened to allow for it. Needs --read-mode lease",
		Kind: "percent", Example: "1%", DefaultHelp: "5%",
		Field:   func(c *Config) any { return (*percent)(&c.MaxClockDrift) },
		Needs:   needsNothing,
		Derive:  defaultMaxClockDrift,
		Applies: func(c *Config) bool { return c.ReadMode == smr.ReadLease },
		Except:  except(idleTrials),
	},
	{
		Name: "apply-latency", Group: GroupReads, Key: "cluster.apply-latency",
		Help:    "time that the state machine takes to apply each write",
		Example: "100us", Default: "0s",
		Field:  func(c *Config) any { return &c.ApplyLatency },
		Needs:  needs(capability.ApplyLatency),
		Except: except(simpleTrials),
	},
}

// mixValue is the value of --mix. [Config.Validate] checks the name.
type mixValue string

func (v *mixValue) Set(s string) error {
	if strings.EqualFold(s, "ycsb-e") {
		return errors.New("ycsb-e needs range scans, which the key-value store does not have; use one of " + strings.Join(workload.MixNames(), ", "))
	}
	*v = mixValue(s)
	return nil
}
func (v *mixValue) String() string { return string(*v) }
func (*mixValue) Type() string     { return "text" }

// percent is a fraction from 0 to 1. It is written as 95% or 0.95, and printed as 95%.
type percent float64

func (p *percent) Set(s string) error {
	v, err := workload.ParseProbability(s)
	if err == nil {
		*p = percent(v)
		return nil
	}
	if _, err := workload.ParseProbability(s + "%"); err == nil {
		return fmt.Errorf("%s needs a percent sign; did you mean %[1]s%%?", s)
	}
	return fmt.Errorf("%q is not a percentage from 0%% to 100%%", s)
}

func (p percent) String() string {
	// Moving the decimal point in the text avoids the rounding error of a multiplication.
	hundredths, _ := strconv.ParseFloat(strconv.FormatFloat(float64(p), 'f', -1, 64)+"e2", 64)
	return strconv.FormatFloat(hundredths, 'f', -1, 64) + "%"
}
func (*percent) Type() string { return "percent" }

// words converts a list of named strings for [Setting.Choices].
func words[T ~string](values []T) []string {
	return lists.Map(values, func(v T) string { return string(v) })
}

// KeyValue reports whether the run has a key-value workload, in which replicas store real values
// and reads return them.
func (c *Config) KeyValue() bool {
	return c.Mix != "" || c.ReadRatio > 0 || c.KeyDistribution != "" || c.ZipfSkew != nil || c.ReadMode != "" || c.AllowLostWrites
}

// Operations returns the operations of the key-value workload, or the zero Mix if there is none.
func (c *Config) Operations() workload.Mix {
	if !c.KeyValue() {
		return workload.Mix{}
	}
	named, _ := workload.NamedMix(c.Mix)
	mix := workload.Mix{Reads: c.ReadRatio, Writes: named.Writes, Keys: cmp.Or(c.KeyDistribution, c.usualDistribution())}
	if c.ZipfSkew != nil {
		mix.HasSkew, mix.Skew = true, *c.ZipfSkew
	}
	return mix
}

func defaultReadRatio(c *Config, _ IsSet) {
	if named, ok := workload.NamedMix(c.Mix); ok {
		c.ReadRatio = named.Reads
	} else if c.ReadMode != "" && c.Exec != "" {
		c.ReadRatio = execReadRatio
	} else if c.ReadMode != "" {
		c.ReadRatio = 1
	}
}

// defaultKeyDistribution also marks a run with --read-ratio 0% as a key-value workload.
func defaultKeyDistribution(c *Config, isSet IsSet) {
	if c.KeyValue() || isSet("read-ratio") {
		c.KeyDistribution = c.usualDistribution()
	}
}

// usualDistribution returns the key distribution that applies if none is set.
func (c *Config) usualDistribution() workload.KeyDistribution {
	if named, ok := workload.NamedMix(c.Mix); ok && c.Conflicts == nil {
		return named.Keys
	}
	if c.ZipfSkew != nil && c.Conflicts == nil && !c.AllowLostWrites {
		return workload.Zipfian
	}
	return workload.Uniform
}

func defaultMaxClockDrift(c *Config, _ IsSet) {
	if c.ReadMode == smr.ReadLease {
		c.MaxClockDrift = defaultClockDrift
	}
}

// AmbiguousShares returns a warning for each share or probability that was given as a bare 1. That is a fraction,
// and means 100%, although the user may have meant 1%.
func (in *Input) AmbiguousShares() (warnings []string) {
	for _, a := range in.assigned {
		s := in.Settings.Find(a.Name)
		if v, err := strconv.ParseFloat(strings.TrimSpace(a.Value), 64); err != nil || v != 1 || s.Var != nil {
			continue
		}
		if kind := s.Value(new(Config)).Type(); kind == "percent" || kind == "probability" {
			warnings = append(warnings, fmt.Sprintf("%s: %s means 100%%; for one in a hundred, write 1%%", a.Origin.Text, a.Value))
		}
	}
	return warnings
}

// chooseLinearizableReads replaces the mode that [linearizable] usually stands for, if a protocol of c lacks it.
func (in *Input) chooseLinearizableReads(c *Config, known []smr.Protocol) {
	acceptsLog := slices.ContainsFunc(in.assigned, func(a Assignment) bool { return a.orLog })
	lacksIndex := func(s capability.System) bool { return !s.Has(capability.Reads(smr.ReadIndex)) }
	if acceptsLog && c.ReadMode == smr.ReadIndex && slices.ContainsFunc(c.Systems(known), lacksIndex) {
		c.ReadMode = smr.ReadLog
	}
}
