// Command probe reports what a container looks like from the inside. It is static, so it runs in any image.
//
//	probe        prints the facts about the process and its files
//	probe all    also prints those that need the whole project to be up
//	probe wait   returns when the container listens on a port
package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"log"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// request is the test's probeRequest.
var request struct {
	Paths, Names, Containers, Command []string
	Volatile                          string
}

var facts = map[string]string{}

func main() {
	if slices.Contains(os.Args, "wait") {
		// Docker's resolver listens on 127.0.0.11.
		listener := regexp.MustCompile(`(?m)^ *\d+: \w*([^7].|7[^F]):\w+ \S+ 0A `)
		for !listener.MatchString(read("/proc/net/tcp") + "\n" + read("/proc/net/tcp6")) {
			time.Sleep(100 * time.Millisecond)
		}
		return
	}

	if err := json.Unmarshal([]byte(read("/probe/request.json")), &request); err != nil {
		log.Fatal(err)
	}
	noteProcess()
	noteKernel()
	for _, path := range request.Paths {
		noteFiles(path)
	}
	if slices.Contains(os.Args, "all") {
		noteNames()
		if len(request.Command) > 0 {
			output, err := exec.Command(request.Command[0], request.Command[1:]...).CombinedOutput()
			facts["command"] = fmt.Sprint(string(output), err)
		}
	}

	fmt.Println("probe begins")
	for key, value := range facts {
		fmt.Printf("probe: %x\n", key+"\x00"+value) // encoded, because capsize redacts secrets in logs
	}
}

func read(name string) string {
	text, _ := os.ReadFile(name)
	return strings.TrimSpace(string(text))
}

func noteProcess() {
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		facts["env "+name] = value
	}
	facts["directory"], _ = os.Getwd()
	facts["hostname"], _ = os.Hostname()
	facts["umask"] = fmt.Sprintf("%o", syscall.Umask(0))
	groups, _ := os.Getgroups()
	facts["user"] = fmt.Sprint(os.Getuid(), os.Getgid(), groups)

	// A key such as "kernel Uid" is about the server.
	status := regexp.MustCompile(`(?m)^(Name|Uid|Gid|Groups|NoNewPrivs|Seccomp|Cpus_allowed_list|CapEff|CapBnd):(.*)$`)
	for _, field := range status.FindAllStringSubmatch(read("/proc/1/status"), -1) {
		value := strings.TrimSpace(field[2])
		if !strings.HasPrefix(field[1], "Cap") {
			facts["kernel "+field[1]] = value
			continue
		}
		set, _ := strconv.ParseUint(value, 16, 64)
		for capability := range 64 {
			if set>>capability&1 == 1 {
				facts[fmt.Sprint("kernel ", field[1], " ", capability)] = "set"
			}
		}
	}
	output, _ := os.Readlink("/proc/1/fd/1")
	facts["kernel terminal"] = fmt.Sprint(strings.HasPrefix(output, "/dev/pts/"))
}

// settings has the files of both versions of cgroups.
var settings = strings.Fields(`
	/proc/1/limits /proc/sys/kernel/domainname /proc/sys/kernel/msgmax /proc/sys/net/core/somaxconn /proc/sys/net/ipv4/tcp_keepalive_time
	/proc/sys/net/ipv4/ip_unprivileged_port_start /proc/sys/net/ipv4/ping_group_range /proc/sys/net/ipv4/tcp_retries2
	/sys/fs/cgroup/memory/memory.limit_in_bytes /sys/fs/cgroup/memory/memory.memsw.limit_in_bytes /sys/fs/cgroup/pids/pids.max
	/sys/fs/cgroup/cpu/cpu.cfs_quota_us /sys/fs/cgroup/cpu/cpu.shares
	/sys/fs/cgroup/memory.max /sys/fs/cgroup/memory.swap.max /sys/fs/cgroup/pids.max /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu.weight`)

func noteKernel() {
	for _, name := range settings {
		facts["kernel "+filepath.Base(name)] += read(name)
	}
	facts["kernel default route"] = fmt.Sprint(regexp.MustCompile(`(?m)^\w+\s+0{8}\s`).MatchString(read("/proc/net/route")))
	facts["resolver attempts"] = regexp.MustCompile(`attempts:\d+`).FindString(read("/etc/resolv.conf"))

	const readOnly, noExec = 1, 8
	for _, path := range append(request.Paths, "/", "/dev/shm") {
		var mount syscall.Statfs_t
		if syscall.Statfs(path, &mount) != nil {
			continue
		}
		facts["read-only "+path] = fmt.Sprint(mount.Flags&readOnly != 0)
		facts["kernel noexec "+path] = fmt.Sprint(mount.Flags&noExec != 0)
		if path == "/dev/shm" || path == "/scratch" { // the projects' tmpfs
			facts["size "+path] = fmt.Sprint(mount.Blocks * uint64(mount.Bsize))
		}
	}
}

func noteFiles(top string) {
	volatile := regexp.MustCompile(request.Volatile)
	_ = filepath.Walk(top, func(name string, info fs.FileInfo, err error) error {
		if info == nil || request.Volatile != "" && volatile.MatchString(name) {
			return nil
		}
		owner := info.Sys().(*syscall.Stat_t)
		facts["owner "+name] = fmt.Sprint(owner.Uid, ":", owner.Gid)
		facts["mode "+name] = info.Mode().String()

		content, _ := os.Readlink(name)
		if info.Mode().IsRegular() {
			content = read(name)
		}
		const maxShown = 1000
		if len(content) > maxShown {
			content = fmt.Sprintf("%x", sha256.Sum256([]byte(content)))
		}
		facts["content "+name] = content
		return nil
	})
}

// noteNames notes to which containers each name leads.
func noteNames() {
	denyOtherNames()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	addresses := make([][]string, len(request.Names))
	var lookups sync.WaitGroup
	for i, name := range request.Names {
		lookups.Go(func() { addresses[i], _ = net.DefaultResolver.LookupHost(ctx, name) })
	}
	lookups.Wait()

	for i, name := range request.Names {
		var owners []string
		for _, address := range addresses[i] {
			owners = append(owners, ownerOf(address, addresses))
		}
		slices.Sort(owners)
		if len(owners) > 0 {
			facts["name "+name] = strings.Join(slices.Compact(owners), " ")
		}
	}

	for _, container := range request.Containers {
		for _, address := range addresses[slices.Index(request.Names, container)] {
			if names, _ := net.LookupAddr(address); len(names) > 0 {
				facts["reverse "+container] = names[0]
			}
		}
	}
}

// denyOtherNames is the DNS server to which the test sends Docker for names outside the project. Without it, each would time out.
func denyOtherNames() {
	conn, err := net.ListenPacket("udp", "127.0.0.54:53")
	if err != nil { // a native node may not, and has no need to
		return
	}
	go func() {
		const recursiveResponse, noSuchName = 0x81, 0x83
		for message := make([]byte, 4096); ; {
			n, from, err := conn.ReadFrom(message)
			if err != nil {
				return
			}
			message[2] = recursiveResponse
			message[3] = noSuchName
			_, _ = conn.WriteTo(message[:n], from)
		}
	}()
}

// ownerOf returns the container that has an address in any of its networks, or else the address.
func ownerOf(address string, addresses [][]string) string {
	for i, name := range request.Names {
		container, _, _ := strings.Cut(name, ".")
		if slices.Contains(request.Containers, container) && slices.Contains(addresses[i], address) {
			return container
		}
	}
	return address
}
