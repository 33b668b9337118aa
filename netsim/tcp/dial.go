package tcp

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/support/rejectlog"
	"github.com/consbench/consbench/bench/support/sockerr"
)

// dialLoop connects to q, and reconnects whenever necessary until the port is closed.
func (p *port) dialLoop(q *peer) {
	opt := &p.net.opt
	rng := rand.New(rand.NewPCG(opt.Seed, uint64(p.id)<<32|uint64(q.id)))
	wait := opt.BackoffMin
	for p.ctx.Err() == nil {
		addr, moved := p.net.lookup(q.id)
		c, err := p.dial(q, addr)
		if err == nil {
			wait = opt.BackoffMin
			p.net.refusals.Forget(q.id.String())
			<-c.over
		} else if errors.Is(err, ErrRefused) {
			wait = opt.BackoffMax // an immediate retry would be refused too
			p.net.refuse(q.id.String(), err, fmt.Errorf("tcp: connection from %v to %v at %s: %w", p.id, q.id, addr, err))
		} else if Exhausted(err) {
			opt.Report(fmt.Errorf("tcp: %v cannot connect to %v: %w", p.id, q.id, err))
		}
		// Wait a random time between wait/2 and wait, so that peers that lost the same node
		// do not all reconnect at once.
		pause := time.NewTimer(wait/2 + time.Duration(rng.Int64N(int64(wait/2)+1)))
		select {
		case <-p.ctx.Done():
		case <-pause.C:
			wait = min(2*wait, opt.BackoffMax)
		case <-moved:
			wait = opt.BackoffMin
		}
		pause.Stop()
	}
}

// Exhausted reports whether err means that the process or the machine has run out of file
// descriptors, memory or ports. Retrying may keep failing for as long as those resources
// are in use.
func Exhausted(err error) bool {
	return slices.ContainsFunc([]syscall.Errno{syscall.EMFILE, syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM, syscall.EADDRNOTAVAIL},
		func(no syscall.Errno) bool { return sockerr.Is(err, no) })
}

func (p *port) dial(q *peer, addr string) (*conn, error) {
	opt := &p.net.opt
	d := Dialer(opt.HandshakeTimeout)
	d.KeepAlive = -1
	if opt.Source != nil {
		d.LocalAddr = &net.TCPAddr{IP: opt.Source(p.id)}
	}
	nc, err := d.DialContext(p.ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	sock := nc.(*net.TCPConn)
	if !p.track(sock) {
		reset(sock)
		return nil, net.ErrClosed
	}
	stream := net.Conn(sock)
	if opt.TLS != nil {
		stream = newTLSConn(sock, tls.Client, opt.TLS.Client(addr))
	}
	g := greeting{from: p.id, to: q.id, cluster: opt.Cluster, protocol: opt.Protocol}
	if err = p.exchange(sock, func() error {
		if _, err := stream.Write(g.encode()); err != nil {
			return err
		}
		fields, err := readEnvelope(stream)
		if err != nil {
			return err
		}
		return decodeAnswer(fields)
	}); err != nil {
		p.untrack(sock)
		reset(sock)
		return nil, err
	}
	return p.join(q, sock, stream)
}

// handleIncoming performs the handshake of an incoming connection.
func (p *port) handleIncoming(sock *net.TCPConn) {
	var q *peer
	stream := net.Conn(sock)
	if t := p.net.opt.TLS; t != nil {
		stream = newTLSConn(sock, tls.Server, t.Server)
	}
	err := p.exchange(sock, func() error {
		fields, err := readEnvelope(stream)
		if err = explainTLS(err); isPlain(err) {
			stream = sock // reply in plain text, so that the dialer can read the reason
		}
		var g greeting
		if err == nil {
			g, err = decodeGreeting(fields)
		}
		reason := ""
		if err == nil {
			if reason = p.net.opt.refusalReason(g, p.id); reason != "" {
				err = fmt.Errorf("%w: %s", ErrRefused, reason)
			}
		} else if errors.Is(err, ErrRefused) {
			reason = err.Error()
		}
		if err == nil || reason != "" {
			if _, werr := stream.Write(encodeAnswer(reason)); err == nil {
				err = werr
			}
		}
		q = p.peers.Get(g.from)
		return err
	})
	if err != nil {
		if errors.Is(err, ErrRefused) {
			p.net.refuse(rejectlog.Host(sock.RemoteAddr()), err, fmt.Errorf("tcp: connection to node %v from %v: %w", p.id, sock.RemoteAddr(), err))
			// Closing a socket with unread data would reset the connection, and the reason
			// might be lost. The handshake deadline still applies.
			_ = sock.CloseWrite()
			_, _ = io.CopyN(io.Discard, sock, 4<<10)
		}
		p.untrack(sock)
		_ = sock.Close()
		return
	}
	_, _ = p.join(q, sock, stream)
}

// exchange runs a handshake, including that of TLS, under the handshake timeout.
func (p *port) exchange(sock *net.TCPConn, talk func() error) error {
	if err := sock.SetDeadline(time.Now().Add(p.net.opt.HandshakeTimeout)); err != nil {
		return err
	}
	if err := talk(); err != nil {
		return explainTLS(err)
	}
	return sock.SetDeadline(time.Time{})
}

// join makes sock the connection to q after a successful handshake. Frames are sent over
// stream.
func (p *port) join(q *peer, sock *net.TCPConn, stream net.Conn) (*conn, error) {
	_ = sock.SetNoDelay(true)
	if s, ok := stream.(*tlsConn); ok {
		s.enableBatching()
	}
	c, err := newConn(p, q, sock, stream)
	if err == nil && !p.attach(c) {
		err = net.ErrClosed
	}
	if err != nil {
		p.untrack(sock)
		reset(sock)
		return nil, err
	}
	return c, nil
}
