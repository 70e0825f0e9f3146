package plans

import (
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/store"
	"github.com/capsize-dev/capsize/harness/virtualtime"
	"github.com/capsize-dev/capsize/internal/gorun"
)

// pinnedTo returns the plan with the programs that recorded the run in a folder: the exact version of a published server and, in
// virtual time, the hashes.
func (p Plan) pinnedTo(folder store.Folder) Plan {
	var info harness.RunInfo
	_ = folder.ReadJSON(store.RunFile, &info) // without it, the plan claims no server
	server := info.Server()

	if run, _ := gorun.Parse(p.Run); run != nil && strings.Contains(server.Source, "@") {
		p.Run = slices.Clone(p.Run)
		p.Run[len(p.Run)-len(run.Args)-1] = server.Source
	}
	if p.Runtime == harness.VirtualRuntime {
		p.Program = strings.TrimSuffix(virtualtime.BuildID()+"+"+server.SHA256, "+")
	}
	return p
}
