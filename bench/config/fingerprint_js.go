package config

// Fingerprint returns "" in the browser build, which produces no result files.
func (c *Config) Fingerprint(string) string { return "" }

// StoredFingerprint is like Fingerprint.
func (c Config) StoredFingerprint(string) string { return "" }
