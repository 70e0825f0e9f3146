package raft

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	hraft "github.com/hashicorp/raft"
)

// isBlind reports whether the response to a write is known before it is applied.
func (r request) isBlind() bool {
	switch r.Op {
	case opCAS, opTxn, opTransfer, opDequeue, opAcquire, opRelease, opRemove, opAppendRecord, opDeleteRecord:
		return false
	default:
		return true
	}
}

// The operations that only planted bugs use.
const (
	opPutList     = "put-list"     // replaces a whole list; see bugs.lostAppend
	opPutBalances = "put-balances" // sets accounts; see bugs.lostUpdate
)

// state is the replicated state machine. Each datatype has its own keys. It can be read while it changes.
type state struct {
	mu       sync.RWMutex
	revision uint64 // index of the last command, including commands that changed nothing
	data     tables

	subscriptions map[uint64]*subscription // by client; they are not replicated
	bugs          bugs

	replica   replica   // nil if nobody compares
	remembers bool      // see bugs.failoverWrites
	undo      []request // the commands that undo the last writes of registers, oldest first
}

// replica is told which entries a node has applied. See virtual.Machine.
type replica interface {
	Applied(index uint64, entry []byte)
	Restored(index uint64)
	Removed(index uint64)
	Reached(place string)
}

// tables are the data by datatype and key.
type tables struct {
	Registers map[string]int64       `json:"registers"`
	Paddings  map[string]string      `json:"paddings,omitempty"` // of the registers that have one
	Counters  map[string]int64       `json:"counters"`
	Lists     map[string][]int64     `json:"lists"`
	Sets      map[string]*set        `json:"sets"`
	Queues    map[string][]int64     `json:"queues"`
	Locks     map[string]lock        `json:"locks"`
	Accounts  []int64                `json:"accounts"` // their balances
	Logs      map[string][]logRecord `json:"logs,omitempty"`
}

func newState() *state {
	return &state{subscriptions: map[uint64]*subscription{}, data: tables{
		Registers: map[string]int64{}, Paddings: map[string]string{}, Counters: map[string]int64{},
		Lists: map[string][]int64{}, Sets: map[string]*set{}, Queues: map[string][]int64{}, Locks: map[string]lock{},
		Accounts: newAccounts(), Logs: map[string][]logRecord{},
	}}
}

// Apply applies one committed entry. The library calls it in the order of the log.
func (s *state) Apply(entry *hraft.Log) any {
	var c request
	err := json.Unmarshal(entry.Data, &c)
	s.mu.Lock()
	defer s.mu.Unlock()
	r := response{}
	if err == nil {
		if s.remembers {
			s.remember(c)
		}
		r = s.data.changeAt(c, entry.Index)
	} else {
		r.Error = err.Error()
	}
	s.revision, r.Revision = entry.Index, entry.Index
	if s.replica != nil {
		s.replica.Applied(entry.Index, entry.Data)
	}
	return r
}

// change applies a write. The caller knows its revision.
func (t *tables) change(c request) response {
	switch c.Op {
	case opWrite:
		t.setRegister(c)
	case opCAS:
		value, found := t.Registers[c.Key]
		if mismatch := compare(value, found, c.Old); mismatch != "" {
			return answerTo(mismatch)
		}
		t.setRegister(c)
	case opAppend:
		t.Lists[c.Key] = append(t.Lists[c.Key], c.Value)
	case opPutList:
		t.Lists[c.Key] = c.Elements
	case opAdd:
		return t.add(c)
	case opRemove:
		return t.remove(c)
	case opEnqueue:
		t.Queues[c.Key] = append(t.Queues[c.Key], c.Value)
	case opDequeue:
		return t.dequeue(c)
	case opAcquire:
		return t.acquire(c)
	case opRelease:
		return t.release(c)
	case opIncrement:
		t.Counters[c.Key] += c.Value
	case opTxn:
		if mismatch := t.conflict(c.Expect); mismatch != "" {
			return answerTo(mismatch)
		}
		return response{Outcome: done, Txn: t.transact(c.Txn)}
	case opTransfer:
		return answerTo(t.transfer(c.From, c.To, c.Value))
	case opPutBalances:
		for i := 0; i+1 < len(c.Elements); i += 2 {
			t.Accounts[c.Elements[i]] = c.Elements[i+1]
		}
	default:
		return answerTo(fmt.Sprintf("unknown operation %q", c.Op))
	}
	return response{Outcome: done}
}

func (t *tables) setRegister(c request) {
	t.Registers[c.Key] = c.Value
	delete(t.Paddings, c.Key)
	if c.Padding != "" {
		t.Paddings[c.Key] = c.Padding
	}
}

// compare describes the mismatch between a register and what a compare-and-set expects; "" if there is none.
func compare(value int64, found bool, old int64) string {
	switch {
	case !found:
		return fmt.Sprintf("there is no value, expected %d", old)
	case value != old:
		return fmt.Sprintf("the value is %d, expected %d", value, old)
	default:
		return ""
	}
}

// read answers a read from the current state.
func (s *state) read(req request) response {
	s.mu.RLock()
	defer s.mu.RUnlock()
	r := s.data.read(req)
	r.Revision = s.revision
	return r
}

func (t *tables) read(req request) response {
	r := response{Outcome: done}
	switch req.Op {
	case opRead:
		r.Value, r.Found = t.Registers[req.Key]
		r.Padding = t.Paddings[req.Key]
	case opCounter:
		r.Value, r.Found = t.Counters[req.Key]
	case opList: // lists only grow or are replaced as a whole, so the response can share their elements
		r.Elements, r.Found = t.Lists[req.Key]
	case opMembers:
		if s := t.Sets[req.Key]; s != nil {
			r.Elements, r.Found = s.Elements, true
		}
	case opContains:
		r.Found = t.contains(req.Key, req.Value)
	case opTxn:
		r.Txn = t.transact(req.Txn)
	case opBalances: // balances change in place
		r.Elements, r.Found = slices.Clone(t.Accounts), true
	default:
		return response{Outcome: notApplied, Error: fmt.Sprintf("unknown operation %q", req.Op)}
	}
	return r
}

// Snapshot captures the state. It shares the elements of lists, sets, queues and logs, which never change in place.
func (s *state) Snapshot() (hraft.FSMSnapshot, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	data := s.data.clone()
	if s.bugs.lostDelete {
		data.dropDeletes()
	}
	return &snapshot{Revision: s.revision, Data: data}, nil
}

func (t *tables) clone() tables {
	sets := make(map[string]*set, len(t.Sets))
	for key, s := range t.Sets {
		sets[key] = &set{Elements: slices.Clip(s.Elements)}
	}
	return tables{
		Registers: maps.Clone(t.Registers), Counters: maps.Clone(t.Counters), Lists: clipped(t.Lists), Sets: sets,
		Queues: clipped(t.Queues), Locks: maps.Clone(t.Locks), Accounts: slices.Clone(t.Accounts), Logs: clipped(t.Logs),
		Paddings: maps.Clone(t.Paddings),
	}
}

// clipped copies a map whose lists only grow, so that both copies can share their elements.
func clipped[T any](lists map[string][]T) map[string][]T {
	copied := make(map[string][]T, len(lists))
	for key, list := range lists {
		copied[key] = slices.Clip(list)
	}
	return copied
}

// index rebuilds the parts of sets that snapshots leave out.
func (t *tables) index() {
	for _, s := range t.Sets {
		s.has = make(map[int64]bool, len(s.Elements))
		for _, element := range s.Elements {
			s.has[element] = true
		}
	}
}

// Restore replaces the state with a snapshot's.
func (s *state) Restore(from io.ReadCloser) error {
	defer from.Close()
	restored := snapshot{Data: newState().data}
	if err := json.NewDecoder(from).Decode(&restored); err != nil {
		return fmt.Errorf("restore a snapshot: %w", err)
	}
	restored.Data.index()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.revision, s.data = restored.Revision, restored.Data
	if s.bugs.snapshotGap {
		s.skipToRevision()
	}
	if s.replica != nil {
		s.replica.Restored(s.revision)
		s.replica.Reached("a node restored a snapshot")
	}
	return nil
}

// snapshot is the state at one revision.
type snapshot struct {
	Revision uint64 `json:"revision"`
	Data     tables `json:"data"`
}

// Persist writes the snapshot while the state goes on changing.
func (s *snapshot) Persist(sink hraft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		_ = sink.Cancel()
		return fmt.Errorf("write a snapshot: %w", err)
	}
	return sink.Close()
}

// Release does nothing.
func (*snapshot) Release() {}
