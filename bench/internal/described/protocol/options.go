package protocol

import "time"

// TLSMode says how a connection is protected. Each mode from TLSPreferred on is stricter than the one before.
type TLSMode uint8

// The modes.
const (
	TLSUnstated   TLSMode = iota
	TLSDisabled           // plain text
	TLSPreferred          // like TLSRequired, but in plain text if the server has no TLS
	TLSRequired           // it verifies the server only if an authority is given, and then like TLSVerifyCA
	TLSVerifyCA           // it verifies the authority of the server's certificate, but not its name
	TLSVerifyFull         // it verifies both
)

// Options are what a connection string says, apart from its addresses.
type Options struct {
	Login          // without TLS
	TLSMode        TLSMode
	ChecksName     *bool         // whether the name of the server is verified, if an option other than the mode says so
	CA, Cert, Key  string        // the paths of PEM files
	ConnectTimeout time.Duration // 0 if it is not given
	RequestTimeout time.Duration // how long the application's driver waits for a reply; 0 if it is not given
	PrimaryName    string        // the name under which Redis Sentinels monitor the primary
	SeeksPrimary   bool          // the application's driver skips the hosts that are not the primary
}
