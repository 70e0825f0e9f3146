package rabbitmq

import (
	"context"
	"fmt"

	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// adminCommands returns the commands that AMQP can express. The others of an operator need rabbitmqctl or the management plugin.
func (b *brokers) adminCommands() []nodes.AdminCommand {
	return []nodes.AdminCommand{
		{Name: "churn", Doc: "declare, fill, purge and delete another quorum queue, as other applications do", Run: b.churn},
	}
}

// churnMessages is the number of messages that churn publishes.
const churnMessages = 6

// churn uses a queue that shares the metadata and the write-ahead log with the queues under test. No checker sees its messages, so only a
// crash or harm to those queues is a finding. Each node has its own queue, which an interrupted command may have left behind.
func (b *brokers) churn(ctx context.Context, n *nodes.Node) (did string, err error) {
	queue := churnPrefix + n.Name()
	c := b.client(n)
	defer func() { _ = c.Close() }()

	if err := c.CreateQueue(ctx, queue); err != nil {
		return "", err
	}
	for value := range int64(churnMessages) {
		if _, err := c.Enqueue(ctx, queue, value); err != nil {
			// The queue exists, so the command has had an effect even if the message has not.
			return "", fmt.Errorf("cannot publish to %s: %v", queue, err)
		}
	}

	var purged int
	err = c.try(ctx, func(s *session) (err error) {
		if purged, err = s.channel.QueuePurge(queue, false); err != nil {
			return err
		}
		_, err = s.channel.QueueDelete(queue, false, false, false)
		return err
	})
	if err != nil {
		return "", fmt.Errorf("cannot remove %s: %v", queue, err)
	}
	return fmt.Sprintf("purged %s from the queue %s, and deleted it", prose.Counted(purged, "message"), queue), nil
}
