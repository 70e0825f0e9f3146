package compose

import (
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestVolumesFromIncludesTheVolumesOfTheImage(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  backup: {image: x, volumes_from: ["db:ro"]}
  db: {image: x, volumes_from: [holder], volumes: [/logs]}
  holder: {image: x, volumes: [/declared]}
`})
	l := load(t, Options{})
	l.Container("db").SetImage(project.Image{Volumes: []string{"/data"}})
	l.Container("holder").SetImage(project.Image{Volumes: []string{"/data", "/logs", "/more"}})
	l.InheritVolumes()

	for dir, isOfHolder := range map[string]bool{"/declared": true, "/data": true, "/more": true, "/logs": false} {
		if got := storeAt(l, "db", dir) == storeAt(l, "holder", dir); got != isOfHolder {
			t.Errorf("db has the holder's %s: %t", dir, got)
		}
		if m, _ := l.Container("backup").MountOf(dir); m.Store != storeAt(l, "db", dir) || !m.ReadOnly {
			t.Errorf("at %s, backup has %+v", dir, m)
		}
	}
}
