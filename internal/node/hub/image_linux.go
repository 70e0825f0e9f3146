package hub

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/node/rootfs"
	"github.com/capsize-dev/capsize/internal/node/server"
)

// hubDisks is where the hub mounts the disks of a project, in a mount namespace of its own. It exists on every host, and no node needs
// anything from it.
const hubDisks = "/dev/pts"

// makeProjectDisks creates the disks before the nodes, because a container may mount a volume on the disk of another node.
func makeProjectDisks(all Cluster) error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	err := makeDisk(hubDisks, 0)
	for _, name := range all.diskNames() {
		dir := filepath.Join(hubDisks, name)
		if err == nil {
			err = errors.Join(os.Mkdir(dir, 0o755), makeDisk(dir, all.DiskLimit))
		}
		if err == nil && all.forgets(name) {
			err = serveDisk(dir)
		}
	}
	return err
}

func (c Cluster) diskNames() []string {
	names := []string{project.SharedDisk, project.PlainDisk}
	for _, n := range c.Nodes {
		names = append(names, n.Name)
	}
	return names
}

// mountDisks gives a node its disk, and in a project access to the others.
func mountDisks(all Cluster, me Node) error {
	if err := os.Mkdir(imageDir, 0o755); err != nil {
		return err
	}
	if !all.IsProject {
		return makeDisk(Data, all.DiskLimit)
	}
	return errors.Join(
		os.Mkdir(disksDir, 0o755),
		unix.Mount(machine+hubDisks, disksDir, "", unix.MS_BIND|unix.MS_REC, ""),
		unix.Mount(all.filesOf(me.Name), Data, "", unix.MS_BIND, ""),
	)
}

// imageMounter returns server.Machine.MountImage for a node.
func imageMounter(all Cluster, me Node) func(server.Image) error {
	site := ImageSite
	site.Size = all.TmpLimit
	site.Disks = map[string]string{}
	for _, name := range all.diskNames() {
		site.Disks[name] = all.filesOf(name)
	}
	site.Disks[me.Name] = Data

	mounted := -1
	return func(image server.Image) error {
		if image.Generation == mounted {
			return rootfs.WriteFiles(site.Root(), image.Files, 0o600)
		}
		site.Unmount()
		if err := site.MakeLayer(); err != nil {
			return err
		}
		if err := site.Mount(image.Layout); err != nil {
			return err
		}
		mounted = image.Generation
		return rootfs.WriteFiles(site.Root(), image.Files, 0o600)
	}
}

// takeVariable removes a variable that is meant for the first process of a program, and returns its value.
func takeVariable(name string) string {
	value := os.Getenv(programVariable + name)
	_ = os.Unsetenv(programVariable + name) // the name is valid
	return value
}

// enterImage changes how a program starts if it runs in the node's image, and returns the path of its executable. The calling goroutine
// must start the program.
func enterImage(name string, attr *os.ProcAttr, dir string) (path string, err error) {
	root := ImageSite.Root()
	if err := unix.Mount("/proc", root+"/proc", "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return "", fmt.Errorf("mount proc: %w", err)
	}
	if _, isSet := os.LookupEnv(programVariable + "HOME"); !isSet {
		attr.Env = append(attr.Env, "HOME="+rootfs.Home(root))
	}
	attr.Dir = dir
	attr.Sys.Chroot = root
	attr.Sys.AmbientCaps = []uintptr{rootfs.Capability}
	return rootfs.LookPath(root, name, os.Getenv(programVariable+"PATH")), rootfs.BecomeOneUser()
}

// endlessInput returns a file from which a read never returns.
func endlessInput() (*os.File, error) {
	var ends [2]int
	err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC) // the other end stays open until this process exits
	return os.NewFile(uintptr(ends[0]), "stdin"), err
}
