package dialect

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/secret"
)

const manual = "docs/your-system/running-clusters.md"

var optionName = regexp.MustCompile(`^[A-Za-z][\w.-]*$`)

// Apply adds the parameters of a string to o. It skips a value that is [secret.Mask]. Its error names all refused options.
func (d *Dialect) Apply(o *protocol.Options, parameters []Parameter) error {
	var refusals []string
	for _, p := range parameters {
		if d.knows(p.Name) {
			continue
		}
		if !optionName.MatchString(p.Name) || p.Value == "" { // It may be the rest of a password.
			return errors.New("an option is not NAME=VALUE; in a URL, write an & in a value as %26")
		}
		refusals = append(refusals, p.Name+": "+d.explainUnknown(p.Name))
	}
	hasUnknown := refusals != nil
	for _, row := range d.options {
		given := lists.Filter(parameters, func(p Parameter) bool { return isAmong(p.Name, row.names) && p.Value != secret.Mask })
		if given == nil {
			continue
		}
		err := row.apply(o, given[0].Value)
		if other := lists.Find(given, func(p Parameter) bool { return p.Value != given[0].Value }); other != nil {
			err = fmt.Errorf("gets a second value from %s; give only one", other.Name)
		}
		if errors.Is(err, errProtective) {
			refusals = append(refusals, given[0].Name+": "+d.explainProtective())
		} else if err != nil {
			refusals = append(refusals, given[0].Name+": "+err.Error())
		}
	}
	if refusals != nil {
		return d.refuse(refusals, hasUnknown)
	}
	if d.verifiesName(o) {
		o.TLSMode = protocol.TLSVerifyFull
	}
	return nil
}

// knows reports whether an option is applied or harmless.
func (d *Dialect) knows(name string) bool {
	return isAmong(name, d.harmless) || slices.Contains(d.applied(), name)
}

// applied returns all spellings of the options that are applied.
func (d *Dialect) applied() []string {
	return lists.FlatMap(d.options, func(row option) []string { return strings.Fields(row.names) })
}

// verifiesName reports whether the driver verifies the name of the server although its mode may not say so.
func (d *Dialect) verifiesName(o *protocol.Options) bool {
	switch {
	case o.TLSMode == protocol.TLSDisabled:
		return false
	case o.ChecksName != nil:
		return *o.ChecksName
	}
	return o.CA != "" && d.caVerifiesName
}

// refuse returns the error with a line for each refused option.
func (d *Dialect) refuse(refusals []string, listsOptions bool) error {
	text := "consbench cannot apply these options of " + d.Name + ":\n  " + strings.Join(refusals, "\n  ")
	if listsOptions && d.options != nil {
		text += "\nIt applies " + strings.Join(d.applied(), ", ") + "."
	}
	return errors.New(text + "\nSee " + manual + ".")
}

// protective matches the names of options that may protect a connection or its login, in any driver.
var protective = regexp.MustCompile(
	`(?i)ssl|tls|cert|verif|auth|crypt|secur|trust|cipher|crl|key|pass|peer|sasl|scram|gss|krb|kerberos|token|binding`)

// explainUnknown says what to do with an option that the dialect lacks.
func (d *Dialect) explainUnknown(name string) string {
	switch own := d.ownSpelling(name); {
	case own != "":
		return "write " + own + " instead, also in your application"
	case isAmong(name, "host port hostaddr addr socket unix_socket"):
		return "give each host as HOST:PORT before the database, or after host= in the keyword form"
	case isAmong(name, "service passfile"):
		return "consbench reads no files of the driver; put their values into the string"
	case protective.MatchString(name):
		return d.explainProtective()
	}
	return "remove it if the run may differ from your application in that"
}

// explainProtective must not advise to remove the option, because the login might then go to a server that the
// application would not trust.
func (d *Dialect) explainProtective() string {
	return "may protect the connection; the strictest protection that consbench has is " + d.VerifyOption +
		", with --cacert for a private CA"
}

// ownSpelling returns the dialect's option for one that is misspelled or belongs to another driver, or "".
func (d *Dialect) ownSpelling(name string) string {
	switch key := simplify(name); {
	case isAmong(key, "targetsessionattrs targetservertype"):
		return d.PrimaryOption
	case isAmong(key, "connecttimeout socketconnecttimeout dialtimeout"):
		return d.ConnectOption
	case isAmong(key, "sockettimeout readtimeout commandtimeout"):
		return d.RequestOption
	}
	for _, own := range d.applied() {
		if simplify(own) == simplify(name) {
			return own
		}
	}
	return ""
}

// simplify returns a name in lower case, and without the characters that separate its words.
func simplify(name string) string {
	return strings.NewReplacer("-", "", "_", "", " ", "").Replace(strings.ToLower(name))
}
