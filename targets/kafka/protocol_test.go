package kafka

import (
	"slices"
	"testing"
)

// viewOf returns the view of a cluster with the brokers 1 to 4.
func viewOf(partitions ...partition) view {
	return view{addresses: map[brokerID]string{1: "a", 2: "b", 3: "c", 4: "d"}, partitions: partitions}
}

func ledBy(name topic, leader brokerID) partition {
	return partition{topic: name, hasLeader: true, leader: leader}
}

func TestTheLeaderIsThatOfTheFirstTopicOrOfMostPartitions(t *testing.T) {
	offsets := partition{topic: "__consumer_offsets", isInternal: true, hasLeader: true, leader: 4}
	for name, c := range map[string]struct {
		view view
		want brokerID // 0 if there is none
	}{
		"the first topic":      {viewOf(ledBy("orders", 3), ledBy("orders", 3), ledBy(leadingTopic, 2)), 2},
		"during its election":  {viewOf(ledBy("orders", 3), partition{topic: leadingTopic}), 0},
		"an application":       {viewOf(ledBy("orders", 2), ledBy("orders", 3), ledBy("mail", 3), offsets, offsets, offsets), 3},
		"before it has topics": {viewOf(), 1},
	} {
		if got, isElected := c.view.leader(); got != c.want || isElected != (c.want != 0) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAReplicaIsInSyncOnlyIfItIsForEveryTestedPartition(t *testing.T) {
	replicas := []brokerID{1, 2, 3}
	whole := partition{topic: leadingTopic, replicas: replicas, inSync: replicas}
	for name, c := range map[string]struct {
		other partition
		want  []brokerID
	}{
		"a follower lags":            {partition{topic: topicOf("k1"), replicas: replicas, inSync: []brokerID{1, 3}}, []brokerID{3}},
		"offsets have one replica":   {partition{isInternal: true, replicas: []brokerID{1}, inSync: []brokerID{1}}, nil},
		"offsets are on other nodes": {partition{isInternal: true, replicas: []brokerID{4}, inSync: []brokerID{4}}, []brokerID{2, 3}},
		"an application's topic":     {partition{topic: "orders", replicas: replicas, inSync: []brokerID{1}}, []brokerID{2, 3}},
	} {
		if got := viewOf(whole, c.other).inSyncBeside(1); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
