package hub

import (
	"bufio"
	"fmt"
	"path/filepath"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/disk"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// The hub mounts the FUSE file systems of a project. If each node mounted its own, a job would write past it, to the covered directory.

// forgets reports whether a disk of a project can simulate a power loss.
func (c Cluster) forgets(name string) bool { return c.DisksForget && name != project.PlainDisk }

// filesOf returns where a node has the files of a project's disk.
func (c Cluster) filesOf(name string) string {
	if c.forgets(name) {
		return filepath.Join(disksDir, name, disk.SharedFiles)
	}
	return filepath.Join(disksDir, name)
}

// serveDisk mounts a disk that can forget in a directory of the hub. Its process ends with the hub's pid namespace.
func serveDisk(dir string) error {
	process := service(disk.SharedService, dir)
	output, err := process.StdoutPipe()
	if err != nil {
		return err
	}
	if err := process.Start(); err != nil {
		return err
	}
	if line, _ := bufio.NewReader(output).ReadString('\n'); line != disk.SharedReady+"\n" {
		return fmt.Errorf("the process that serves the disk %s did not start", filepath.Base(dir))
	}
	return nil
}

// attachDisks gives the agent of a node control of its disks, if they can forget.
func attachDisks(all Cluster, me Node, own *server.Machine) (err error) {
	switch {
	case !all.DisksForget:
	case all.IsProject:
		own.SharedDisk = filepath.Join(disksDir, project.SharedDisk)
		own.Disk, err = disk.Dial(filepath.Join(disksDir, me.Name))
	default:
		own.Disk, err = disk.Mount(Data, machine+"/dev/fuse", service(disk.Service))
	}
	return err
}

// syncedDisks are the disks on which sync(2) acts.
var syncedDisks = []string{Data, filepath.Join(disksDir, project.SharedDisk, disk.SharedFiles)}
