package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"
)

// misbehave returns when the server should continue. A panic happens in a new goroutine, because package http recovers from others.
func misbehave(how string) {
	switch how {
	case "inotify":
		_, err := unix.InotifyInit1(0)
		go crashOn(err)
	case "ignored-option":
		check(unix.SetsockoptInt(newSocket(), unix.SOL_SOCKET, unix.SO_RCVLOWAT, 100))
		go crashOn(os.ErrInvalid)
	case "unused-timeout":
		setReceiveTimeout(newSocket())
	case "ignored-timeout":
		fd := newSocket()
		setReceiveTimeout(fd)
		go func() { _, _ = unix.Read(fd, make([]byte, 1)) }()
		time.AfterFunc(time.Second, func() { crashOn(os.ErrDeadlineExceeded) })
	case "remove-memory":
		check(unix.Madvise(mapShared(-1, unix.MAP_ANON), unix.MADV_REMOVE))
	case "remove-file-pages":
		fd := must(unix.Open("mapped", unix.O_CREAT|unix.O_RDWR, 0o600))
		check(unix.Madvise(mapShared(fd, 0), unix.MADV_REMOVE))
	case "one-segment":
		sendInSegments(segmentSize)
	case "two-segments":
		sendInSegments(segmentSize + 1)
	case "recvmmsg":
		_, _, errno := unix.Syscall6(unix.SYS_RECVMMSG, uintptr(newSocket()), 0, 0, 0, 0, 0)
		log.Print("recvmmsg: ", errno)
	case "refused":
		go crashOn(exchange())
	case "refused-with-fallback":
		log.Print("cannot exchange files: ", exchange())
	case "optional":
		_, err := unix.PidfdOpen(os.Getpid(), 0)
		go crashOn(err)
	case "exec":
		go crashOn(exec.Command("true").Run())
	case "panic":
		go crashOn(os.ErrInvalid)
	case "spin-atomic":
		spinOnAtomic(setLater())
	case "spin-gosched":
		for done := setLater(); !done.Load(); {
			runtime.Gosched()
		}
	case "spin-mutex":
		var mu sync.Mutex
		for done := setLater(); !done.Load(); {
			mu.Lock()
			mu.Unlock()
		}
	case "spin-clock":
		for start := time.Now(); time.Since(start) < spinTime; {
		}
	case "assert-fails":
		assert("always", "Always", "the set is small", false)
	case "assert-holds":
		assert("always", "Always", "the set is small", true)
		assert("sometimes", "Sometimes", "the set is empty", false)
		// The SDK reports this about itself in every simulated server.
		assert("always", "Always", "Go application under test compiled with CGO enabled", false)
	default:
		log.Fatal("unknown misbehavior ", how)
	}
	log.Print("continued after ", how)
}

func crashOn(err error) { check(err) }

func exchange() error {
	return unix.Renameat2(unix.AT_FDCWD, "log", unix.AT_FDCWD, "log", unix.RENAME_EXCHANGE)
}

func canCreateUnnamedFile() bool {
	file, err := os.OpenFile(".", unix.O_TMPFILE|os.O_WRONLY, 0o600)
	return err == nil && file.Close() == nil
}

func mapShared(fd, flags int) []byte {
	return must(unix.Mmap(fd, 0, os.Getpagesize(), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED|flags))
}

func newSocket() int { return must(unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)) }

func setReceiveTimeout(fd int) {
	check(unix.SetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Usec: 1000}))
}

const segmentSize = 512

func sendInSegments(size int) {
	fd := newSocket()
	check(unix.SetsockoptInt(fd, unix.SOL_UDP, unix.UDP_SEGMENT, segmentSize))
	check(unix.Sendto(fd, make([]byte, size), 0, &unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}, Port: 7000}))
}

const spinTime = 20 * time.Millisecond

// setLater returns a flag that a timer sets, so a goroutine that waits for the flag needs time to pass.
func setLater() *atomic.Bool {
	done := new(atomic.Bool)
	time.AfterFunc(spinTime, func() { done.Store(true) })
	return done
}

//go:noinline
func spinOnAtomic(done *atomic.Bool) {
	for !done.Load() {
	}
}

// openAssertions opens the output in each way in which a release of the SDK does, and in the other ways to start an empty file.
func openAssertions(path string) (*os.File, error) {
	for _, flag := range []int{os.O_APPEND, os.O_TRUNC} {
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|flag, 0o644)
		if err != nil {
			return nil, err
		}
		file.Close()
	}

	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, err
	}
	_, err = file.Seek(0, io.SeekStart)
	return file, errors.Join(err, file.Truncate(0), os.Truncate(path, 0), file.Sync())
}

// assert reports an assertion in the local output format of the Antithesis SDK. Like the SDK, it first declares the assertion with a
// record that was not hit. It discards both records if it cannot open its output.
func assert(kind, display, message string, condition bool) {
	file, err := openAssertions(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"))
	if err != nil {
		return
	}
	defer file.Close()
	for _, hit := range []bool{false, true} {
		check(json.NewEncoder(file).Encode(map[string]any{"antithesis_assert": map[string]any{
			"assert_type": kind, "display_type": display, "hit": hit, "must_hit": true, "condition": hit && condition,
			"message": message, "id": message,
			"location": map[string]any{"file": "misbehave.go", "function": "misbehave", "class": "main", "begin_line": 1},
		}}))
	}
}
