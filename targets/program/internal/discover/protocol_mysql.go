package discover

import (
	"encoding/binary"
	"net"
)

// A packet of MySQL has a length of three bytes, a sequence number, and a payload whose first byte is its type.
const (
	mysqlHeaderSize = 4

	mysqlHandshake  = 0x0a
	mysqlAuthSwitch = 0xfe
	mysqlError      = 0xff
)

func isMySQLHandshake(data []byte) bool { return isMySQLPacket(data, 0, mysqlHandshake) }

// isMySQLRefusal reports whether a server greets with an error, such as that the host may not connect.
func isMySQLRefusal(data []byte) bool { return isMySQLPacket(data, 0, mysqlError) }

// isMySQLPacket reports whether data begins with a whole packet that has this sequence number and type.
func isMySQLPacket(data []byte, sequence, kind byte) bool {
	if len(data) <= mysqlHeaderSize {
		return false
	}
	length := int(data[0]) | int(data[1])<<8 | int(data[2])<<16
	return length > 0 && length <= len(data)-mysqlHeaderSize && data[3] == sequence && data[mysqlHeaderSize] == kind
}

// finishMySQLHandshake logs in without a password, and expects to be denied. The server blocks a host after max_connect_errors
// abandoned handshakes, but does not count denied logins.
func finishMySQLHandshake(conn net.Conn) {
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

	response := roundTrip(conn, mysqlPacket(1, login))
	if isMySQLPacket(response, 2, mysqlAuthSwitch) {
		roundTrip(conn, mysqlPacket(3, nil))
	}
}

// mysqlPacket frames a payload of less than 256 bytes.
func mysqlPacket(sequence byte, payload []byte) string {
	return string(append([]byte{byte(len(payload)), 0, 0, sequence}, payload...))
}
