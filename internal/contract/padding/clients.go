package padding

// A client embeds one of these types for each datatype whose values it pads. They are markers because the client in a target's
// description is never called.
type (
	// Registers marks a client that pads the value of each register.
	Registers struct{}
	// Lists marks a client that stores each list as one padded value.
	Lists struct{}
	// Queues marks a client that pads each element of a queue.
	Queues struct{}
	// Logs marks a client that pads each record of a log.
	Logs struct{}
)

func (Registers) padsRegisters() {}
func (Lists) padsLists()         {}
func (Queues) padsQueues()       {}
func (Logs) padsLogs()           {}

// QueueClient is a client that embeds [Queues].
type QueueClient interface{ padsQueues() }

// IsSupported reports whether a client pads the values of a workload's datatype.
func IsSupported(client any, datatype string) (pads bool) {
	switch datatype {
	case "register":
		_, pads = client.(interface{ padsRegisters() })
	case "list":
		_, pads = client.(interface{ padsLists() })
	case "queue":
		_, pads = client.(QueueClient)
	case "log":
		_, pads = client.(interface{ padsLogs() })
	}
	return pads
}
