package hub

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"syscall"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/node/disk"
)

// Services returns the services of this package, as the values of local.Services.
func Services() map[string]func(ctx context.Context, args []string, ready func(string)) error {
	return map[string]func(context.Context, []string, func(string)) error{
		Service: serveHub, nodeService: serveNode, initService: serveInit,
		disk.Service: disk.Serve, disk.SharedService: disk.ServeShared, disk.ExecService: disk.ExecWithSyncs,
	}
}

// service returns the command that runs a service of this program, without variables of the environment.
func service(name string, args ...string) *exec.Cmd {
	return &exec.Cmd{Path: "/proc/self/exe", Args: append([]string{Program, "node", name}, args...), Env: []string{}, Stderr: os.Stderr}
}

// What the harness passes to the hub, besides the usual three files.
const (
	ControlFile = 3 // the socket on which it asks for connections
	ProgramFile = 4 // this program
)

const bridge = "hub"

// serveHub makes the network and starts the nodes. It returns when one of them has ended.
func serveHub(ctx context.Context, _ []string, _ func(string)) error {
	// The nodes must not inherit these, nor what the harness itself has inherited.
	if err := unix.CloseRange(ControlFile, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC); err != nil {
		return fmt.Errorf("mark inherited file descriptors close-on-exec: %w", err)
	}
	control, err := socket(ControlFile)
	if err != nil {
		return fmt.Errorf("open the control socket inherited from capsize: %w", err)
	}
	var all Cluster
	if err := json.NewDecoder(os.Stdin).Decode(&all); err != nil {
		return fmt.Errorf("read the cluster configuration: %w", err)
	}
	go func() {
		answerRequests(ctx, control)
		os.Exit(0) // the harness has ended
	}()
	if err := makeBridge(all); err != nil {
		return fmt.Errorf("create the network: %w", err)
	}
	if all.IsProject {
		if err := makeProjectDisks(all); err != nil {
			return fmt.Errorf("create the disks: %w", err)
		}
	}
	ended := make(chan error)
	for i, n := range all.Nodes {
		if err := startNode(all, i, ended); err != nil {
			return fmt.Errorf("start %s: %w", n.Name, err)
		}
	}
	return <-ended
}

func makeBridge(all Cluster) error {
	hub := &netlink.Bridge{LinkAttrs: netlink.LinkAttrs{Name: bridge}}
	if err := netlink.LinkAdd(hub); err != nil {
		return err
	}
	address := &net.IPNet{IP: cmp.Or(all.Gateway, Gateway).AsSlice(), Mask: net.CIDRMask(all.network().Bits(), 32)}
	return errors.Join(netlink.AddrAdd(hub, &netlink.Addr{IPNet: address}), netlink.LinkSetUp(hub))
}

// startNode starts the first process of a node in namespaces of its own, and connects it to the bridge.
func startNode(all Cluster, i int, ended chan<- error) error {
	cmd := service(nodeService)
	cmd.Stdout = os.Stdout
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS |
			syscall.CLONE_NEWIPC,
	}
	input, err := cmd.StdinPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	go func() { ended <- fmt.Errorf("the agent on %s exited: %v", all.Nodes[i].Name, cmd.Wait()) }()
	hub, err := netlink.LinkByName(bridge)
	if err != nil {
		return err
	}
	cable := &netlink.Veth{
		LinkAttrs: netlink.LinkAttrs{Name: fmt.Sprint("node", i+1), MasterIndex: hub.Attrs().Index},
		PeerName:  nodeLink, PeerNamespace: netlink.NsPid(cmd.Process.Pid),
	}
	if err := errors.Join(netlink.LinkAdd(cable), netlink.LinkSetUp(cable)); err != nil {
		return fmt.Errorf("connect the node to the network: %w", err)
	}
	return errors.Join(json.NewEncoder(input).Encode(nodeInput{all, i}), input.Close())
}

// answerRequests connects to addresses for the harness until that is gone. Each request has a socket for the answer.
func answerRequests(ctx context.Context, control *net.UnixConn) {
	for {
		address, answer, err := Receive(control)
		if err != nil || answer == nil {
			return
		}
		go connect(ctx, address, answer)
	}
}

// connect answers with a connection or the text of an error. It gives up when the harness does.
func connect(ctx context.Context, address string, file *os.File) {
	answer, err := net.FileConn(file)
	_ = file.Close()
	if err != nil {
		return
	}
	defer func() { _ = answer.Close() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = answer.Read(make([]byte, 1))
		cancel()
	}()
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address)
	if err != nil {
		_, _ = answer.Write([]byte(err.Error()))
		return
	}
	defer func() { _ = conn.Close() }()
	_ = Send(answer.(*net.UnixConn), "", conn.(*net.TCPConn))
}
