package compose

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/capsize-dev/capsize/internal/text/prose"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// overrideFile is not one of Compose's default names, so that the team's own "docker compose up" does not read it.
const overrideFile = "compose.capsize.yaml"

// override is a Compose file that takes from some services what they must not have, and keeps the rest.
type override struct {
	project  *types.Project
	dir      string // to which the paths in any file of the project are relative
	services []string
	lines    []string
	prebuilt []string // the services whose images the user must build
}

// add does nothing for a service without excesses.
func (o *override) add(s types.ServiceConfig, excesses []excess) {
	if len(excesses) == 0 {
		return
	}
	o.services = append(o.services, s.Name)
	o.lines = append(o.lines, "  "+s.Name+":")

	var done []string
	for _, e := range excesses {
		key, _, _ := strings.Cut(e.key, ".")
		if slices.Contains(done, key) {
			continue
		}
		done = append(done, key)

		switch {
		case key == "build": // a build without that access would give another image, or none
			o.prebuilt = append(o.prebuilt, s.Name)
			o.set("build", "!reset null")
			o.set("image", cmp.Or(s.Image, o.project.Name+"-"+s.Name))
		case key == "deploy":
			o.set(key, "{resources: {reservations: {devices: !reset []}}}")
		case e.item == wholeKey:
			o.set(key, "!reset null")
		default:
			o.keep(key, o.itemsOf(s, key), excesses)
		}
	}
}

func (o *override) set(key, value string) { o.lines = append(o.lines, "    "+key+": "+value) }

// keep replaces a list with those of its items that are no excesses. Compose cannot remove a single one.
func (o *override) keep(key string, items []string, excesses []excess) {
	var kept []string
	for i, item := range items {
		if !slices.ContainsFunc(excesses, func(e excess) bool { return e.key == key && e.item == i }) {
			kept = append(kept, "      - "+strings.ReplaceAll(item, "$", "$$"))
		}
	}
	if len(kept) == 0 {
		o.set(key, "!reset []")
		return
	}
	o.set(key, "!override")
	o.lines = append(o.lines, kept...)
}

// itemsOf returns each item of a list as one line of YAML.
func (o *override) itemsOf(s types.ServiceConfig, key string) []string {
	switch key {
	case "cap_add":
		return inJSON(s.CapAdd)
	case "security_opt":
		return inJSON(s.SecurityOpt)
	case "volumes_from":
		return inJSON(s.VolumesFrom)
	case "configs":
		return inJSON(s.Configs)
	case "secrets":
		return inJSON(s.Secrets)
	case "env_file":
		files := slices.Clone(s.EnvFiles)
		for i := range files {
			files[i].Path = o.relative(files[i].Path)
		}
		return inJSON(files)
	}

	var mounts []string
	for _, v := range s.Volumes {
		mounts = append(mounts, o.mount(v))
	}
	return mounts
}

// inJSON relies on YAML's accepting JSON.
func inJSON[T any](items []T) (texts []string) {
	for _, item := range items {
		text, _ := json.Marshal(item) // compose-go prints projects in this way
		texts = append(texts, string(text))
	}
	return texts
}

// mount uses the short syntax if that can say everything.
func (o *override) mount(v types.ServiceVolumeConfig) string {
	if v.Type == types.VolumeTypeBind {
		v.Source = o.relative(v.Source)
	}
	hasOptions := v.Volume != nil && (v.Volume.NoCopy || v.Volume.Subpath != "")
	if hasOptions || v.Type == types.VolumeTypeTmpfs || len(v.Source) == 1 && v.Source != "." || strings.Contains(v.Source+v.Target, ":") {
		return inJSON([]types.ServiceVolumeConfig{v})[0]
	}

	short := strings.TrimPrefix(v.Source+":"+v.Target, ":")
	if v.ReadOnly {
		short += ":ro"
	}
	return inJSON([]string{short})[0]
}

func (o *override) relative(name string) string {
	relative, err := filepath.Rel(o.dir, name)
	switch {
	case err != nil || !filepath.IsLocal(relative):
		return name
	case relative == ".":
		return relative
	}
	return "./" + filepath.ToSlash(relative)
}

// instructions returns the file, and how to use it with the project's other files.
func (o *override) instructions(files []string) string {
	name := filepath.Join(filepath.Dir(files[0]), overrideFile)
	lines := []string{"to test without that access, save this as " + name + ":", "services:"}
	lines = append(lines, o.lines...)
	if len(o.prebuilt) > 0 {
		lines = append(lines, "then build "+prose.And(o.prebuilt)+" with docker compose build,")
	}
	all := strings.Join(slices.Concat(files, []string{name}), ", ")
	lines = append(lines, fmt.Sprintf("and put this line in the plan capsize.yaml:%scompose: [%s]", remedy.NextLine, all))
	return strings.Join(lines, remedy.NextLine)
}
