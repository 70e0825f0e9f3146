// Command probe observes the operating system and prints one line for each observation. The lines do not depend on timing, ports or
// randomness, so a faithful simulation prints the same lines as Linux. When it has finished, probe serves the set workload.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	name     = flag.String("name", "n1", "the name of this node")
	allNodes = flag.String("nodes", "n1", "the names of all nodes, comma-separated")
	certFile = flag.String("cert", "", "a self-signed PEM certificate for the names of all nodes")
	keyFile  = flag.String("key", "", "the PEM key of the certificate")
	hostFile = flag.String("host", "", "observe only the sandbox; this JSON file describes what the test has created on the host")
)

const (
	// sectionTimeout bounds a section, so that one blocked call does not hide the other observations.
	sectionTimeout = 40 * time.Second
	// settleTime is long enough for a packet to arrive, or for a goroutine to block.
	settleTime = 50 * time.Millisecond
)

func main() {
	flag.Parse()
	if *hostFile != "" {
		section("sandbox", sandbox)
	} else {
		observeAll()
	}
	fmt.Println("probe finished")
	serve()
}

func observeAll() {
	// These sections change or observe the state of the whole process, so they run alone.
	section("process", process)
	section("directory", workingDirectory)
	section("signal", signals)
	section("runtime", goRuntime)
	section("descriptor", descriptors)

	sections := map[string]func(observer){
		"file": files, "name": fileNames, "metadata": metadata, "lock": locks, "mmap": mappings, "device": devices, "pipe": pipes,
		"timer": timers, "resolver": resolver, "interface": interfaces, "listener": listeners, "option": socketOptions,
		"raw": rawSockets, "unix": unixSockets, "udp": localDatagrams, "udp peer": peerDatagrams, "tls": secureConnections,
		"outside": outsideAddresses, "transfer": transfers, "attribute": attributes, "shared port": sharedPorts,
	}
	var group sync.WaitGroup
	for title, observe := range sections {
		group.Go(func() { section(title, observe) })
	}
	for _, r := range routes() {
		group.Go(func() { section(r.name+" client", r.runClient) })
		group.Go(func() { section(r.name+" server", r.runServer) })
	}
	group.Wait()

	if *name == "n1" {
		section("nettest", connSuite)
	}
}

// An observer prints one observation. The label must be unique within its section.
type observer func(label string, values ...any)

// within returns an observer whose labels start with the prefix.
func (see observer) within(prefix string) observer {
	return func(label string, values ...any) { see(prefix+": "+label, values...) }
}

func section(title string, observe func(observer)) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if problem := recover(); problem != nil {
				fmt.Printf("probe failed in %s: %v %q\n", title, problem, debug.Stack())
			}
		}()
		observe(func(label string, values ...any) {
			fmt.Printf("observed %s: %s = %s\n", title, label, describe(values))
		})
	}()

	select {
	case <-done:
	case <-time.After(sectionTimeout):
		fmt.Printf("probe failed in %s: timeout\n", title)
	}
}

// describe formats values. It leaves the addresses out of errors, because they contain ephemeral ports.
func describe(values []any) string {
	var parts []string
	for _, value := range values {
		switch v := value.(type) {
		case nil:
			value = "ok"
		case []byte, string:
			value = fmt.Sprintf("%q", v)
		case error:
			value = cause(v)
		}
		parts = append(parts, fmt.Sprint(value))
	}
	return strings.Join(parts, ", ")
}

func cause(err error) error {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return errno
	}
	if failed, ok := errors.AsType[*net.OpError](err); ok {
		return cause(failed.Err)
	}
	return err
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// opened keeps files and sockets reachable. Otherwise, the garbage collector would close them at unpredictable times.
var opened sync.Map

func must[T any](value T, err error) T {
	check(err)
	if closer, ok := any(value).(io.Closer); ok {
		opened.Store(closer, true)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }

// readSome returns the result of a single Read.
func readSome(r io.Reader, size int) (string, error) {
	buffer := make([]byte, size)
	n, err := r.Read(buffer)
	return string(buffer[:n]), err
}

func readExactly(r io.Reader, size int) (string, error) {
	buffer := make([]byte, size)
	n, err := io.ReadFull(r, buffer)
	return string(buffer[:n]), err
}

// interrupt starts a call that blocks, runs unblock, and returns the call's error.
func interrupt(call func() error, unblock func()) error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	select {
	case err := <-result:
		return fmt.Errorf("did not block: %s", describe([]any{err}))
	case <-time.After(settleTime):
	}
	unblock()
	return <-result
}

// nextNode returns the node to which this node connects. The nodes form a ring.
func nextNode() string {
	nodes := strings.Split(*allNodes, ",")
	return nodes[(slices.Index(nodes, *name)+1)%len(nodes)]
}

// serve keeps the sets in the memory of n1, to which the other nodes redirect.
func serve() {
	var mu sync.Mutex
	sets := map[string][]json.RawMessage{}
	http.HandleFunc("/sets/{key}", func(w http.ResponseWriter, r *http.Request) {
		if *name != "n1" {
			http.Redirect(w, r, "http://n1:8080"+r.URL.Path, http.StatusTemporaryRedirect)
			return
		}
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}

		mu.Lock()
		defer mu.Unlock()
		key := r.PathValue("key")
		if r.Method == http.MethodPost {
			sets[key] = append(sets[key], body)
			return
		}
		_ = json.NewEncoder(w).Encode(append([]json.RawMessage{}, sets[key]...))
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
