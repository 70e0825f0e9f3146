package cli

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
)

// watchOpens returns a function that counts how often a file has been opened since then.
func watchOpens(t *testing.T, name string) func() int {
	t.Helper()
	fd, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(fd) })
	// The kernel would merge consecutive opens into one event, if the closes did not separate them.
	if _, err := unix.InotifyAddWatch(fd, name, unix.IN_OPEN|unix.IN_CLOSE); err != nil {
		t.Fatal(err)
	}

	return func() (opens int) {
		buffer := make([]byte, 1<<16)
		size, _ := unix.Read(fd, buffer) // it fails if there is no event
		events := bytes.NewReader(buffer[:max(size, 0)])
		var event unix.InotifyEvent // that of a watched file has no name
		for binary.Read(events, binary.NativeEndian, &event) == nil {
			if event.Mask&unix.IN_OPEN != 0 {
				opens++
			}
		}
		return opens
	}
}

// projectStub is the target of a Compose project that needs no container engine. Instead of starting, it notes the project's image.
type projectStub struct {
	image   string
	started *[]string
}

func (projectStub) Name() string { return "stub" }

func (s projectStub) Start(context.Context, harness.Env) (harness.Cluster, error) {
	*s.started = append(*s.started, s.image)
	return nil, errors.New("the stub does not start")
}

// withStubs runs a command whose Compose projects are stubs, and returns the images that it tried to start. It calls onLoad whenever the
// command loads a project for a target.
func withStubs(t *testing.T, onLoad func(), args ...string) (started []string, err error) {
	t.Helper()
	a := newApp(everything(), io.Discard, io.Discard)
	a.runner.Parts.Program = func(p plans.Plan) (harness.Target, error) {
		onLoad()
		loaded, err := p.LoadCompose()
		if err != nil {
			return nil, err
		}
		return projectStub{image: loaded.Containers[0].Image, started: &started}, nil
	}
	root := a.root()
	root.SetArgs(args)
	err = root.ExecuteContext(t.Context())
	return started, err
}

func inProjectWithEnvFiles(t *testing.T) {
	inComposeProject(t)
	writeFile(t, "compose.yaml", "services: {db-1: &db {image: 'db:$TAG', env_file: db.env, environment: [COPIED]}, db-2: *db, api: *db}")
	writeFile(t, "compose.override.yaml", "services: {api: {user: other}}")
	writeFile(t, ".env", "TAG=trusted")
	writeFile(t, "db.env", "A=b")
	writeFile(t, "plan.yaml", "compose: compose.yaml\nnemesis: none")
	writeFile(t, "many.yaml", "compose: compose.yaml\nworkloads: [set, register]\nsettings: [{omit: api}, {env: {TAG: other}}]")
	t.Setenv("COPIED", "copied")
}

func TestACommandOpensTheFilesOfAProjectOnce(t *testing.T) {
	for line, starts := range map[string]bool{
		"trust compose.yaml": false,
		"init compose.yaml":  false,
		"run compose.yaml --allow-command --nemesis none":             true,
		"run plan.yaml --allow-command --omit api --env TAG=other":    true,
		"nightly compose.yaml many.yaml --allow-command --budget 1ns": false,
	} {
		t.Run(line, func(t *testing.T) {
			inProjectWithEnvFiles(t)
			opens := map[string]func() int{}
			for _, name := range []string{"compose.yaml", "compose.override.yaml", ".env", "db.env"} {
				opens[name] = watchOpens(t, name)
			}

			started, err := withStubs(t, func() {}, strings.Fields(line)...)
			if starts && len(started) == 0 || !starts && err != nil {
				t.Fatalf("the command started %q, and returned %v", started, err)
			}
			for name, count := range opens {
				if got := count(); got != 1 {
					t.Errorf("%s was opened %d times", name, got)
				}
			}
		})
	}
}

func TestAProjectThatIsEditedAfterItsAdmissionDoesNotRun(t *testing.T) {
	inProjectWithEnvFiles(t)
	if _, err := withStubs(t, func() {}, "trust", "plan.yaml"); err != nil {
		t.Fatal(err)
	}

	edit := func() { writeFile(t, "compose.yaml", "services: {api: {image: edited}}") }
	if started, err := withStubs(t, edit, "run", "plan.yaml"); !slices.Equal(started, []string{"db:trusted"}) {
		t.Errorf("the command during which the file was edited started %q: %v", started, err)
	}
	if started, err := withStubs(t, func() {}, "run", "plan.yaml"); len(started) > 0 || !errors.Is(err, harness.ErrRefused) {
		t.Errorf("the next command started %q: %v", started, err)
	}
	if started, err := withStubs(t, func() {}, "run", "plan.yaml", "--allow-command"); !slices.Equal(started, []string{"edited"}) {
		t.Errorf("a command that allows the edited file started %q: %v", started, err)
	}
}
