// Command quirky is the server of package quirks.
//
//	quirky WAY NODE DELAY
package main

import (
	"log"
	"os"

	"github.com/capsize-dev/capsize/cmd/capsize/internal/quirks"
)

func main() { log.Fatal(quirks.Serve(os.Args[1:])) }
