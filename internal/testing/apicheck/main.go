// Command apicheck finds the changes to a module's API that can break its users' programs. The script .ci/api runs it.
//
//	apicheck describe DIR        prints the API of the module in DIR, as JSON
//	apicheck compare FILE DIR    prints each incompatible change since FILE was written, one on each line
//
// A type is identified by the exported names that lead to it, and not by the package that defines it. So a type may move to another
// package if it leaves an alias, and an internal package may be renamed. Additions, the names of parameters, the values of integer
// constants and main packages are ignored.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	switch {
	case len(args) == 2 && args[0] == "describe":
		current, err := load(args[1])
		if err != nil {
			return err
		}
		return json.NewEncoder(out).Encode(current)
	case len(args) == 3 && args[0] == "compare":
		return printChanges(out, args[1], args[2])
	default:
		return errors.New("usage: apicheck describe DIR, or apicheck compare FILE DIR")
	}
}

func printChanges(out io.Writer, file, dir string) error {
	released, err := read(file)
	if err != nil {
		return err
	}
	current, err := load(dir)
	if err != nil {
		return err
	}

	for _, change := range compare(released, current) {
		if _, err := fmt.Fprintln(out, change); err != nil {
			return err
		}
	}
	return nil
}

func read(file string) (*api, error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var stored api
	if err := json.Unmarshal(content, &stored); err != nil {
		return nil, fmt.Errorf("reading %s: %w", file, err)
	}
	// Everything would be compatible with an empty API.
	if len(stored.Names) == 0 {
		return nil, fmt.Errorf("%s lists no names; write it again with apicheck describe", file)
	}
	return &stored, nil
}
