// Package envfile reads env files by the rules of Docker Compose, and finds the variables that plans refer to.
//
// The files are data. Their variables never enter this process's environment, where one such as PATH or LD_PRELOAD would choose what
// runs on the host.
package envfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/capsize-dev/capsize/internal/host/inputfile"
)

// ListVariable is the environment variable that lists the env files, separated as in PATH.
const ListVariable = "CAPSIZE_ENV_FILE"

// DotEnv is the name of the file whose variables the environment overrides. All other files override the environment.
const DotEnv = ".env"

// loaded holds the variables of the files that ListVariable named when it was last read.
var loaded struct {
	sync.Mutex
	list      string
	variables map[string]string
	err       error
}

// Load reads the listed files, unless it has done so, and returns the first error.
func Load() error {
	_, err := current()
	return err
}

// Lookup returns a variable of the env files or of the environment. It ignores the error that [Load] reports.
func Lookup(name string) (value string, isSet bool) {
	variables, _ := current()
	return lookupIn(variables)(name)
}

// Get is [Lookup] with an empty value for a variable that is not set.
func Get(name string) string {
	value, _ := Lookup(name)
	return value
}

func lookupIn(variables map[string]string) LookupFunc {
	return func(name string) (string, bool) {
		if value, isSet := variables[name]; isSet {
			return value, true
		}
		return os.LookupEnv(name)
	}
}

func current() (map[string]string, error) {
	list := os.Getenv(ListVariable)
	if list == "" {
		return nil, nil
	}

	loaded.Lock()
	defer loaded.Unlock()
	if loaded.list != list {
		loaded.list = list
		loaded.variables, loaded.err = readAll(filepath.SplitList(list))
	}
	return loaded.variables, loaded.err
}

// readAll reads .env first, because the other files may refer to its variables.
func readAll(paths []string) (map[string]string, error) {
	variables := map[string]string{}
	for _, isDotEnv := range []bool{true, false} {
		for _, path := range paths {
			if isDotEnv != (filepath.Base(path) == DotEnv) {
				continue
			}
			if err := addFile(path, variables); err != nil {
				return nil, fmt.Errorf("cannot read the env file %s: %w", path, err)
			}
		}
	}
	return variables, nil
}

func addFile(path string, variables map[string]string) error {
	content, err := Read(path)
	if err != nil {
		return err
	}

	defer Silence()()
	parsed := map[string]string{}
	err = Parse(string(content), parsed, lookupIn(variables))
	for name, value := range parsed {
		if _, isExported := os.LookupEnv(name); !isExported || filepath.Base(path) != DotEnv {
			variables[name] = value
		}
	}
	return err
}

// Read returns the content of an env file. Errors omit the path.
func Read(path string) ([]byte, error) {
	content, err := inputfile.Read(path, inputfile.MaxSize)

	// In UTF-16, the first ASCII character has a zero byte, and may follow a byte order mark. Docker Compose cannot read that either.
	if slices.Contains(content[:min(len(content), 4)], 0) {
		return nil, errors.New("it is encoded in UTF-16; save it as UTF-8")
	}
	return content, err
}
