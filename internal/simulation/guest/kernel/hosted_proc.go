//go:build linux && amd64 && !capsize_guest

package kernel

import (
	"fmt"
	"io"
	"maps"
	"math/bits"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// A node's /proc is an ordinary directory in memory, because the real one would reveal the host. Before a call uses a path in it, the
// kernel writes the files that the path may stand for.

const (
	clockTick  = 1e7 // the unit of times in /proc, in nanoseconds
	memoryKB   = memorySize >> 10
	residentKB = 16 << 10 // what every process appears to use
	pageKB     = 4
	mountTable = "root / ext4 ro 0 0\ndisk /data ext4 rw 0 0\n"
	cpuInfo    = "processor\t: 0\nmodel name\t: capsize\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\ncore id\t\t: 0\ncpu cores\t: 1\n"
)

// machineFiles has the content of the files about the whole node.
var machineFiles = map[string]func() string{
	"cpuinfo": func() string { return cpuInfo + "flags\t\t: " + host.ProcessorFlags() + "\n\n" },
	"loadavg": constant("0.00 0.00 0.00 1/1 1\n"),
	"meminfo": constant(fmt.Sprintf("MemTotal: %d kB\nMemFree: %d kB\nMemAvailable: %[2]d kB\nBuffers: 0 kB\nCached: 0 kB\nShmem: 0 kB\n"+
		"Active: 0 kB\nInactive: 0 kB\nSwapTotal: 0 kB\nSwapFree: 0 kB\n", memoryKB, memoryKB/2)),
	"mounts":  constant(mountTable),
	"net/tcp": listSockets,
	"stat": func() string {
		const idle = " 0 0 0 0 0 0 0 0 0 0\n"
		return fmt.Sprintf("cpu "+idle+"cpu0"+idle+"btime %d\n", (bootTime+wallOffset)/1e9)
	},
	"uptime": func() string { return fmt.Sprintf("%.2f 0.00\n", float64(now-bootTime)/1e9) },

	"sys/kernel/osrelease":     constant("6.1.0\n"),
	"sys/kernel/random/uuid":   randomUUID,
	"sys/kernel/pid_max":       constant("4194304\n"),
	"sys/net/core/somaxconn":   constant(fmt.Sprintln(maxBacklog)),
	"sys/vm/max_map_count":     constant("1048576\n"),
	"sys/vm/overcommit_memory": constant("1\n"),
}

func constant(text string) func() string { return func() string { return text } }

func randomUUID() string {
	var id [16]byte
	fillRandom(id[:])
	id[6] = id[6]&0x0f | 0x40 // version 4
	id[8] = id[8]&0x3f | 0x80
	return fmt.Sprintf("%x-%x-%x-%x-%x\n", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}

// processFiles has the content of the files in the directory of a process.
var processFiles = map[string]func(*Process) string{
	"cgroup":  func(*Process) string { return "0::/\n" },
	"cmdline": func(p *Process) string { return p.readReal("cmdline") },
	"comm":    func(p *Process) string { return p.Name + "\n" },
	"maps":    (*Process).listMappings,
	"mounts":  func(*Process) string { return mountTable },
	"mountinfo": func(*Process) string {
		return "1 1 0:1 / / ro - ext4 root ro\n2 1 0:2 / /data rw - ext4 disk rw\n"
	},
	"stat": func(p *Process) string {
		return fmt.Sprintf("%d (%s) S %d %[1]d %[1]d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %[4]d 0 %d %d %d%s\n", p.PID, p.Name, p.Parent,
			len(p.Threads), (p.started-bootTime)/clockTick, residentKB<<10, residentKB/pageKB, strings.Repeat(" 0", 28))
	},
	"statm": func(*Process) string { return fmt.Sprintf("%d %[1]d 0 0 0 0 0\n", residentKB/pageKB) },
	"status": func(p *Process) string {
		ids := strings.Repeat(fmt.Sprint("\t", userID), 4)
		return fmt.Sprintf("Name:\t%s\nState:\tS (sleeping)\nTgid:\t%d\nPid:\t%[2]d\nPPid:\t%d\nTracerPid:\t0\nUid:%s\nGid:%[4]s\n"+
			"VmSize:\t%d kB\nVmRSS:\t%[5]d kB\nThreads:\t%d\n", p.Name, p.PID, p.Parent, ids, residentKB, len(p.Threads))
	},
}

// mappedIdentity matches the device and the inode in a line of /proc/PID/maps.
var mappedIdentity = regexp.MustCompile(`(?m)^(\S+ \S+ \S+ )\S+ \d+ *`)

// listMappings leaves out the page that only some hosts have.
func (p *Process) listMappings() string {
	const vsyscall = "ffffffffff600000-"
	text, _, _ := strings.Cut(p.readReal("maps"), vsyscall)
	return mappedIdentity.ReplaceAllString(text, "${1}00:00 0 ")
}

func (p *Process) readReal(name string) string {
	fd, err := unix.Openat(host.RealProc, fmt.Sprint(p.RealPID, "/", name), unix.O_RDONLY, 0)
	if err != nil {
		return ""
	}
	real := os.NewFile(uintptr(fd), name)
	defer func() { _ = real.Close() }()
	text, _ := io.ReadAll(real)
	return string(text)
}

// refreshProc writes the files that a path may stand for, if it is in /proc. It returns the path with the pid in place of "self".
func refreshProc(path string) string {
	if path == "/dev/fd" || strings.HasPrefix(path, "/dev/fd/") {
		path = "/proc/self" + strings.TrimPrefix(path, "/dev")
	}
	if path != "/proc" && !strings.HasPrefix(path, "/proc/") {
		return path
	}

	name := strings.Trim(strings.TrimPrefix(path, "/proc"), "/")
	first, rest, _ := strings.Cut(name, "/")
	switch p := processNamed(first); {
	case p != nil:
		p.publish(rest)
		if rest != "" {
			return p.procDir() + "/" + rest
		}
		link(strconv.Itoa(current.process.PID), "/proc/self")
	case name == "":
		for _, p := range processes {
			p.publish("")
		}
	case machineFiles[name] != nil:
		publish("/proc/"+name, machineFiles[name]())
	}
	return path
}

func processNamed(name string) *Process {
	if name == "self" {
		return current.process
	}
	pid, _ := strconv.Atoi(name)
	if i := slices.IndexFunc(processes, func(p *Process) bool { return p.PID == pid }); i >= 0 {
		return processes[i]
	}
	return nil
}

func (p *Process) procDir() string { return "/proc/" + strconv.Itoa(p.PID) }

// publish writes one entry in the directory of the process, or the most commonly listed ones for "".
func (p *Process) publish(name string) {
	dir := p.procDir()
	switch first, _, _ := strings.Cut(name, "/"); first {
	case "":
		for _, file := range slices.Sorted(maps.Keys(processFiles)) {
			if file != "maps" {
				p.publish(file)
			}
		}
	case "exe":
		link(p.Executable, dir+"/exe")
	case "cwd":
		link(pathOf(p.dir.real), dir+"/cwd")
	case "task":
		_ = os.RemoveAll(dir + "/task")
		for _, id := range p.Threads {
			publish(fmt.Sprint(dir, "/task/", id, "/stat"), processFiles["stat"](p))
		}
	case "stat": // Redis reads it ten times a second, and it seldom changes
		if content := processFiles["stat"](p); content != p.publishedStat {
			p.publishedStat = content
			publish(dir+"/stat", content)
		}
	case "fd":
		p.publishDescriptors(name == "fd")
	default:
		if content := processFiles[name]; content != nil {
			publish(dir+"/"+name, content(p))
		}
	}
}

// publishDescriptors writes a link for each descriptor. If isListed, the links of closed descriptors are removed too.
func (p *Process) publishDescriptors(isListed bool) {
	dir := p.procDir() + "/fd"
	if isListed {
		_ = os.RemoveAll(dir)
	}
	for fd, d := range p.descriptors {
		if d != nil {
			link(describeObject(d.object), fmt.Sprint(dir, "/", fd))
		}
	}
}

func describeObject(o object) string {
	switch o := o.(type) {
	case named:
		return pathOf(o.realFile())
	case *socket:
		if o.family == pipeFamily {
			return "pipe:[1]"
		}
		return fmt.Sprintf("socket:[%d]", o.local.port) // the same number as in listSockets
	case *device:
		return "/dev/null"
	}
	return "anon_inode:[event]"
}

// listSockets returns /proc/net/tcp, with the sockets that listen.
func listSockets() string {
	text := "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode\n"
	for i, s := range boundSockets {
		if s.connection == listening && s.family != syscall.AF_UNIX {
			text += fmt.Sprintf("%4d: %08X:%04X 00000000:0000 %02X 00000000:00000000 00:00000000 00000000 %5d 0 %d 1 0 100 0 0 10 0\n",
				i, bits.ReverseBytes32(uint32(s.local.ip)), s.local.port, stateListening, userID, s.local.port)
		}
	}
	return text
}

// publish writes a file. If that fails, the caller finds no such file.
func publish(path, content string) {
	const flags = unix.O_WRONLY | unix.O_CREAT | unix.O_TRUNC
	fd, err := unix.Open(path, flags, 0o644)
	if err != nil {
		dir, _ := splitPath(path)
		_ = os.MkdirAll(dir, 0o755)
		fd, _ = unix.Open(path, flags, 0o644)
	}
	_, _ = unix.Write(fd, []byte(content))
	_ = unix.Close(fd)
}

func link(target, path string) {
	if old, _ := (place{atCurrentDir, path}).readLink(); string(old) == target {
		return
	}
	dir, _ := splitPath(path)
	_ = os.MkdirAll(dir, 0o755)
	_ = unix.Unlink(path)
	_ = unix.Symlink(target, path)
}

func removeFromProc(p *Process) { _ = os.RemoveAll(p.procDir()) }

// descriptorAt returns the descriptor of the current process that a path stands for, or nil.
func descriptorAt(path string) *descriptor {
	if fd := slices.Index([]string{"/dev/stdin", "/dev/stdout", "/dev/stderr"}, path); fd >= 0 {
		return lookUp(fd)
	}
	for _, dir := range []string{"/dev/fd/", "/proc/self/fd/"} {
		if name, isBelow := strings.CutPrefix(path, dir); isBelow {
			if fd, err := strconv.Atoi(name); err == nil {
				return lookUp(fd)
			}
		}
	}
	return nil
}

// ResolveProgram returns an absolute path for the program that the current process names in execve, unless it is relative to the working
// directory. It then also returns that directory.
func ResolveProgram(path string) (program, dir string) {
	if path == "/proc/self/exe" {
		return current.process.Executable, ""
	}
	lookedUp(place{current.process.dir.real, path})
	if !strings.HasPrefix(path, "/") {
		return path, pathOf(current.process.dir.real)
	}
	return path, ""
}
