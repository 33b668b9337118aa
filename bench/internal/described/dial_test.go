package described

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestSilentAddressDoesNotHideTheNext(t *testing.T) {
	attempt := func(ctx context.Context, ip string) (net.Conn, error) {
		switch ip {
		case "accepts":
			conn, _ := net.Pipe()
			return conn, nil
		case "silent":
			<-ctx.Done()
		}
		return nil, errors.New(ip)
	}
	for ips, want := range map[string]time.Duration{
		"accepts silent": 0, "refuses accepts": 0, "silent refuses silent accepts": 2 * nextAddressDelay, "silent refuses": connectLimit,
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), connectLimit)
			defer cancel()
			_, err := dialAny(ctx, strings.Fields(ips), attempt)
			if took := time.Since(began); took != want || (err == nil) != strings.Contains(ips, "accepts") {
				t.Errorf("%s: got the error %v after %v, want the end after %v", ips, err, took, want)
			}
		})
	}
}
