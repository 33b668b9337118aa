package described

import (
	"context"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// KeptConnection is a connection of the clients on which a running server has replied with an error. The clients replace
// their connections then, but many drivers do not.
type KeptConnection struct {
	server *Server
	write  request // its pool has only this connection
}

// keep takes a connection out of the pool of the writes. It returns nil unless the connection is idle there.
func (s *Server) keep(conn *protocol.Conn) *KeptConnection {
	p := s.write.pool
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	position := slices.Index(p.idle, conn)
	if position < 0 {
		return nil
	}
	p.idle = slices.Delete(p.idle, position, position+1)
	k := &KeptConnection{server: s, write: *s.write}
	k.write.pool = p.detach(conn)
	return k
}

// Write repeats the first acknowledged write of the trial, whose key the clients do not use. The answer is silent if the
// connection has ended. The deadline may be zero.
func (k *KeptConnection) Write(ctx context.Context, deadline time.Time) Answer {
	v := k.server.visit
	v.mu.Lock()
	operands := Operands{Key: v.firstKey, Value: firstValue}
	v.mu.Unlock()
	a := k.server.sendAndClassify(&k.write, &protocol.Call{Context: ctx, Deadline: deadline, Operands: operands})
	if a.Outcome == Unknown && a.IsSilent() {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.unansweredAt = time.Now()
	}
	return a
}

// Close closes the connection.
func (k *KeptConnection) Close() { k.write.pool.close() }
