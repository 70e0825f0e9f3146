package rabbitmq

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/targets/internal/catchup"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// Queues with these prefixes are temporary. A fault can leave one half created or half deleted, so their replicas are not compared.
const (
	readyPrefix = "capsize-ready-"
	churnPrefix = "capsize-churn-"
)

// commandTimeout allows rabbitmqctl to start its own virtual machine on a busy host.
const commandTimeout = 20 * time.Second

// listLagging prints the replicas of quorum queues that have not applied what another replica had applied just before. A replica that
// does not respond is at index 0. Each broker forwards requests to the queue's leader, so AMQP cannot show this.
const listLagging = `rabbitmqctl eval '
Applied = fun(Replica) ->
	case catch ra:local_query(Replica, {erlang, is_atom, []}, 1000) of
		{ok, {{Index, _}, _}, _} -> Index;
		{_Failure, _} -> 0
	end
end,
[io:format("lagging ~s ~b ~b ~s~n", [Node, At, Goal, element(4, amqqueue:get_name(Queue))]) ||
	Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) == rabbit_quorum_queue,
	{ok, Replicas, _} <- [ra:members(amqqueue:get_pid(Queue), 1000)],
	Goal <- [lists:max(lists:map(Applied, Replicas))],
	{_, Node} = Replica <- lists:sort(Replicas),
	At <- [Applied(Replica)], At < Goal], ok.'`

var laggingLine = regexp.MustCompile(`(?m)^lagging \S*@(\S+) (\d+) (\d+) (.*)$`)

// current returns nil if the members' replicas of all quorum queues have caught up, or if rabbitmqctl cannot be used on the first member.
func current(ctx context.Context, c *nodes.Cluster) error {
	if len(c.Members()) < 2 {
		return nil
	}
	first := c.Members()[0]
	output, err := first.Shell(ctx, listLagging, first.Server().Env)
	if err != nil && ctx.Err() == nil {
		first.Note("the queues' replicas were not compared, because rabbitmqctl failed: " + err.Error())
		return nil
	}
	if err != nil {
		return fmt.Errorf("rabbitmqctl did not finish on %s: %w", first.Name(), err)
	}
	return firstLag(output, c.NameOf)
}

// firstLag returns the lag of the first member in the output of listLagging, or nil. Its position is the sum over its lagging replicas.
func firstLag(output string, memberOf func(host string) string) error {
	var lag catchup.Lag
	for _, fields := range laggingLine.FindAllStringSubmatch(output, -1) {
		member, at, goal, queue := memberOf(fields[1]), fields[2], fields[3], fields[4]
		if member == "" || strings.HasPrefix(queue, readyPrefix) || strings.HasPrefix(queue, churnPrefix) {
			continue
		}
		if lag.Node == "" {
			lag.Node = member
			lag.Detail = fmt.Sprintf("the queue %s is at log index %s, but its replica on %s has applied %s entries", queue, goal, member, at)
		}
		if member == lag.Node {
			applied, _ := strconv.ParseUint(at, 10, 64) // the pattern admits only digits
			lag.Position.Applied += applied
		}
	}
	if lag.Node == "" {
		return nil
	}
	return lag
}
