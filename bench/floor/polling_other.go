//go:build !linux

package floor

import "errors"

const canPoll = false

func (*cluster) startPolling(int) error { return errors.ErrUnsupported }
