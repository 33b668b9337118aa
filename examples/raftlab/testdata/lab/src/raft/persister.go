package raft

import "sync"

// Persister has the methods of the lab's persister, and keeps its contents only in memory.
type Persister struct {
	lock     sync.Mutex
	contents [2]string
}

func MakePersister() *Persister { return new(Persister) }

func (p *Persister) Save(state, snapshot []byte) {
	p.lock.Lock()
	defer p.lock.Unlock()
	p.contents = [2]string{string(state), string(snapshot)}
}

func (p *Persister) Copy() *Persister {
	p.lock.Lock()
	defer p.lock.Unlock()
	return &Persister{contents: p.contents}
}

func (p *Persister) ReadRaftState() []byte { return []byte(p.Copy().contents[0]) }
func (p *Persister) ReadSnapshot() []byte  { return []byte(p.Copy().contents[1]) }
