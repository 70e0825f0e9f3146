//go:build !unix

package investigate

func closeOnExec(int) {}
