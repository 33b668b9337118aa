//go:build !unix

package program

import "errors"

func readNow(uintptr, []byte) (int, error) { return 0, errors.ErrUnsupported }
