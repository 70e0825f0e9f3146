//go:build !linux || !(amd64 || arm64)

package clock

import "errors"

// Shifter cannot shift clocks here.
type Shifter struct{}

// Shift returns an error.
func (*Shifter) Shift(Shift) error {
	return errors.New("clock skew is supported only on linux/amd64 and linux/arm64")
}

// Waiting returns nothing.
func Waiting() string { return "" }
