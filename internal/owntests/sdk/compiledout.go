package sdk

import (
	"bufio"
	"bytes"
	"debug/elf"
	"errors"
	"io"
	"slices"
)

var (
	// sdkNames are in the build information or the symbols of a Go or Rust program that depends on an SDK.
	sdkNames = []string{"github.com/antithesishq/antithesis-sdk-go", "antithesis_sdk"}
	// outputNames are in any program that can report an assertion, because it has to find its output by one of them.
	outputNames = []string{LocalOutputVariable, libraryPath}
)

// IsCompiledOut reports whether a file is an executable that depends on an SDK, but was built without the code that reports assertions.
func IsCompiledOut(file io.Reader) (bool, error) {
	const bufferSize, overlap = 1 << 20, 64 // the overlap is longer than any name
	buffered := bufio.NewReaderSize(file, bufferSize)
	if magic, _ := buffered.Peek(len(elf.ELFMAG)); string(magic) != elf.ELFMAG {
		return false, nil
	}

	hasSDK := false
	for {
		part, err := buffered.Peek(bufferSize)
		isInPart := func(name string) bool { return bytes.Contains(part, []byte(name)) }
		if slices.ContainsFunc(outputNames, isInPart) {
			return false, nil
		}
		hasSDK = hasSDK || slices.ContainsFunc(sdkNames, isInPart)
		if errors.Is(err, io.EOF) {
			return hasSDK, nil
		}
		if err != nil {
			return false, err
		}
		_, _ = buffered.Discard(bufferSize - overlap) // these bytes are in the buffer
	}
}
