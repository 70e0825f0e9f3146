package replay

import (
	"time"
	"unsafe"
)

// RecordFile holds the [Note]s of a replay, in the directory of its run.
const RecordFile = "messages.raw"

// maxRecordedData limits the bytes of all messages in a record. Later messages are recorded without their content.
const maxRecordedData = 512 << 20

// Kind is the kind of a message.
type Kind uint8

// The kinds of messages. All but Datagram are parts of a connection.
const (
	Data     Kind = iota // the bytes of one write
	Connect              // SYN
	Accept               // SYN-ACK
	Refuse               // RST in response to SYN
	Close                // FIN
	Reset                // RST
	Datagram             // an unreliable message
)

// Fate is something that happens to a message.
type Fate uint8

// What can happen to a message. Partitions may block it several times.
const (
	Sent Fate = iota
	Blocked
	Arrived   // the data is in the receiver's socket
	Delivered // the receiver's process has taken it
	Dropped
	// Secret is about no message. Its note is followed by Recorded bytes: a placeholder, a zero byte and the value that it hides.
	Secret
)

// Note is an entry of [RecordFile]. If its fate is Sent, it is followed by a [Stream] and by Recorded bytes of content.
type Note struct {
	At       int64  // in nanoseconds since 1970
	Message  uint32 // counts from 1, in the order of sending
	Size     uint32
	Recorded uint32
	Fate     Fate
	Kind     Kind
	_        [2]byte
}

// Bytes returns the memory of the note, which is how [RecordFile] holds it.
func (n *Note) Bytes() []byte { return bytesOf(n) }

// Endpoint is a port of a node.
type Endpoint struct {
	Host string
	Port int
}

var (
	recordFD     = -1
	recordedData int
	lastMessage  uint32
	note         Note
	noteStream   Stream
)

// Send records a message from one node to another, and returns its number. Outside a simulation, it returns 0.
//
//go:norace
func Send(kind Kind, from, to Endpoint, data []byte) (message uint32) {
	if !active {
		return 0
	}

	lastMessage++
	note = Note{At: time.Now().UnixNano(), Message: lastMessage, Size: uint32(len(data)), Fate: Sent, Kind: kind}
	recordedData += len(data)
	if recordedData <= maxRecordedData {
		note.Recorded = note.Size
	}
	if recordFD < 0 {
		return lastMessage
	}

	noteStream = Stream{FromPort: int64(from.Port), ToPort: int64(to.Port)}
	copy(noteStream.From[:], from.Host)
	copy(noteStream.To[:], to.Host)
	write(recordFD, unsafe.Pointer(&note), unsafe.Sizeof(note))
	write(recordFD, unsafe.Pointer(&noteStream), unsafe.Sizeof(noteStream))
	write(recordFD, unsafe.Pointer(unsafe.SliceData(data)), uintptr(note.Recorded))
	return lastMessage
}

// Report records what happens to a message now. It ignores the number 0.
//
//go:norace
func Report(message uint32, fate Fate) {
	if message == 0 {
		return
	}
	note = Note{At: time.Now().UnixNano(), Message: message, Fate: fate}
	if recordFD >= 0 {
		write(recordFD, unsafe.Pointer(&note), unsafe.Sizeof(note))
	}
}

// NoteSecret records a secret that the run has learned, so that the reader of the record can redact it too.
//
//go:norace
func NoteSecret(value, placeholder string) {
	if !active {
		return
	}
	content := placeholder + "\x00" + value
	note = Note{Fate: Secret, Recorded: uint32(len(content))}
	if recordFD >= 0 {
		write(recordFD, unsafe.Pointer(&note), unsafe.Sizeof(note))
		write(recordFD, unsafe.Pointer(unsafe.StringData(content)), uintptr(len(content)))
	}
}

// withholdInterval is how often a message that is withheld beyond the load is offered again, so that a closed connection is noticed.
const withholdInterval = 100 * time.Millisecond

// Withholds returns 0 if a message may be delivered now, and otherwise how long the caller must wait before it asks again.
//
//go:norace
func Withholds(message uint32, from, to Endpoint) time.Duration {
	now := look()
	w := &order.Withhold
	matches := w.From.is(from.Host) && w.To.is(to.Host) && w.FromPort == int64(from.Port) && w.ToPort == int64(to.Port)
	if !matches || message < order.WithholdFrom || now < order.WithholdAt {
		return 0
	}
	if order.FinalReads {
		return max(order.EndAt-now, 0)
	}
	return max(order.EndAt-now, withholdInterval)
}
