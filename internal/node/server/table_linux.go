package server

import (
	"errors"
	"fmt"
	"strings"

	"github.com/google/nftables"
	"github.com/google/nftables/expr"
	"github.com/mdlayher/netlink"
	"golang.org/x/sys/unix"
)

// The names of the table and its chains. Arriving packets pass through "arrive", which injects the faults, and then
// through "arrived", which counts the packets that are left. A packet that was queued in "arrive" continues in
// "arrived". Leaving packets pass through "leave".
const (
	tableName = "capsize"

	chainArrive  = "arrive"
	chainOwn     = "own"     // called by arrive for the agents' packets, which are not counted
	chainInside  = "inside"  // called by arrive for packets of clients, while these are cut off
	chainArrived = "arrived" // has the next priority after arrive
	chainLeave   = "leave"
	chainOutside = "outside" // called by leave for packets to clients
)

// ruleBuffer is the socket buffer for a transaction and its responses, one for each rule.
const ruleBuffer = 4 << 20

// table is the agent's nftables table. It must not be used concurrently.
type table struct {
	conn   *nftables.Conn // kept open, because closing it takes the kernel several milliseconds
	table  *nftables.Table
	chains map[string]*nftables.Chain
}

type rule struct {
	chain string
	exprs []expr.Any
}

// makeTable creates the table. It replaces one that an earlier agent left in this namespace.
func makeTable() (*table, error) {
	t := &table{
		table:  &nftables.Table{Name: tableName, Family: nftables.TableFamilyINet},
		chains: map[string]*nftables.Chain{},
	}
	c, err := t.dial()
	if err != nil {
		return nil, fmt.Errorf("connect to nftables: %w", err)
	}
	c.AddTable(t.table)
	c.DelTable(t.table) // deleting a missing table fails, hence the line before
	c.AddTable(t.table)
	raw := *nftables.ChainPriorityRaw
	t.hook(c, chainArrive, nftables.ChainHookPrerouting, raw)
	t.hook(c, chainArrived, nftables.ChainHookPrerouting, raw+1)
	t.hook(c, chainLeave, nftables.ChainHookOutput, raw)
	for _, name := range []string{chainOwn, chainInside, chainOutside} {
		t.chains[name] = c.AddChain(&nftables.Chain{Name: name, Table: t.table})
	}
	if err := t.commit(c); err != nil {
		return nil, fmt.Errorf("create an nftables table: %w%s", err, hint(err))
	}
	return t, nil
}

// dial returns the netlink connection.
func (t *table) dial() (*nftables.Conn, error) {
	if t.conn != nil {
		return t.conn, nil
	}
	c, err := nftables.New(nftables.AsLasting(), nftables.WithSockOptions(func(c *netlink.Conn) error {
		return errors.Join(c.SetReadBuffer(ruleBuffer), c.SetWriteBuffer(ruleBuffer))
	}))
	if err == nil {
		t.conn = c
	}
	return c, err
}

// commit sends a transaction. After an error it closes the connection, because responses may still be under way on
// it.
func (t *table) commit(c *nftables.Conn) error {
	err := c.Flush()
	if err != nil {
		t.hangUp()
	}
	return err
}

func (t *table) hangUp() {
	if t.conn != nil {
		_ = t.conn.CloseLasting()
		t.conn = nil
	}
}

func (t *table) hook(c *nftables.Conn, name string, hook *nftables.ChainHook, priority nftables.ChainPriority) {
	t.chains[name] = c.AddChain(&nftables.Chain{
		Name: name, Table: t.table, Type: nftables.ChainTypeFilter, Hooknum: hook,
		Priority: nftables.ChainPriorityRef(priority),
	})
}

// hint returns the probable cause of an nftables error.
func hint(err error) string {
	switch {
	case errors.Is(err, unix.EPERM):
		return " (the agent needs CAP_NET_ADMIN in its network namespace)"
	case errors.Is(err, unix.EPROTONOSUPPORT), errors.Is(err, unix.EINVAL):
		return " (the kernel was probably built without nf_tables, or without its inet family)"
	case errors.Is(err, unix.ENOENT), errors.Is(err, unix.EOPNOTSUPP):
		return " (the kernel was probably built without this nftables feature)"
	}
	return ""
}

// replace replaces all rules in one transaction. It keeps the chains, the counters and the queued packets, which
// would be dropped with their hook.
func (t *table) replace(rules []rule) error {
	c, err := t.dial()
	if err != nil {
		return err
	}
	for _, name := range []string{chainArrive, chainOwn, chainInside, chainArrived, chainLeave, chainOutside} {
		c.FlushChain(t.chains[name])
	}
	for _, r := range rules {
		c.AddRule(&nftables.Rule{Table: t.table, Chain: t.chains[r.chain], Exprs: r.exprs})
	}
	if err := t.commit(c); err != nil {
		return fmt.Errorf("replace the nftables rules: %w%s", err, hint(err))
	}
	return nil
}

// addCounters creates the counters that do not exist yet.
func (t *table) addCounters(names []string) error {
	c, err := t.dial()
	if err != nil {
		return err
	}
	for _, name := range names {
		c.AddObj(&nftables.NamedObj{
			Table: t.table, Name: name, Type: nftables.ObjTypeCounter, Obj: &expr.Counter{},
		})
	}
	if err := t.commit(c); err != nil {
		return fmt.Errorf("create nftables counters: %w%s", err, hint(err))
	}
	return nil
}

func (t *table) readCounters() (map[string]int64, error) {
	c, err := t.dial()
	if err != nil {
		return nil, err
	}
	objects, err := c.GetNamedObjects(t.table)
	if err != nil {
		t.hangUp()
		return nil, fmt.Errorf("read the nftables counters: %w", err)
	}
	counted := map[string]int64{}
	for _, o := range objects {
		named, ok := o.(*nftables.NamedObj)
		if !ok || named.Table == nil || named.Table.Name != tableName {
			continue
		}
		if counter, ok := named.Obj.(*expr.Counter); ok {
			counted[strings.TrimRight(named.Name, "\x00")] = int64(counter.Bytes)
		}
	}
	return counted, nil
}

func (t *table) remove() error {
	c, err := t.dial()
	if err != nil {
		return err
	}
	defer t.hangUp()
	c.DelTable(t.table)
	return c.Flush()
}
