package redis

import (
	"cmp"
	"context"
	"fmt"
	"time"

	driver "github.com/gomodule/redigo/redis"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Protocol is how to talk to any server that speaks the protocol of Redis. If its nodes have roles, clients are taken
// to the primary.
func Protocol() nodes.Protocol {
	return nodes.Protocol{Name: "redis", Port: redisPort, Client: (*Client)(nil), Spec: func(a nodes.Access) nodes.Spec {
		s := server{port: a.Port}
		if a.User != "" {
			s.auth = append(s.auth, a.User)
		}
		if a.Password != "" {
			s.auth = append(s.auth, a.Password)
		}
		return nodes.Spec{Routed: a.Port, Leader: s.leader, LeaderOptional: true, Ready: s.ready, Dial: s.dial, Version: s.version, Clock: s.clock}
	}}
}

// server is a server of which only the protocol is known. It may lack the commands INFO, ROLE and MULTI.
type server struct {
	port int
	auth []any // the arguments of AUTH
}

// info returns a section of INFO, which is empty if the server lacks the command.
func (s server) info(ctx context.Context, n *nodes.Node, section string) (said map[string]string, err error) {
	err = asked(ctx, n.Port(s.port), func(l *line) error {
		text, _ := driver.String(l.Do("INFO", section))
		said = fields(text)
		return l.Err()
	}, s.auth...)
	return said, err
}

// leader returns the node that this one replicates, or else itself.
func (s server) leader(ctx context.Context, n *nodes.Node) (string, error) {
	said, err := s.info(ctx, n, "replication")
	if said["role"] == "slave" {
		return n.Cluster().NameOf(said["master_host"]), err
	}
	return n.Name(), err
}

func (s server) ready(ctx context.Context, n *nodes.Node) error {
	return asked(ctx, n.DialLeader, func(l *line) error {
		_, err := l.Do("GET", register("ready"))
		return err
	}, s.auth...)
}

func (s server) dial(ctx context.Context, n *nodes.Node) (harness.Client, error) {
	return newClient(ctx, func(ctx context.Context) (*line, error) {
		l, err := open(ctx, n.DialLeader, s.auth...)
		if err != nil {
			return nil, err
		}
		err = l.within(ctx, func() error {
			_ = l.Send("MULTI")
			_ = l.Send("ROLE")
			_, err := l.Do("EXEC")
			l.plain = err != nil && !refused(err)
			return l.Err()
		})
		if err != nil {
			return nil, fmt.Errorf("%w: connect: %w", harness.ErrNotApplied, err)
		}
		return l, nil
	}, 0)
}

func (s server) version(ctx context.Context, n *nodes.Node) (name, number string, err error) {
	said, err := s.info(ctx, n, "server")
	if number := said["valkey_version"]; number != "" {
		return "valkey", number, err
	}
	return "redis", said["redis_version"], err
}

func (s server) clock(ctx context.Context, n *nodes.Node) (time.Time, error) {
	var seconds, micros int64
	err := asked(ctx, n.Port(s.port), func(l *line) error {
		told, err := driver.Values(l.Do("TIME"))
		_, malformed := driver.Scan(told, &seconds, &micros)
		return cmp.Or(err, malformed)
	}, s.auth...)
	return time.Unix(seconds, micros*1000), err
}
