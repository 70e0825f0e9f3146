//go:build !linux || !(amd64 || arm64)

package clock

import "errors"

// Shifter cannot shift clocks here.
type Shifter struct{}

// Shift returns an error.
func (*Shifter) Shift(Shift) error {
	return errors.New("clocks can be shifted only on Linux, on amd64 and arm64")
}

// Waiting returns nothing.
func Waiting() string { return "" }
