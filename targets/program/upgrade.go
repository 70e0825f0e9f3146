package program

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/plans"
	"github.com/capsize-dev/capsize/harness/record"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/gorun"
	"github.com/capsize-dev/capsize/internal/node/hub"
	"github.com/capsize-dev/capsize/internal/text/remedy"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// readUpgrade describes the server's second version, if the plan has one. p is the plan as the user wrote it.
func (t *target) readUpgrade(p plans.Plan) error {
	if p.UpgradeTo == "" && p.UpgradeFrom == "" {
		return nil
	}
	if p.UpgradeFrom != "" {
		if !t.buildsLocalPackage() {
			return advice.Refuse(`%s names a git revision, so it needs a "go run" command with a package of your repository`, t.option("upgrade_from")).
				Tryf("describe the old version as the server, and the new one with %s", t.option("upgrade_to"))
		}
		t.source.Revision = p.UpgradeFrom
	}

	next, revision, err := t.nextPlan(p)
	if err != nil {
		return err
	}
	if t.next, err = newTarget(next, t.role); err != nil {
		return remedy.Errorf("%s: %w", t.option("upgrade_to"), err)
	}
	if revision != "" {
		t.next.source.Revision = revision
	}
	t.variables = append(t.variables, t.next.variables...)

	t.upgrade = harness.Upgrade{Role: t.role.Name, From: t.versionName(p, t.next), To: t.next.versionName(next, t)}
	if t.upgrade.From != t.upgrade.To {
		return nil
	}
	if slices.Equal(p.Run, next.Run) && p.Image == next.Image && p.UpgradeFrom == revision {
		return advice.Refuse("cannot upgrade %s to the version that it starts with", t.name).
			Try("name another version, or test restarts with the fault stop")
	}
	t.upgrade.From = "the old command"
	t.upgrade.To = "the new command"
	return nil
}

func (t *target) buildsLocalPackage() bool {
	if t.source == nil {
		return false
	}
	_, version := t.source.Versioned()
	return version == ""
}

// nextPlan returns the plan of the new version, and the git revision from which it is built, if any. Several words replace the
// command. One word replaces only the part of the plan that selects the version, so that the arguments stay.
func (t *target) nextPlan(p plans.Plan) (next plans.Plan, revision string, err error) {
	next = p
	next.UpgradeTo = ""
	next.UpgradeFrom = ""
	next.Run = slices.Clone(p.Run)
	words, err := plans.ParseCommand(p.UpgradeTo)
	if err != nil {
		return next, "", advice.Refuse("invalid command in %s: %v", t.option("upgrade_to"), err)
	}

	run, _ := gorun.Parse(p.Run) // takeGoRun has accepted it
	switch {
	case len(words) == 0: // the working tree, since the plan has upgrade_from
	case len(words) > 1:
		next.Run = words
	case t.isImage():
		next.Image = withTag(p.Image, words[0])
	case run == nil && isShellLine(p.Run):
		return next, "", advice.Refuse("%s cannot replace only the program, because the server's command is a shell script", t.option("upgrade_to")).
			Try("give the whole command of the new version")
	case run == nil:
		next.Run[0] = words[0]
	default:
		end := len(p.Run) - len(run.Args)
		var packages []string
		packages, revision = nextPackage(*run, words[0])
		next.Run = slices.Replace(next.Run, end-len(run.Package), end, packages...)
	}
	return next, revision, nil
}

func isShellLine(command plans.Command) bool {
	return len(command) > 2 && strings.HasSuffix(command[0], "sh") && strings.HasPrefix(command[1], "-")
}

// packagePath matches a package that is named by its place, or with its version. No git revision begins with a dot or a slash.
var packagePath = regexp.MustCompile(`^([./]|\{here\})|\.go$|^[^@]+\.[^@]+/[^@]+@[^{]`)

// nextPackage reads a word as another package, as a version of a published package, or as a git revision of a local one.
func nextPackage(run gorun.Command, word string) (packages []string, revision string) {
	importPath, version := run.Versioned()
	switch {
	case packagePath.MatchString(word):
		return []string{word}, ""
	case version == "":
		return run.Package, word
	case releaseNumber.MatchString(word):
		word = "v" + word
	}
	return []string{importPath + "@" + word}, ""
}

var releaseNumber = regexp.MustCompile(`^\d+\.\d+`)

// withTag returns an image with another tag. A version that has a colon or a slash is a whole image.
func withTag(image, version string) string {
	if strings.ContainsAny(version, ":/") {
		return version
	}
	image, _, _ = strings.Cut(image, "@")
	if colon := strings.LastIndexByte(image, ':'); colon > strings.LastIndexByte(image, '/') {
		image = image[:colon]
	}
	return image + ":" + version
}

var commitHash = regexp.MustCompile(`^[0-9a-f]{40,64}$`)

// versionName says in a word or two what distinguishes the target from its other version. p is its plan as the user wrote it.
func (t *target) versionName(p plans.Plan, other *target) string {
	run, _ := gorun.Parse(p.Run)
	switch {
	case t.isImage():
		return p.Image
	case run == nil && isShellLine(p.Run):
		return p.Run.Name()
	case run == nil:
		return path.Base(p.Run[0])
	case commitHash.MatchString(t.source.Revision):
		return t.source.Revision[:10]
	case t.source.Revision != "":
		return t.source.Revision
	case t.buildsLocalPackage() && other.source != nil && other.source.Revision != "":
		return "the working tree"
	}

	name, version := run.Versioned()
	return cmp.Or(version, strings.TrimPrefix(name, "{here}/"))
}

// withUpgrade adds the new version to the Spec of the old one.
func (t *target) withUpgrade(spec nodes.Spec, env harness.Env) (nodes.Spec, error) {
	next := *t.next
	next.clients = t.clients // those of Maelstrom nodes were created for this run
	client := record.BuiltClient("")
	env.Servers = harness.Servers{"": env.Servers[record.UpgradedServer("")], client: env.Servers[client]}
	nextSpec, err := next.versionSpec(env)
	if err != nil {
		return nodes.Spec{}, err
	}

	namesDisk := func(text string) bool { return strings.Contains(text, "{data}") || strings.Contains(text, hub.Data) }
	if t.isImage() && !slices.ContainsFunc(t.serverTexts(), namesDisk) && env.Event != nil {
		env.Event(harness.Event{Kind: harness.Noticed, Text: "an upgrade replaces the container and keeps only the files in " + hub.Data +
			"; if " + t.name + " stores its data elsewhere, pass {data} to it"})
	}
	return spec.WithUpgrade(t.upgrade.To, nextSpec), nil
}
