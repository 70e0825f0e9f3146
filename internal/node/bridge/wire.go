package bridge

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
)

// Service is the name of [Serve] as a service.
const Service = "maelstrom"

// The ports of a bridge.
const (
	Port     = 7075 // for the harness
	peerPort = 7076 // for other bridges
)

// The first line that the harness writes on a connection to [Port].
const (
	// Attach makes the connection the bridge's link to the harness. The harness then writes messages for the program, and an
	// empty line once the program is initialized. Each line from the bridge begins with a tag.
	Attach = "attach"
	// Clock asks for the node's wall clock, in milliseconds since the epoch.
	Clock = "clock"
	// Unlinked asks for the comma-separated names of the other nodes to which the bridge has never been connected.
	Unlinked = "unlinked"
)

// The tags of the lines that a bridge writes to the harness. The first line is TagNew or TagRunning alone.
const (
	TagNew     = 'N' // the program has received no message yet
	TagRunning = 'R' // the program has received messages through an earlier connection
	TagOutput  = 'O' // the rest of the line is a line of the program's standard output
	TagTooLong = 'L' // the program wrote a line of more than MaxLine bytes
	TagBacklog = 'B' // the program has more than MaxBacklog bytes of unread messages
)

// Limits in bytes.
const (
	MaxLine    = 8 << 20
	MaxBacklog = 32 << 20 // of a [Queue]
)

// Message is a message of Maelstrom's protocol.
type Message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

// Parse reads a message. Its error says what is wrong with the line, without quoting it.
func Parse(line []byte) (Message, error) {
	var m Message
	err := json.Unmarshal(line, &m)
	switch {
	case errors.As(err, new(*json.SyntaxError)):
		return m, errors.New("it is not valid JSON")
	case err != nil || m.Src == "" || m.Dest == "":
		return m, errors.New(`it is not an object with the non-empty strings "src" and "dest"`)
	case !bytes.HasPrefix(m.Body, []byte("{")):
		return m, errors.New(`its "body" is missing or is not an object`)
	}
	return m, nil
}

// Lines returns a scanner for lines of about [MaxLine] bytes at most, plus the given number. It discards a last line that has no
// newline, because the writer was interrupted.
func Lines(r io.Reader, extra int) *bufio.Scanner {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, MaxLine+extra)
	lines.Split(func(data []byte, _ bool) (int, []byte, error) { return bufio.ScanLines(data, false) })
	return lines
}
