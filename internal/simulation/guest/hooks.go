package guest

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// hooks holds, by package and function, the statement that is inserted at the start of that function of the standard library.
// The statements call the code in the hooks directory.
var hooks = map[string]map[string]string{
	"runtime": {
		// Start-up must not depend on the host.
		"randinit":              "simInit()",
		"gcenable":              "defer simStart()",
		"getHugePageSize":       "return 0",
		"defaultGOMAXPROCSInit": "return",
		"vgetrandomInit":        "return",

		// There is one thread. The monitor thread, which has no P, is never started.
		"newm":                 `if pp == nil { return }; throw("capsize: a simulated process cannot start a thread")`,
		"GOMAXPROCS":           "return 1",
		"SetDefaultGOMAXPROCS": "return",
		"LockOSThread":         "return",
		"UnlockOSThread":       "return",
		"lockOSThread":         "return",
		"unlockOSThread":       "return",
		"notetsleepg":          "return simSleepOnNote(n, ns)",
		"setcpuprofilerate":    "return",
		"blockableSig":         "return false",
		"sighandler":           "if sig == _SIGVTALRM { simReportSpin(info, ctxt, gp) }",

		// The scheduler ends a step, and the seed decides whether a woken goroutine runs first or last.
		"findRunnable": "if gp := simSchedule(); gp != nil { return gp, false, false }",
		"beforeIdle":   "if gp := simWakePump(); gp != nil { return gp, false }",
		"runqput":      "next = next && cheaprand()&3 != 0",

		// The kernel replaces epoll.
		"netpollinit":  "return",
		"netpollopen":  "return simPollOpen(fd, unsafe.Pointer(pd))",
		"netpollclose": "simPollClose(fd); return 0",
		"netpoll":      "return gList{}, 0",
		"netpollBreak": "return",

		// Assembly code calls it before a system call that no other hook sees.
		"entersyscall": "simDirectCall()",

		// The runtime would take a simulated descriptor for a real one. A crash goes to the log in any case.
		"setCrashFD": "return ^uintptr(0)",

		// Scheduling points.
		"chansend1":        "simPoint()",
		"chanrecv1":        "simPoint()",
		"chanrecv2":        "simPoint()",
		"closechan":        "simPoint()",
		"selectgo":         "simPoint()",
		"time_runtimeNow":  "simPoint()",
		"time_runtimeNano": "simPoint()",

		// Page faults are expensive, and a run is short: memory comes in huge pages and is never returned.
		"sysAllocOS": "if p := simAllocMetadata(n); p != nil { return p }",
		"sysMapOS":   "if simMapHeap(v, n) { return }",
		"bgscavenge": "c <- 1; return",
	},
	"runtime/coverage": {
		"initHook": "simDescribe(); return", // the coordinator reads the counters, because a node that is killed could not write them
	},
	"sync": {
		"Mutex.Lock":    "simPoint()",
		"RWMutex.Lock":  "simPoint()",
		"RWMutex.RLock": "simPoint()",
	},
	"syscall": {
		"Syscall":      "return simSyscall(trap, a1, a2, a3, 0, 0, 0)",
		"Syscall6":     "return simSyscall(trap, a1, a2, a3, a4, a5, a6)",
		"RawSyscall6":  "if trap&simReal == 0 { return simSyscall(trap, a1, a2, a3, a4, a5, a6) }; trap &^= simReal",
		"Gettimeofday": "return simGettimeofday(tv)",
		"Time":         "return simTime(t)",
		"forkExec":     "return 0, simExec()",
	},
	"internal/syscall/unix": {
		"Fcntl": "if r, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fd), uintptr(cmd), uintptr(arg)); " +
			"errno != 0 { return -1, errno } else { return int(r), nil }",
	},
	"os": {
		"checkPidfd": "return syscall.ENOSYS", // it would start a process to find out
	},
}

// hookPackage adds to the overlay the files of a package of the standard library that have hooks.
func hookPackage(overlay map[string][]byte, target build.Context, pkg string) error {
	dir := filepath.Join(target.GOROOT, "src", pkg)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return fmt.Errorf("cannot read the standard library: %w", err)
	}

	pending := maps.Clone(hooks[pkg])
	for _, entry := range entries {
		name := entry.Name()
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if compiled, err := target.MatchFile(dir, name); err != nil || !compiled {
			continue
		}

		path := filepath.Join(dir, name)
		hooked, err := hookFile(path, pending)
		if err != nil {
			return err
		}
		if hooked != nil {
			overlay[path] = hooked
		}
	}

	if len(pending) > 0 {
		missing := strings.Join(slices.Sorted(maps.Keys(pending)), ", ")
		return fmt.Errorf("package %s of this Go toolchain lacks functions that the simulator depends on: %s", pkg, missing)
	}
	return nil
}

// hookFile returns a source file with the pending statements that belong in it, and removes those from pending. It returns nil if
// there are none. A statement goes on the line of the opening brace, so that stack traces keep their line numbers.
func hookFile(path string, pending map[string]string) ([]byte, error) {
	source, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("cannot read the standard library: %w", err)
	}
	if !mayDeclare(source, pending) {
		return nil, nil
	}

	// The file may use syntax that is newer than this parser. A function that is lost that way is reported as missing.
	files := token.NewFileSet()
	file, _ := parser.ParseFile(files, path, source, parser.SkipObjectResolution)

	var hooked []byte
	copied := 0
	for _, decl := range file.Decls {
		function, ok := decl.(*ast.FuncDecl)
		if !ok || function.Body == nil {
			continue
		}
		name := qualifiedName(function)
		statement, wanted := pending[name]
		if !wanted {
			continue
		}

		bodyStart := files.Position(function.Body.Lbrace).Offset + 1
		hooked = fmt.Appendf(hooked, "%s %s;", source[copied:bodyStart], statement)
		copied = bodyStart
		delete(pending, name)
	}

	if hooked == nil {
		return nil, nil
	}
	return append(hooked, source[copied:]...), nil
}

// mayDeclare avoids parsing most files of a package.
func mayDeclare(source []byte, functions map[string]string) bool {
	for name := range functions {
		declaration := "func " + name + "("
		if receiver, method, isMethod := strings.Cut(name, "."); isMethod {
			declaration = receiver + ") " + method + "("
		}
		if bytes.Contains(source, []byte(declaration)) {
			return true
		}
	}
	return false
}

// qualifiedName returns the name of a function, or Type.Method for a method with a pointer receiver.
func qualifiedName(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return function.Name.Name
	}
	if pointer, ok := function.Recv.List[0].Type.(*ast.StarExpr); ok {
		if receiver, ok := pointer.X.(*ast.Ident); ok {
			return receiver.Name + "." + function.Name.Name
		}
	}
	return ""
}
