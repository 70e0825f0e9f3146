package compose

import (
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/contract/project"
)

func storeAt(l *Loaded, node, dir string) *project.Store {
	m, _ := l.Container(node).MountOf(dir)
	return m.Store
}

func TestAVolumeNamedWithOneLetterNeedsTheLongSyntax(t *testing.T) {
	const long = "{type: volume, source: a, target: /data}"
	for mount, isIgnored := range map[string]bool{`"a:/data"`: true, `"a:/data:ro"`: true, long: false, `"ab:/data"`: false, `"./a:/data"`: false} {
		l, notes := notesOf(t, "services: {db: {image: x, volumes: ["+mount+"]}}\nvolumes: {a: {}, ab: {}}")
		if mounts := l.Container("db").Mounts; (len(mounts) == 0) != isIgnored || strings.Contains(notes, long) != isIgnored {
			t.Errorf("%s gives the mounts %v and the notes %q", mount, mounts, notes)
		}
	}
}

func TestNamingADataDirectoryHidesNoFiles(t *testing.T) {
	inRepository(t, map[string]string{"bound/a/conf": "seed", "../outside/conf": "secret", "compose.yaml": `
services:
  a: {image: x, volumes: [own:/own, seeded:/seeded, shared:/shared, ./bound:/bound, "./bound:/fixed:ro"]}
  b: {image: x, volumes: [seeded:/seeded, shared:/shared, ./bound:/bound]}
  job: {image: x, volumes: [own:/own, seeded:/seeded]}
volumes: {own: {}, seeded: {}, shared: {}}
`})
	if err := os.Symlink("../../outside", "bound/link"); err != nil {
		t.Fatal(err)
	}
	l := load(t, Options{})
	l.Container("a").IsMember = true
	l.Container("b").IsMember = true
	if got := l.Sharers(); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("the sharers are %q", got)
	}

	for dir, getsNewStore := range map[string]bool{
		"/unmounted": true, "/shared": true, "/shared/a": true, "/bound/a": true, "/bound/new": true,
		"/own/a": false, "/seeded": false, "/seeded/a": false, "/fixed/a": false, "/bound/link": false,
	} {
		p := l.Clone()
		a := p.Container("a")
		p.AddDataDir(a, dir)

		m, _ := a.MountOf(dir)
		if isNew := m.Store != storeAt(l, "a", dir); isNew != getsNewStore || isNew && p.DiskOf(m.Store) != "a" {
			t.Errorf("%s is in %+v, on the disk %s", dir, m.Store, p.DiskOf(m.Store))
		}
		if got, want := a.ReadFile(dir+"/conf"), l.Container("a").ReadFile(dir+"/conf"); got != want {
			t.Errorf("%s/conf has %q, want %q", dir, got, want)
		}
	}
}

func TestADependencyIsTheFirstToFillAVolume(t *testing.T) {
	inRepository(t, map[string]string{"compose.yaml": `
services:
  app: {image: x, volumes: [data:/data], depends_on: [between]}
  between: {image: x, volumes: [/data], depends_on: [seed]}
  seed: {image: x, volumes: [data:/data]}
volumes: {data: {}}
`})
	if got := load(t, Options{}).CreationRounds(); !maps.Equal(got, map[string]int{"seed": 0, "between": 0, "app": 1}) {
		t.Errorf("got %v", got)
	}
}
