package memory

import (
	"maps"
	"testing"
	"testing/fstest"
)

func TestLimitsOfCgroupsApply(t *testing.T) {
	type files = map[string]string
	machine := files{"proc/meminfo": "MemTotal:  100 kB\nMemFree:  1 kB\nMemAvailable:  80 kB\n"}
	for name, c := range map[string]struct {
		files files
		want  Status
	}{
		"no limit": {files{"proc/self/cgroup": "0::/a\n", "sys/fs/cgroup/a/memory.max": "max\n"}, Status{100 << 10, 80 << 10}},
		"a limit above the machine's memory": {
			files{"sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n"}, Status{100 << 10, 80 << 10}},
		"a container with files in a tmpfs": {files{
			"proc/self/cgroup": "0::/\n", "sys/fs/cgroup/memory.max": "1000\n",
			"sys/fs/cgroup/memory.stat": "anon 100\nfile 700\nshmem 300\n",
		}, Status{1000, 600}},
		"a parent that others have used up": {files{
			"proc/self/cgroup":             "0::/a/b\n",
			"sys/fs/cgroup/a/b/memory.max": "1000\n", "sys/fs/cgroup/a/b/memory.stat": "anon 100\n",
			"sys/fs/cgroup/a/memory.max": "2000\n", "sys/fs/cgroup/a/memory.stat": "anon 1950\n",
		}, Status{1000, 50}},
		"version 1": {files{
			"proc/self/cgroup": "5:cpu:/b\n4:blkio,memory:/a\n0::/\n",
			"sys/fs/cgroup/memory/a/memory.limit_in_bytes": "1000\n",
			"sys/fs/cgroup/memory/a/memory.stat":           "total_rss 100\ntotal_rss_huge 7\ntotal_shmem 200\n",
		}, Status{1000, 700}},
		"a container that sees the host's path of its group": {files{
			"proc/self/cgroup": "4:memory:/docker/1234\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "1000\n",
		}, Status{1000, 1000}},
	} {
		root := fstest.MapFS{}
		maps.Copy(c.files, machine)
		for path, text := range c.files {
			root[path] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := read(root); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}

	if got := read(fstest.MapFS{}); got != (Status{Unknown, Unknown}) {
		t.Errorf("without /proc: %+v", got)
	}
}
