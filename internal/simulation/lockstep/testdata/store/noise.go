package main

import (
	cryptorand "crypto/rand"
	"hash/maphash"
	"io"
	"log"
	"maps"
	oldrand "math/rand"
	"math/rand/v2"
	"net"
	"os"
	"runtime"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// makeNoise logs values that differ between two executions of an ordinary program.
func makeNoise() {
	log.Println("noise process:", os.Getpid(), os.Getppid(), unix.Gettid(), runtime.NumCPU(), os.Args, os.Environ())
	log.Println(os.Executable())
	var retained [2][]byte
	for round := 0; ; round++ {
		block := make([]byte, 1<<20+rand.IntN(2<<20))
		retained[round%len(retained)] = block
		runtime.AddCleanup(&block[0], func(round int) { log.Println("noise cleanup:", round) }, round)

		logRandomness()
		logScheduling()
		logSystem()
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		log.Printf("noise memory: %p %p %d bytes, %d collections", block, &memory, memory.HeapAlloc, memory.NumGC)
		time.Sleep(rand.N(100 * time.Millisecond))
	}
}

func logRandomness() {
	device := must(os.Open("/dev/urandom"))
	defer device.Close()
	log.Println("noise random:", rand.Int(), oldrand.Int(), cryptorand.Text(), maphash.String(maphash.MakeSeed(), ""),
		must(io.ReadAll(io.LimitReader(device, 4))))

	set := map[int]bool{}
	for i := range 20 {
		set[i] = true
	}
	log.Println("noise map:", slices.Collect(maps.Keys(set)))
}

func logScheduling() {
	ready := make(chan int)
	close(ready)
	var choices []int
	for range 20 {
		select {
		case <-ready:
			choices = append(choices, 0)
		case <-ready:
			choices = append(choices, 1)
		}
	}

	var mu sync.Mutex
	var order []int
	var group sync.WaitGroup
	for i := range 8 {
		group.Go(func() {
			runtime.Gosched()
			mu.Lock()
			defer mu.Unlock()
			order = append(order, i)
		})
	}
	group.Wait()
	log.Println("noise schedule:", choices, order, time.Now().UnixNano(), runtime.NumGoroutine())
}

func logSystem() {
	file := must(os.CreateTemp("", ""))
	var info unix.Stat_t
	check(unix.Fstat(int(file.Fd()), &info))
	var space unix.Statfs_t
	check(unix.Statfs(".", &space))
	log.Println("noise file:", file.Name(), file.Fd(), info, space)
	check(file.Close())

	for _, path := range []string{"/", "/tmp", "/etc/hosts", os.DevNull} {
		log.Println("noise stat:", path, unix.Stat(path, &info), info)
	}
	dir := must(os.Open(os.TempDir()))
	log.Println("noise directory:", must(dir.Readdirnames(3)), dir.Close())

	var day unix.Timeval
	log.Println("noise time:", unix.Gettimeofday(&day), day)

	var usage unix.Rusage
	var system unix.Sysinfo_t
	listener := must(net.Listen("tcp", ":0"))
	log.Println("noise system:", unix.Getrusage(unix.RUSAGE_SELF, &usage), usage, unix.Sysinfo(&system), system, listener.Addr())
	check(listener.Close())
}
