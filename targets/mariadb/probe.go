package mariadb

import (
	"encoding/binary"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// A packet of MySQL has a length of three bytes, a sequence number, and a payload whose first byte is its type.
const (
	headerSize = 4

	handshakePacket  = 0x0a
	authSwitchPacket = 0xfe
	errorPacket      = 0xff
)

// isGreeting also accepts a server that greets with an error, such as that the host may not connect.
func isGreeting(data []byte) bool {
	return isPacket(data, 0, handshakePacket) || isPacket(data, 0, errorPacket)
}

// isPacket reports whether data begins with a whole packet that has this sequence number and type.
func isPacket(data []byte, sequence, kind byte) bool {
	if len(data) <= headerSize {
		return false
	}
	length := int(data[0]) | int(data[1])<<8 | int(data[2])<<16
	return length > 0 && length <= len(data)-headerSize && data[3] == sequence && data[headerSize] == kind
}

// finishHandshake logs in without a password, and expects to be denied. The server blocks a host after max_connect_errors
// abandoned handshakes, but does not count denied logins.
func finishHandshake(greeting []byte, send product.Sender) {
	if !isPacket(greeting, 0, handshakePacket) {
		return
	}

	const (
		protocol41, secureConnection, pluginAuth = 1 << 9, 1 << 15, 1 << 19
		maxPacketSize                            = 1 << 16
		utf8                                     = 33
		reservedBytes                            = 23
	)
	login := binary.LittleEndian.AppendUint32(nil, protocol41|secureConnection|pluginAuth)
	login = binary.LittleEndian.AppendUint32(login, maxPacketSize)
	login = append(login, utf8)
	login = append(login, make([]byte, reservedBytes)...)
	login = append(login, "capsize-probe\x00"+"\x00"+"mysql_native_password\x00"...) // the user, an empty password and its method

	response := send(framed(1, login))
	if isPacket(response, 2, authSwitchPacket) {
		send(framed(3, nil))
	}
}

// framed frames a payload of less than 256 bytes.
func framed(sequence byte, payload []byte) string {
	return string(append([]byte{byte(len(payload)), 0, 0, sequence}, payload...))
}
