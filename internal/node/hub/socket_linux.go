package hub

import (
	"errors"
	"net"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// maxText is the longest text of a message: an address or an error.
const maxText = 1024

// socket returns the connection of a file that this process was started with.
func socket(fd uintptr) (*net.UnixConn, error) {
	file := os.NewFile(fd, "socket")
	defer func() { _ = file.Close() }()
	conn, err := net.FileConn(file)
	if err != nil {
		return nil, err
	}
	unixConn, is := conn.(*net.UnixConn)
	if !is {
		return nil, errors.Join(errors.New("not a Unix socket"), conn.Close())
	}
	return unixConn, nil
}

// Send sends a text and a file, which stays open here.
func Send(to *net.UnixConn, text string, file syscall.Conn) error {
	raw, err := file.SyscallConn()
	if err != nil {
		return err
	}
	var sent error
	err = raw.Control(func(fd uintptr) {
		_, _, sent = to.WriteMsgUnix([]byte(text+"\n"), unix.UnixRights(int(fd)), nil)
	})
	return errors.Join(err, sent)
}

// Receive receives what Send sent. There is no file if the other end has closed the connection, or sent only a text.
func Receive(from *net.UnixConn) (text string, file *os.File, err error) {
	buffer, rights := make([]byte, maxText), make([]byte, unix.CmsgSpace(4))
	n, extra, _, _, err := from.ReadMsgUnix(buffer, rights)
	if err != nil {
		return "", nil, err
	}
	messages, err := unix.ParseSocketControlMessage(rights[:extra])
	if err != nil || len(messages) == 0 {
		return string(buffer[:n]), nil, err
	}
	files, err := unix.ParseUnixRights(&messages[0])
	if err != nil || len(files) != 1 {
		return "", nil, errors.Join(errors.New("the message contains no file descriptor"), err)
	}
	unix.CloseOnExec(files[0])
	return string(buffer[:n-1]), os.NewFile(uintptr(files[0]), "received"), nil
}
