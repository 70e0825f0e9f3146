package inspect

import (
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/internal/contract/project"
)

func TestDataThatAProjectDoesNotKeep(t *testing.T) {
	const ofImage = "/var/lib/db/data"
	volumeAt := func(dir string) project.Mount { return project.Mount{Store: project.NewVolume("kept"), Target: dir} }
	scripts := project.Mount{Store: &project.Store{Kind: project.Directory, Source: "/repo/init"}, Target: "/init"}

	for name, c := range map[string]struct {
		mounts []project.Mount
		data   string
		want   string // a part of the note
	}{
		"the right volume":     {[]project.Mount{volumeAt(ofImage)}, ofImage, ""},
		"a parent that holds":  {[]project.Mount{volumeAt("/srv")}, "/srv/db", ""},
		"a throwaway project":  {nil, ofImage, ""},
		"only scripts":         {[]project.Mount{scripts}, ofImage, ""},
		"a hidden parent":      {[]project.Mount{volumeAt("/var/lib/db")}, ofImage, "/var/lib/db does not hold the data of db: " + ofImage + " is in an anon"},
		"a volume elsewhere":   {[]project.Mount{volumeAt("/data")}, ofImage, "mount a volume at " + ofImage},
		"the data elsewhere":   {[]project.Mount{volumeAt(ofImage)}, "/tmp/db", ofImage + " does not hold the data of db: /tmp/db is in no volume"},
		"no volume whatsoever": {nil, "/tmp/db", "the data of db is in no volume"},
	} {
		in := observed(t, plans.Plan{}, "db redis")
		db := in.servers[0]
		db.Mounts = c.mounts
		db.AddVolumes([]string{ofImage})
		db.facts.Data = []string{c.data}

		chosen := choice{connect: in.servers, members: in.servers}
		choices := in.choicesOf(chosen)
		before := strings.Join(in.dataNotes(chosen, choices), "\n")
		if !strings.Contains(before, c.want) || (before == "") != (c.want == "") {
			t.Errorf("%s: the inspection notes %q, want %q", name, before, c.want)
		}

		choices.ApplyTo(in.project)
		if ofRun := strings.Join(choices.VolumeNotes(in.project, true), "\n"); ofRun != before {
			t.Errorf("%s: the run notes %q, and the inspection %q", name, ofRun, before)
		}
	}
}
