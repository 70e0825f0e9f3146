package nodes

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/shell"
)

// This file saves what a bug report needs to know about a node besides its log: its configuration, and its files.

// diskReader is a host of real nodes.
type diskReader interface {
	CopyDisk(ctx context.Context, node string, limit int64) diskcopy.Disk
}

// copyLimit leaves the host half of the time that the harness allows for stopping a cluster.
const copyLimit = 12 * time.Second

// CopyDisksIf makes Stop pass a copy of the disks to keep, if isWanted returns true. Only the harness calls it.
func (d *deployment) CopyDisksIf(isWanted func() bool, limit int64, keep func([]diskcopy.Disk)) {
	host, ok := d.host.(diskReader)
	if !ok {
		return
	}
	d.beforeClose = func(ctx context.Context) {
		if !isWanted() {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, copyLimit)
		defer cancel()
		disks := make([]diskcopy.Disk, len(d.allNodes))
		_ = inParallel(d.allNodes, func(n *Node) error {
			for _, p := range n.made() {
				_ = d.host.End(ctx, p.id, "KILL") // otherwise its files may only be from slightly different moments
			}
			disks[slices.Index(d.allNodes, n)] = host.CopyDisk(ctx, n.name, limit)
			return nil
		})
		keep(disks)
	}
}

// saveSetup writes the commands, variables and files of the node's servers into its directory of the run.
func (n *Node) saveSetup(dir string) error {
	var text strings.Builder
	if c := n.container(); c != nil {
		fmt.Fprintf(&text, "# the service %s, with the image %s\n", c.Service, c.Image)
		describeCommand(&text, c.Env, slices.Concat(c.Entrypoint, c.Command))
	} else {
		n.mu.Lock()
		processes := n.described
		n.mu.Unlock()
		for _, p := range processes {
			describeProcess(&text, p)
		}
	}
	return os.WriteFile(filepath.Join(dir, store.SetupFile), []byte(n.cluster.redact(text.String())), 0o644)
}

func describeProcess(text *strings.Builder, p Process) {
	if p.Image == Sandbox && len(p.Wrapper) == 0 { // a helper of capsize
		return
	}
	fmt.Fprintf(text, "# the process %s\n", p.Name)
	describeCommand(text, p.Env, slices.Concat(p.Command, p.Args))
	for _, name := range slices.Sorted(maps.Keys(p.Files)) {
		content := p.Files[name]
		isKeyOrBinary := strings.Contains(content, "-----BEGIN") || strings.Contains(content, "\x00")
		if isKeyOrBinary || secret.IsCredentialName(name) {
			content = "(not shown)"
		}
		fmt.Fprintf(text, "# its file %s\n%s\n", name, strings.TrimSpace(content))
	}
}

func describeCommand(text *strings.Builder, env map[string]string, command []string) {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if name == "PATH" { // it describes the user's machine
			continue
		}
		value := shell.Quote(env[name])
		if secret.IsCredentialName(name) {
			value = "{redacted}"
		}
		fmt.Fprintf(text, "%s=%s\n", name, value)
	}
	fmt.Fprintln(text, shell.Join(command))
}
