package xattr

import (
	"errors"
	"maps"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// Read returns the attributes of a file, or nil if it has none. If it has any, that needs the permission to read the file.
func Read(path string) (Set, error) {
	names, err := list(path)
	if len(names) == 0 {
		return nil, err
	}

	found := Set{}
	for _, name := range names {
		found[name], err = fetch(func(buffer []byte) (int, error) { return unix.Lgetxattr(path, name, buffer) })
		if err != nil {
			return nil, &os.PathError{Op: "getxattr", Path: path, Err: err}
		}
	}
	return found, nil
}

// Replace gives a file exactly the wanted attributes. That needs the permission to write the file.
func Replace(path string, wanted Set) error {
	names, err := list(path)
	if err != nil {
		return err
	}

	for _, name := range names {
		if err := unix.Lremovexattr(path, name); err != nil {
			return &os.PathError{Op: "removexattr", Path: path, Err: err}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(wanted)) {
		if err := unix.Lsetxattr(path, name, []byte(wanted[name]), 0); err != nil {
			return &os.PathError{Op: "setxattr", Path: path, Err: err}
		}
	}
	return nil
}

func list(path string) ([]string, error) {
	names, err := fetch(func(buffer []byte) (int, error) { return unix.Llistxattr(path, buffer) })
	if err != nil && !errors.Is(err, unix.EOPNOTSUPP) {
		return nil, &os.PathError{Op: "listxattr", Path: path, Err: err}
	}
	return slices.DeleteFunc(strings.Split(names, "\x00"), func(name string) bool { return !strings.HasPrefix(name, "user.") }), nil
}

// fetch returns the result of a call that reports the needed size if it gets no buffer.
func fetch(call func(buffer []byte) (int, error)) (string, error) {
	size, err := call(nil)
	if err != nil || size == 0 {
		return "", err
	}

	buffer := make([]byte, size)
	if size, err = call(buffer); err != nil {
		return "", err
	}
	return string(buffer[:size]), nil
}
