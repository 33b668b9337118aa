package consistency

import "github.com/consbench/consbench/bench/internal/encoding/command"

// replacement records that a write replaced a version.
type replacement struct {
	value           // the replaced version
	chain    uint64 // the first version of its chain
	previous uint64 // the version before it, unless it is the first
	until    int64  // the earliest response of an operation that comes after it in its chain

	by                 uint64 // the ID of the write
	call, acknowledged int64  // of the write; acknowledged is negative while it has no response
	op                 command.Op

	used bool // a stale read has returned it since it was last considered for eviction
}

// replacedBy returns the record of w replacing the last version of c.
func replacedBy(w *Operation, c chain, until int64) replacement {
	return replacement{
		value: value{w.Key, c.last}, chain: c.first, previous: c.previous, until: until,
		by: w.ID, call: w.Call, acknowledged: w.Return, op: w.Op,
	}
}

// write returns the operation that replaced the version.
func (r *replacement) write() Operation {
	return Operation{
		Client: int(command.Named(r.by).Session), Key: r.key, ID: r.by, Op: r.op, Expect: r.id,
		Call: r.call, Return: r.acknowledged, Found: r.id,
	}
}

// archive remembers a limited number of replaced versions. When it is full it evicts the oldest,
// except those that stale reads keep returning (the CLOCK algorithm).
type archive struct {
	all       []replacement
	at        map[value]int32
	limit     int
	hand      int   // the next candidate for eviction
	forgotten int64 // every evicted version was known to be replaced by this time; negative if there is none
}

func newArchive(limit int) archive {
	return archive{at: map[value]int32{}, limit: limit, forgotten: -1}
}

// add stores r. The result, like that of find, is valid until the next call of add.
func (a *archive) add(r replacement) *replacement {
	i := len(a.all)
	if i < a.limit {
		a.all = append(a.all, r)
	} else {
		for ; a.all[a.hand].used; a.hand = (a.hand + 1) % len(a.all) {
			a.all[a.hand].used = false
		}
		i, a.hand = a.hand, (a.hand+1)%len(a.all)
		a.forgotten = max(a.forgotten, a.all[i].until, a.all[i].acknowledged)
		delete(a.at, a.all[i].value)
		a.all[i] = r
	}
	a.at[r.value] = int32(i)
	return &a.all[i]
}

// find returns the record of a version, or nil.
func (a *archive) find(key uint32, id uint64) *replacement {
	if i, ok := a.at[value{key, id}]; ok {
		return &a.all[i]
	}
	return nil
}

// before returns the record of the version before r in its chain, or nil.
func (a *archive) before(r *replacement) *replacement {
	if r.id == r.chain {
		return nil
	}
	return a.find(r.key, r.previous)
}
