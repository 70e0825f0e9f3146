package rabbitmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/catchup"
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
//
// A queue's record may name a former leader, so every broker is tried. If none finds a leader, the queue's clients notice. The queues
// are examined concurrently, because the timeouts of a member's replicas would add up to more than commandTimeout.
const listLagging = `rabbitmqctl eval '
Applied = fun(Replica) ->
	case catch ra:local_query(Replica, {erlang, is_atom, []}, 2000) of
		{ok, {{Index, _}, _}, _} -> Index;
		{_Failure, _} -> 0
	end
end,
ReplicasOf = fun({Name, _}) ->
	Try = fun(Broker, []) -> [R || {ok, All, _} <- [ra:members({Name, Broker}, 1000)], R <- All]; (_, Found) -> Found end,
	lists:foldl(Try, [], [node() | nodes()])
end,
AddressOf = fun(Broker) ->
	Host = lists:last(string:split(atom_to_list(Broker), "@")),
	[inet:ntoa(IP) || {ok, IP} <- [inet:getaddr(Host, inet, 1000)]]
end,
Describe = fun(Queue) ->
	[io_lib:format("lagging ~s [~s] ~b ~b ~s~n", [Node, AddressOf(Node), At, Goal, element(4, amqqueue:get_name(Queue))]) ||
		[_ | _] = Replicas <- [ReplicasOf(amqqueue:get_pid(Queue))],
		Goal <- [lists:max(lists:map(Applied, Replicas))],
		{_, Node} = Replica <- lists:sort(Replicas),
		At <- [Applied(Replica)], At < Goal]
end,
Requests = [erpc:send_request(node(), fun() -> Describe(Queue) end) ||
	Queue <- rabbit_amqqueue:list(), amqqueue:get_type(Queue) == rabbit_quorum_queue],
io:put_chars([erpc:receive_response(Request) || Request <- Requests]), ok.'`

var laggingLine = regexp.MustCompile(`(?m)^lagging \S*@(\S+) \[(\S*)\] (\d+) (\d+) (.*)$`)

// commandNotFound is the exit code of the shell.
const commandNotFound = 127

// replicaCheck compares the replicas of the clusters of one Spec, which several runs may share. The zero value is ready to use.
type replicaCheck struct {
	hasWorked atomic.Bool
	reported  atomic.Pointer[nodes.Cluster] // the latest cluster whose run was told that rabbitmqctl fails
}

// current returns nil if the members' replicas of all quorum queues have caught up. If rabbitmqctl has never worked, it reports that to
// the run and returns nil, because waiting would not help and the run may still find a violation.
func (r *replicaCheck) current(ctx context.Context, c *nodes.Cluster) error {
	if len(c.Members()) < 2 {
		return nil
	}

	var failure error
	for _, n := range c.Members() {
		output, err := n.Shell(ctx, listLagging, n.Server().Env)
		if err == nil {
			r.hasWorked.Store(true)
			return firstLag(output, c.NameOf)
		}
		if ctx.Err() != nil {
			return fmt.Errorf("rabbitmqctl did not finish comparing the replicas on %s", n.Name())
		}
		failure = cmp.Or(failure, fmt.Errorf("rabbitmqctl failed on %s: %w", n.Name(), err))
	}
	if r.hasWorked.Load() {
		return failure
	}

	if r.reported.Swap(c) != c {
		const prefix = "the queues' replicas were not compared, because "
		if errors.Is(failure, nodes.CommandError{Code: commandNotFound}) { // other brokers speak AMQP too
			c.Members()[0].Note(prefix + "the brokers have no rabbitmqctl")
		} else {
			c.ReportOmitted(prefix + failure.Error())
		}
	}
	return nil
}

// firstLag returns the lag of the first member in the output of listLagging, or nil. Its position is the sum over its lagging replicas.
func firstLag(output string, memberOf func(host string) string) error {
	var lag catchup.Lag
	for _, fields := range laggingLine.FindAllStringSubmatch(output, -1) {
		host, address, at, goal, queue := fields[1], fields[2], fields[3], fields[4], fields[5]
		member := cmp.Or(memberOf(host), memberOf(address)) // a damaged node is no member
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
