//go:build capsize_guest

package kernel

// replaceVDSO does nothing, because on arm64 only the runtime calls the vDSO.
func replaceVDSO() {}
