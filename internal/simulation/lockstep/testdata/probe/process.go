package main

import (
	"context"
	"crypto/rand"
	"iter"
	"os"
	"os/signal"
	"os/user"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
	"weak"

	"golang.org/x/sys/unix"
)

func process(see observer) {
	see("hostname", must(os.Hostname()))
	see("directories", os.TempDir(), must(os.UserHomeDir()))
	see("IDs", os.Getpid() > 0, os.Getpid() == unix.Getpid(), os.Getppid() != os.Getpid(), os.Getuid(), os.Geteuid(), os.Getgid())
	see("executable", errorOf(os.Executable()))
	account, err := user.Current()
	see("user", account, err)

	var system unix.Utsname
	see("uname", unix.Uname(&system), unix.ByteSliceToString(system.Sysname[:]), unix.ByteSliceToString(system.Nodename[:]))
	var limit unix.Rlimit
	see("file limit", unix.Getrlimit(unix.RLIMIT_NOFILE, &limit), limit.Cur >= 1024, unix.Setrlimit(unix.RLIMIT_NOFILE, &limit))
	var memory unix.Sysinfo_t
	see("sysinfo", unix.Sysinfo(&memory), memory.Totalram > 0, memory.Freeram <= memory.Totalram)
	see("rusage", unix.Getrusage(unix.RUSAGE_SELF, new(unix.Rusage)))
	var cpus unix.CPUSet
	see("affinity", unix.SchedGetaffinity(0, &cpus), cpus.Count() == runtime.NumCPU())
	see("random", must(unix.Getrandom(make([]byte, 300), 0)), rand.Text() != rand.Text())
}

// arrives reports whether the channel delivers a value soon.
func arrives[T any](c <-chan T) bool {
	select {
	case <-c:
		return true
	case <-time.After(5 * time.Second):
		return false
	}
}

func signals(see observer) {
	raise := func(s syscall.Signal) error { return syscall.Kill(os.Getpid(), s) }
	received := make(chan os.Signal, 1)
	signal.Notify(received, syscall.SIGUSR1, syscall.SIGHUP, syscall.SIGTERM)
	see("kill", raise(syscall.SIGUSR1), <-received)
	see("Process.Signal", must(os.FindProcess(os.Getpid())).Signal(syscall.SIGTERM), <-received)
	see("signal 0", raise(0), syscall.Kill(1<<21, 0))

	signal.Ignore(syscall.SIGHUP)
	see("ignored", signal.Ignored(syscall.SIGHUP), raise(syscall.SIGHUP))
	see("harmless by default", raise(syscall.SIGWINCH), raise(syscall.SIGUSR2), raise(syscall.SIGCHLD))
	time.Sleep(settleTime)
	see("nothing else was delivered", len(received))
	signal.Stop(received)

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	see("NotifyContext", raise(syscall.SIGINT), arrives(ctx.Done()))
	stop()
}

func timers(see observer) {
	start := time.Now()
	time.Sleep(settleTime)
	see("sleep", time.Since(start) >= settleTime, time.Now().Round(0).After(start.Round(0)))

	ticker := time.NewTicker(time.Millisecond)
	see("ticker", (<-ticker.C).Before(<-ticker.C))
	ticker.Stop()
	timer := time.NewTimer(time.Hour)
	see("reset", timer.Reset(time.Millisecond), arrives(timer.C), timer.Stop())
	fired := make(chan bool)
	time.AfterFunc(time.Millisecond, func() { close(fired) })
	see("AfterFunc", arrives(fired))
	ctx, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	see("context", arrives(ctx.Done()), ctx.Err())

	var wall, before, after unix.Timespec
	see("clock_gettime", unix.ClockGettime(unix.CLOCK_REALTIME, &wall), time.Since(time.Unix(wall.Unix())).Abs() < 10*time.Second)
	var day unix.Timeval
	see("gettimeofday", unix.Gettimeofday(&day), time.Since(time.Unix(day.Unix())).Abs() < 10*time.Second)
	see("syscall.Gettimeofday", syscall.Gettimeofday((*syscall.Timeval)(&day)), time.Since(time.Unix(day.Unix())).Abs() < 10*time.Second)
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &before))
	remaining := unix.NsecToTimespec(int64(settleTime))
	for unix.Nanosleep(&remaining, &remaining) == unix.EINTR {
	}
	check(unix.ClockGettime(unix.CLOCK_MONOTONIC, &after))
	see("nanosleep", after.Nano()-before.Nano() >= int64(settleTime))
}

func goRuntime(see observer) {
	next, stop := iter.Pull(func(yield func(int) bool) {
		for i := 1; yield(i); i++ {
			time.Sleep(time.Millisecond)
		}
	})
	first, _ := next()
	second, _ := next()
	stop()
	see("iter.Pull", first, second)

	var group sync.WaitGroup
	sameThread := make([]bool, 3)
	for i := range sameThread {
		group.Go(func() {
			runtime.LockOSThread() // the thread exits with the goroutine
			thread := unix.Gettid()
			time.Sleep(time.Millisecond)
			sameThread[i] = unix.Gettid() == thread
		})
	}
	group.Wait()
	see("LockOSThread", sameThread)

	previous := runtime.GOMAXPROCS(4)
	see("GOMAXPROCS", previous > 0, runtime.GOMAXPROCS(previous) > 0)
	see("nil pointer", recovered(func() { _ = *(*int)(nil) }))
	see("deep stack", depth(100_000))

	var dump strings.Builder
	see("goroutine profile", pprof.Lookup("goroutine").WriteTo(&dump, 2), strings.Contains(dump.String(), "main.goRuntime"))
	garbageCollection(see)
}

func garbageCollection(see observer) {
	finalized := make(chan bool, 1)
	cleaned := make(chan bool, 1)
	runtime.SetFinalizer(new([64]byte), func(*[64]byte) { finalized <- true })
	runtime.AddCleanup(new([64]byte), func(c chan bool) { c <- true }, cleaned)
	pointer := weak.Make(new([64]byte))
	runtime.GC()
	see("collected", arrives(finalized), arrives(cleaned), pointer.Value() == nil)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	block := make([]byte, 1<<20)
	for range 64 {
		block = slices.Clone(block)
	}
	debug.FreeOSMemory()
	runtime.ReadMemStats(&after)
	see("collections without a request", after.NumGC > before.NumGC+1)
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	see("metrics", sample[0].Value.Uint64() >= 64<<20)
}

func recovered(f func()) (problem any) {
	defer func() { problem = recover() }()
	f()
	return nil
}

func depth(n int) int {
	if n == 0 {
		return 0
	}
	return depth(n-1) + 1
}
