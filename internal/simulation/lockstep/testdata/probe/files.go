package main

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// scratch creates a directory on the node's disk, and returns a function that makes paths in it.
func scratch(name string) func(string) string {
	check(os.Mkdir("/data/"+name, 0o755))
	return func(file string) string { return "/data/" + name + "/" + file }
}

func create(path, text string) *os.File {
	check(os.WriteFile(path, []byte(text), 0o644))
	return must(os.OpenFile(path, os.O_RDWR, 0))
}

func content(path string) any {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return data
}

func size(file *os.File) int64 { return must(file.Stat()).Size() }

func files(see observer) {
	in := scratch("files")
	file := create(in("a"), "0123456789")
	see("read", must(readSome(file, 4)), must(file.Seek(0, io.SeekCurrent)))
	see("overwrite", must(file.WriteString("ab")), content(in("a")))
	see("write at", must(file.WriteAt([]byte("Z"), 12)), must(file.Seek(0, io.SeekCurrent)), content(in("a")))
	see("read at the end", errorOf(file.ReadAt(make([]byte, 4), 11)))
	see("seek", must(file.Seek(-1, io.SeekEnd)), errorOf(file.Seek(-1, io.SeekStart)))
	see("shrink", file.Truncate(3), must(file.Seek(0, io.SeekCurrent)), content(in("a")))
	see("grow", os.Truncate(in("a"), 5), file.Truncate(-1), content(in("a")))
	see("sync", file.Sync(), unix.Fdatasync(int(file.Fd())), must(os.Open(in("."))).Sync())
	see("vectors", must(unix.Pwritev(int(file.Fd()), [][]byte{[]byte("v"), nil, []byte("w")}, 1)), content(in("a")))

	appender := must(os.OpenFile(in("a"), os.O_WRONLY|os.O_APPEND, 0))
	must(file.WriteAt([]byte("end"), 5))
	must(appender.Seek(0, io.SeekStart))
	see("append", must(appender.WriteString("+")), must(appender.Seek(0, io.SeekCurrent)), content(in("a")))
	see("append vectors", must(unix.Writev(int(appender.Fd()), [][]byte{[]byte("x"), []byte("y")})), content(in("a")))
	see("read from a writer", errorOf(readSome(appender, 1)))

	reader := must(os.Open(in("a")))
	see("write to a reader", errorOf(reader.WriteString("x")), reader.Truncate(0), reader.Sync(), content(in("a")))
	see("O_EXCL", errorOf(os.OpenFile(in("a"), os.O_CREATE|os.O_EXCL, 0o644)))
	see("O_CREATE keeps", size(must(os.OpenFile(in("a"), os.O_CREATE|os.O_RDWR, 0o644))))
	see("O_TRUNC", size(must(os.Create(in("a")))), size(file))
	for label, flag := range map[string]int{"O_SYNC": os.O_SYNC, "O_DSYNC": unix.O_DSYNC} {
		synced := must(os.OpenFile(in(label), os.O_CREATE|os.O_WRONLY|flag, 0o644))
		see(label, must(synced.WriteString("durable")), content(in(label)), must(unix.FcntlInt(synced.Fd(), unix.F_GETFL, 0))&flag == flag)
	}

	const temporary = unix.O_TMPFILE | unix.O_EXCL | os.O_RDWR
	unnamed := must(os.OpenFile(in("."), temporary, 0o600))
	see("O_TMPFILE", must(unnamed.WriteString("x")), unnamed.Sync(), size(unnamed), linkCount(must(unnamed.Stat())))
	see("O_TMPFILE elsewhere", errorOf(os.OpenFile("/tmp", temporary, 0o600)), errorOf(os.OpenFile("/etc", temporary, 0o600)))

	largeFiles(see, in)
	openErrors(see, in)
}

func largeFiles(see observer, in func(string) string) {
	sparse := create(in("sparse"), "")
	must(sparse.WriteAt([]byte("x"), 8<<20))
	hole, err := readSome(sparse, 4)
	see("sparse", size(sparse), hole, err, must(sparse.Seek(0, unix.SEEK_DATA)))

	allocated := create(in("allocated"), "keep")
	fd := int(allocated.Fd())
	see("fallocate", unix.Fallocate(fd, 0, 0, 1<<20), size(allocated), must(readSome(allocated, 6)))
	see("fallocate less", unix.Fallocate(fd, 0, 0, 10), size(allocated))
	see("fallocate nothing", unix.Fallocate(fd, 0, 0, 0))
	see("fallocate and keep the size", unix.Fallocate(fd, unix.FALLOC_FL_KEEP_SIZE, 0, 2<<20), size(allocated))
	err = unix.Fallocate(fd, unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 1, 1)
	see("punch a hole", err, must(os.ReadFile(in("allocated")))[:4], size(allocated))
	see("advice", unix.Fadvise(fd, 0, 0, unix.FADV_RANDOM), unix.SyncFileRange(fd, 0, 0, unix.SYNC_FILE_RANGE_WRITE), unix.Syncfs(fd))

	source := create(in("source"), string(pattern(3<<20)))
	see("copy", must(io.Copy(create(in("copy"), ""), source)), crc32.ChecksumIEEE(must(os.ReadFile(in("copy")))))

	var disk unix.Statfs_t
	see("statfs", unix.Statfs("/data", &disk), disk.Bsize, disk.Bavail > 0, disk.Bavail <= disk.Blocks, unix.Statfs(in("missing"), &disk))
}

func openErrors(see observer, in func(string) string) {
	see("missing", content(in("missing")), errorOf(os.Create(in("missing/a"))), content(""))
	see("not a directory", content(in("a/b")), content(in("a/")), errorOf(os.ReadDir(in("a"))))
	see("is a directory", content(in(".")), errorOf(os.Create(in("."))), os.Truncate(in("."), 0))
	see("name too long", errorOf(os.Create(in(string(bytes.Repeat([]byte("x"), 300))))))
	see("read-only file system", errorOf(os.Create("/etc/new")), os.Mkdir("/new", 0o755), os.MkdirAll("/tmp/a/b", 0o755))
	see("read-only file", errorOf(os.OpenFile("/etc/passwd", os.O_WRONLY, 0)), errorOf(os.OpenFile("/etc/missing", os.O_WRONLY, 0)))
}

func listing(dir string) []string {
	var names []string
	for _, entry := range must(os.ReadDir(dir)) {
		names = append(names, fs.FormatDirEntry(entry))
	}
	return names
}

func fileNames(see observer) {
	in := scratch("names")
	old := create(in("a"), "old")
	create(in("b"), "new")
	see("rename over a file", os.Rename(in("b"), in("a")), content(in("a")), content(in("b")), must(io.ReadAll(old)))
	see("write to an unlinked file", must(old.WriteString("er")), old.Sync(), size(old), linkCount(must(old.Stat())))
	see("rename errors", os.Rename(in("b"), in("c")), os.Rename(in("a"), in("a")), os.Rename(in("a"), "/tmp/renamed"))

	see("link", os.Link(in("a"), in("hard")), os.Link(in("a"), in("hard")), linkCount(must(os.Stat(in("a")))))
	see("same file", os.SameFile(must(os.Stat(in("a"))), must(os.Stat(in("hard")))), os.SameFile(must(os.Stat(in("a"))), must(old.Stat())))
	see("unlink one name", os.Remove(in("hard")), linkCount(must(os.Stat(in("a")))), content(in("a")))
	see("symlink", os.Symlink("a", in("soft")), must(os.Readlink(in("soft"))), content(in("soft")), must(os.Lstat(in("soft"))).Mode())
	see("O_NOFOLLOW", errorOf(os.OpenFile(in("soft"), unix.O_NOFOLLOW, 0)), errorOf(os.Readlink(in("a"))))
	see("loop", os.Symlink("loop", in("loop")), content(in("loop")))
	check(os.Symlink(in("target"), in("dangling")))
	see("create through a symlink", os.WriteFile(in("dangling"), []byte("t"), 0o644), content(in("target")))

	see("mkdir", os.MkdirAll(in("d/e/f"), 0o755), os.Mkdir(in("d"), 0o755), os.Mkdir(in("x/y"), 0o755))
	inside := create(in("d/e/file"), "inside")
	see("remove errors", os.Remove(in("d")), unix.Unlink(in("d")), unix.Rmdir(in("a")), os.Remove(in("missing")))
	see("rename a directory", os.Rename(in("d"), in("moved")), errorOf(inside.WriteString("I")), inside.Sync(), content(in("moved/e/file")))
	see("rename into itself", os.Rename(in("moved"), in("moved/e/g")), unix.Rename(in("a"), in("moved")))
	see("RENAME_NOREPLACE", unix.Renameat2(unix.AT_FDCWD, in("a"), unix.AT_FDCWD, in("target"), unix.RENAME_NOREPLACE))
	see("list", listing(in(".")))

	root := must(os.OpenRoot(in("moved")))
	see("root", root.WriteFile("e/new", []byte("r"), 0o644), root.Rename("e/new", "new"), must(root.ReadFile("e/../new")))
	see("root escapes", root.Symlink("../a", "out"), errorOf(root.Open("out")), errorOf(root.Open("../a")))
	see("root removes", root.RemoveAll("e"), listing(in("moved")))

	for i := range 300 {
		check(os.WriteFile(in(fmt.Sprint("moved/", i)), nil, 0o644))
	}
	dir := must(os.Open(in("moved")))
	see("list in parts", len(must(dir.Readdirnames(7))), len(must(dir.Readdirnames(0))), errorOf(dir.Readdirnames(1)))
	see("rewind", must(dir.Seek(0, io.SeekStart)), len(must(dir.Readdir(0))))
	see("remove all", os.RemoveAll(in("moved")), must(filepath.Glob(in("m*"))))
}

func linkCount(info fs.FileInfo) uint64 { return uint64(info.Sys().(*syscall.Stat_t).Nlink) }

func metadata(see observer) {
	in := scratch("metadata")
	modified := func(name string) time.Time { return must(os.Stat(in(name))).ModTime() }
	file := create(in("a"), "text")
	info := must(file.Stat())
	details := info.Sys().(*syscall.Stat_t)
	see("stat", info.Name(), info.Size(), info.Mode(), details.Blksize, details.Blocks, int(details.Uid) == os.Getuid())
	see("created now", time.Since(info.ModTime()).Abs() < 10*time.Second, time.Since(modified(".")).Abs() < 10*time.Second)

	time.Sleep(settleTime)
	must(io.ReadAll(file))
	see("time after a read", modified("a").Equal(info.ModTime()))
	must(file.WriteString("more"))
	see("time after a write", modified("a").After(info.ModTime()))

	past := time.Date(2001, 2, 3, 4, 5, 6, 7, time.UTC)
	see("Chtimes", os.Chtimes(in("a"), past, past), modified("a").UTC(), os.Chtimes(in("missing"), past, past))
	see("Chtimes without a time", os.Chtimes(in("a"), time.Now(), time.Time{}), modified("a").UTC())
	see("time after a rename", os.Rename(in("a"), in("b")), modified("b").UTC())
	see("time after a truncation", file.Truncate(1), modified("b").After(past))
	check(os.Chtimes(in("."), past, past))
	create(in("c"), "")
	see("directory time after a creation", modified(".").After(past))
	check(os.Chtimes(in("."), past, past))
	see("directory time after a removal", os.Remove(in("c")), modified(".").After(past))

	var extended unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, in("b"), 0, unix.STATX_BASIC_STATS, &extended)
	see("statx", err, extended.Size, extended.Mode, extended.Nlink, extended.Ino == details.Ino,
		extended.Mtime.Sec == modified("b").Unix(), unix.Mkdev(extended.Dev_major, extended.Dev_minor) == details.Dev)
	see("statx of nothing", unix.Statx(unix.AT_FDCWD, in("missing"), 0, unix.STATX_BASIC_STATS, &extended))

	see("chmod", os.Chmod(in("b"), 0o400), must(file.Stat()).Mode(), errorOf(os.OpenFile(in("b"), os.O_WRONLY, 0)))
	see("access", unix.Access(in("b"), unix.R_OK), unix.Access(in("b"), unix.W_OK), unix.Access(in("missing"), unix.F_OK))
	see("access with flags", unix.Faccessat2(unix.AT_FDCWD, in("b"), unix.R_OK, unix.AT_EACCESS),
		unix.Faccessat2(unix.AT_FDCWD, in("b"), unix.W_OK, unix.AT_EACCESS))
	see("write after chmod", errorOf(file.WriteString("x")), file.Sync())
	see("no permissions", file.Chmod(0), content(in("b")))
	see("chown", file.Chown(os.Getuid(), os.Getgid()), os.Lchown(in("b"), -1, -1))
	writeOnly := must(os.OpenFile(in("write-only"), os.O_CREATE|os.O_WRONLY, 0o200))
	see("write-only file", errorOf(writeOnly.WriteString("abc")), writeOnly.Sync(), errorOf(writeOnly.WriteAt([]byte("x"), 1)))
	see("read-only directory", os.Mkdir(in("d"), 0o500), errorOf(os.Create(in("d/a"))))
}

func workingDirectory(see observer) {
	in := scratch("working")
	see("start", must(os.Getwd()))
	see("change", os.Chdir("working"), must(os.Getwd()), os.Chdir("missing"))
	create("relative", "here")
	see("relative path", content(in("relative")), content("../working/./relative"), content("/../../data/working/relative"))
	see("change by descriptor", must(os.Open("/data")).Chdir(), must(os.Getwd()))

	previous := unix.Umask(0o077)
	see("umask", must(create(in("private"), "").Stat()).Mode(), unix.Umask(previous))
}

func locks(see observer) {
	path := scratch("locks")("lock")
	first := create(path, "")
	second := must(os.OpenFile(path, os.O_RDWR, 0))
	flock := func(file *os.File, how int) error { return unix.Flock(int(file.Fd()), how) }
	see("shared", flock(first, unix.LOCK_SH), flock(second, unix.LOCK_SH|unix.LOCK_NB), flock(second, unix.LOCK_UN))
	see("exclusive", flock(first, unix.LOCK_EX), flock(second, unix.LOCK_EX|unix.LOCK_NB))
	see("wait", interrupt(func() error { return flock(second, unix.LOCK_EX) }, func() { check(flock(first, unix.LOCK_UN)) }))
	see("released by close", second.Close(), flock(first, unix.LOCK_EX|unix.LOCK_NB))

	second = must(os.OpenFile(path, os.O_RDWR, 0))
	lock := func(file *os.File, command int, kind int16, start int64) error {
		return unix.FcntlFlock(file.Fd(), command, &unix.Flock_t{Type: kind, Start: start, Len: 10})
	}
	see("process locks", lock(first, unix.F_SETLK, unix.F_WRLCK, 100), lock(second, unix.F_SETLKW, unix.F_WRLCK, 100))
	see("open file locks", lock(first, unix.F_OFD_SETLK, unix.F_WRLCK, 0), lock(second, unix.F_OFD_SETLK, unix.F_WRLCK, 5),
		lock(second, unix.F_OFD_SETLK, unix.F_WRLCK, 10))
	holder := unix.Flock_t{Type: unix.F_RDLCK, Len: 1}
	see("query", unix.FcntlFlock(second.Fd(), unix.F_OFD_GETLK, &holder), holder)
	wait := func() error { return lock(second, unix.F_OFD_SETLKW, unix.F_WRLCK, 0) }
	see("wait for a range", interrupt(wait, func() { check(first.Close()) }))
}

func mappings(see observer) {
	path := scratch("mappings")("file")
	page := os.Getpagesize()
	file := create(path, "start")
	check(file.Truncate(int64(2 * page)))
	fd := int(file.Fd())
	const readWrite = unix.PROT_READ | unix.PROT_WRITE

	shared := must(unix.Mmap(fd, 0, 4*page, readWrite, unix.MAP_SHARED))
	copy(shared, "S")
	see("store is visible", must(readSome(file, 5)))
	must(file.WriteAt([]byte("T"), 1))
	see("write is visible", shared[:5])
	see("msync", unix.Msync(shared[:page], unix.MS_SYNC), unix.Msync(shared, unix.MS_ASYNC), unix.Msync(shared[1:], unix.MS_SYNC))
	see("madvise", unix.Madvise(shared, unix.MADV_RANDOM))
	must(file.WriteAt([]byte("grown"), int64(3*page)))
	see("growth is visible", shared[3*page:][:6])

	private := must(syscall.Mmap(fd, 0, page, readWrite, unix.MAP_PRIVATE))
	copy(private, "P")
	see("private", bytes.Clone(private[:5]), shared[:5], syscall.Munmap(private))
	offset := must(unix.Mmap(fd, int64(3*page), page, unix.PROT_READ, unix.MAP_SHARED))
	see("offset", bytes.Clone(offset[:5]), unix.Munmap(offset), errorOf(unix.Mmap(fd, 1, page, unix.PROT_READ, unix.MAP_SHARED)))
	reader := must(os.Open(path))
	see("read-only file", errorOf(unix.Mmap(int(reader.Fd()), 0, page, readWrite, unix.MAP_SHARED)), reader.Close())

	shared = must(unix.Mremap(shared, 64*page, unix.MREMAP_MAYMOVE))
	see("mremap", len(shared)/page, bytes.Clone(shared[:5]))
	_, second, _ := unix.Syscall6(unix.SYS_MREMAP, uintptr(unsafe.Pointer(&shared[0])), uintptr(len(shared)), uintptr(len(shared)), 0, 0, 0)
	see("the second result of mremap", int(second)/page) // Badger takes it for the new size

	check(file.Close())
	copy(shared, "after")
	see("after close", unix.Msync(shared, unix.MS_SYNC), unix.Munmap(shared), must(os.ReadFile(path))[:5])

	anonymous := must(unix.Mmap(-1, 0, page, readWrite, unix.MAP_PRIVATE|unix.MAP_ANON))
	anonymous[0] = 1
	see("anonymous", bytes.Clone(anonymous[:2]), unix.Mlock(anonymous), unix.Munlock(anonymous), unix.Mprotect(anonymous, unix.PROT_READ),
		unix.Munmap(anonymous))

	for label, sharing := range map[string]int{"private": unix.MAP_PRIVATE, "shared": unix.MAP_SHARED} {
		memory := must(unix.Mmap(-1, 0, page, readWrite, sharing|unix.MAP_ANON))
		memory[0] = 1
		see("remove "+label+" anonymous memory", unix.Madvise(memory, unix.MADV_REMOVE), bytes.Clone(memory[:1]))
	}
}

func devices(see observer) {
	null := must(os.OpenFile(os.DevNull, os.O_RDWR|os.O_TRUNC, 0))
	see("null", must(null.WriteString("gone")), errorOf(readSome(null, 1)), must(null.Stat()).Mode(), null.Sync())
	see("zero", must(readSome(must(os.Open("/dev/zero")), 3)))
	for _, path := range []string{"/dev/urandom", "/dev/random"} {
		random := must(os.Open(path))
		see(path, must(readExactly(random, 16)) != must(readExactly(random, 16)), must(random.Stat()).Mode(), random.Close())
	}
	see("not a terminal", errorOf(unix.IoctlGetTermios(1, unix.TCGETS)), errorOf(unix.IoctlGetWinsize(int(null.Fd()), unix.TIOCGWINSZ)))
	see("standard input", errorOf(readSome(os.Stdin, 1)))
	see("standard error", errorOf(os.Stderr.Stat()), errorOf(os.Stderr.WriteString("")))
}

func descriptors(see observer) {
	path := scratch("descriptors")("file")
	fd := must(unix.Open(path, unix.O_CREAT|unix.O_RDWR|unix.O_CLOEXEC, 0o644))
	copied := must(unix.Dup(fd))
	must(unix.Write(fd, []byte("one")))
	see("dup shares the offset", must(unix.Seek(copied, 0, io.SeekCurrent)))
	see("close on exec", must(unix.FcntlInt(uintptr(fd), unix.F_GETFD, 0)), must(unix.FcntlInt(uintptr(copied), unix.F_GETFD, 0)))
	see("dup outlives the original", unix.Close(fd), errorOf(unix.Write(copied, []byte("two"))), unix.Fsync(copied), content(path))
	see("closed", unix.Close(fd), errorOf(unix.Write(fd, []byte("x"))), errorOf(unix.Dup(fd)), unix.Fsync(fd))
	see("F_DUPFD", must(unix.FcntlInt(uintptr(copied), unix.F_DUPFD_CLOEXEC, 200)))
	see("not a socket", errorOf(unix.Getsockname(copied)))

	must(unix.Seek(copied, 0, io.SeekStart))
	must(unix.FcntlInt(uintptr(copied), unix.F_SETFL, unix.O_APPEND))
	see("F_SETFL", errorOf(unix.Write(200, []byte("+"))), content(path))

	saved := must(unix.Dup(2))
	check(unix.Dup3(copied, 2, 0))
	must(os.Stderr.WriteString("redirected"))
	see("redirect standard error", unix.Dup3(saved, 2, 0), content(path))
}

func pipes(see observer) {
	reader, writer, err := os.Pipe()
	check(err)
	read := func() error { return errorOf(readSome(reader, 10)) }
	see("mode", must(reader.Stat()).Mode().Type(), errorOf(reader.Seek(0, io.SeekStart)), writer.Sync())
	see("wrong end", errorOf(reader.WriteString("x")), errorOf(readSome(writer, 1)))
	see("blocked read", interrupt(read, func() { must(writer.WriteString("x")) }))
	go func() {
		// The deadline is set once the write has begun. On a busy host, it could otherwise pass before anything is written.
		must(readExactly(reader, 1))
		check(writer.SetWriteDeadline(time.Now().Add(settleTime)))
	}()
	n, err := writer.Write(make([]byte, 4<<20))
	see("full", n > 0, err)
	check(writer.Close())
	see("drained", len(must(io.ReadAll(reader))) == n-1, read())

	reader, writer, err = os.Pipe()
	check(err)
	see("close while reading", interrupt(read, func() { check(reader.Close()) }))
	see("broken", errorOf(writer.WriteString("x")))

	var fds [2]int
	check(unix.Pipe(fds[:]))
	ready := []unix.PollFd{{Fd: int32(fds[0]), Events: unix.POLLIN}, {Fd: int32(fds[1]), Events: unix.POLLOUT}}
	see("poll", pollRetrying(ready[:1], 10), pollRetrying(ready, 10), ready[0].Revents, ready[1].Revents)
	reader = os.NewFile(uintptr(fds[0]), "reader")
	writer = os.NewFile(uintptr(fds[1]), "writer")
	see("blocking has no deadline", errors.Is(reader.SetDeadline(time.Now()), os.ErrNoDeadline))
	see("blocking read", interrupt(read, func() { must(writer.WriteString("x")) }))
	go func() {
		_, _ = writer.Write(pattern(1 << 20))
		_ = writer.Close()
	}()
	see("blocking transfer", crc32.ChecksumIEEE(must(io.ReadAll(reader))))
}
