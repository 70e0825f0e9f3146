// Command racy is a driver for a build with -race. It fails an assertion whose details show in which order its goroutines ran.
package main

import (
	"fmt"
	"log"
	"net"
	"os"
	"sync"
	"time"
)

func main() {
	var mu sync.Mutex
	var order []int
	var group sync.WaitGroup
	for worker := range 8 {
		group.Go(func() {
			for range 20 {
				if conn, err := net.DialTimeout("tcp", "store:7000", time.Second); err == nil {
					_ = conn.Close()
				}
				mu.Lock()
				order = append(order, worker)
				mu.Unlock()
				time.Sleep(50 * time.Millisecond)
			}
		})
	}
	group.Wait()

	line := fmt.Appendf(nil, `{"antithesis_assert": {"assert_type": "always", "message": "order", "condition": false, "details": "%d"}}`, order)
	if err := os.WriteFile(os.Getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), append(line, '\n'), 0o666); err != nil {
		log.Fatal(err)
	}
}
