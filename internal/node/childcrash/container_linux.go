package childcrash

import "context"

// WatchContainer reports the crashes below the main process of a container until ctx ends. It returns at once unless the container
// runs on the caller's kernel, with processes that the caller can see.
func WatchContainer(ctx context.Context, id string, pid int, report func(Crash)) {
	if list := inContainer(id, pid); list != nil {
		NewWatcher([]int{pid}, list, report).Run(ctx)
	}
}
