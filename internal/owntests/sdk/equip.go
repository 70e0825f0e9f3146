// Package sdk is the platform for which the open-source SDKs of Antithesis are written.
//
// A program reports an assertion as a JSON object. An SDK passes it to the library at a fixed path, or else writes it to the file that a
// variable names. Scripts write to a file in another variable's directory. [Equip] provides all three in each container of a project.
//
// A runtime collects what is written, so that neither a fault nor a later write can erase it: the simulated kernel treats the files as a
// device, and elsewhere the node's agent spools them. A [Reader] turns that text into the events of a run.
package sdk

import (
	"io/fs"
	"maps"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

const libraryPath = "/usr/lib/libvoidstar.so"

// The variables of the SDKs.
const (
	LocalOutputVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT"
	outputDirVariable   = "ANTITHESIS_OUTPUT_DIR"
	stopFaultsVariable  = "ANTITHESIS_STOP_FAULTS"
	controlVariable     = "ANTITHESIS_FAULT_CONTROL"
)

// The arguments of the program in controlVariable.
const pauseArgument, unpauseArgument = "--pause", "--unpause"

const controlPath = "/usr/lib/capsize-fault-control"

// controlScript passes its argument on as a message. After a pause, it waits until capsize confirms the heal. It gives
// up after a minute, because there is no confirmation while the project starts.
const controlScript = `#!/bin/sh
umask 0
[ "$1" != ` + pauseArgument + ` ] || : >` + project.SDKHealed + `
` + libraryPath + ` "$1"
waits=0
while [ "$1" = ` + pauseArgument + ` ] && [ ! -s ` + project.SDKHealed + ` ] && [ $waits -lt 600 ]; do
  sleep 0.1
  waits=$((waits + 1))
done
`

// Equip changes the containers of a cloned project, whose images have been prepared. It replaces the project's own library and variables,
// because capsize would not see what goes there.
func Equip(p *project.Project) {
	hasTests := slices.ContainsFunc(p.Containers, func(c *project.Container) bool { return c.RunsTests })
	for _, c := range p.Containers {
		c.Env = maps.Collect(maps.All(c.Env))
		c.Env[outputDirVariable] = project.SDKDir
		c.Env[LocalOutputVariable] = project.SDKOutput
		dir := &project.Store{Name: project.SDKDir, Kind: project.Directory, Mode: fs.ModePerm, IsSpared: true}
		c.AddMount(project.Mount{Target: project.SDKDir, Store: dir})

		code := Library(c.Resolved.Architecture)
		if code == nil {
			continue
		}
		c.Mounts = slices.DeleteFunc(c.Mounts, func(m project.Mount) bool { return m.Target == libraryPath })
		library := &project.Store{Name: libraryPath, Kind: project.File, Mode: 0o755, Binary: code, IsSpared: true}
		c.AddMount(project.Mount{Target: libraryPath, Store: library, ReadOnly: true})
		if hasTests {
			c.Env[stopFaultsVariable] = libraryPath
			c.Env[controlVariable] = controlPath
			control := &project.Store{
				Name: controlPath, Kind: project.File, Mode: 0o755, Binary: []byte(controlScript), IsSpared: true,
			}
			c.AddMount(project.Mount{Target: controlPath, Store: control, ReadOnly: true})
		}
	}
}
