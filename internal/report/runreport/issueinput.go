package runreport

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/figure"
)

// IssueInput is what [Issue] is made from. The run must have a finding.
type IssueInput struct {
	figure.Input
	Files  *diskcopy.Cluster // may be nil
	Setups map[string]string // how the first node of each role was started

	// These must not appear on the page.
	PrivateDirs []string
	Hostname    string
}

// GatherIssue adds the configuration of the nodes, and what identifies this machine.
func GatherIssue(in figure.Input, files *diskcopy.Cluster) IssueInput {
	input := IssueInput{Input: in, Files: files, Setups: map[string]string{}}
	if root, err := os.OpenRoot(in.Results.Dir); err == nil { // the run may come from anywhere
		defer func() { _ = root.Close() }()
		for _, node := range representatives(in.Info) {
			if setup, err := fs.ReadFile(root.FS(), path.Join(store.NodesDir, node, store.SetupFile)); err == nil {
				input.Setups[node] = string(setup)
			}
		}
	}

	input.Hostname, _ = os.Hostname() // what this process cannot find out, a node could not either
	for _, find := range []func() (string, error){os.Getwd, os.UserHomeDir, os.UserCacheDir} {
		dir, _ := find()
		input.PrivateDirs = append(input.PrivateDirs, dir)
	}
	for name, value := range in.Info.Versions {
		if strings.HasPrefix(name, "program") {
			input.PrivateDirs = append(input.PrivateDirs, path.Dir(value))
		}
	}
	return input
}

// anonymizer removes secrets, and what would show something about the user's machine.
type anonymizer struct{ places *strings.Replacer }

// homes matches the home directory of any user, because the run may come from another machine.
var homes = regexp.MustCompile(`(^|[^\w./-])(/(home|Users)/[^/\s"']+|/root\b)`)

func newAnonymizer(input IssueInput) anonymizer {
	dirs := slices.DeleteFunc(slices.Clone(input.PrivateDirs), func(dir string) bool {
		isEverywhere := slices.Contains([]string{"/", "/bin", "/tmp", "/data"}, dir) || strings.HasPrefix(dir, "/usr/")
		return isEverywhere || !path.IsAbs(dir)
	})
	slices.SortFunc(dirs, func(a, b string) int { return len(b) - len(a) })

	var pairs []string
	for _, dir := range dirs {
		pairs = append(pairs, dir+"/", "…/")
		if path.Dir(dir) != "/" { // a name such as /app is also the beginning of other paths
			pairs = append(pairs, dir, "…")
		}
	}
	const shortestName = 6 // a shorter one may be a part of any word
	if host := input.Hostname; len(host) >= shortestName && host != "localhost" {
		pairs = append(pairs, host, "HOST")
	}
	return anonymizer{strings.NewReplacer(pairs...)}
}

func (a anonymizer) hide(text string) string {
	return homes.ReplaceAllString(a.places.Replace(secret.New().Redact(text)), "$1~")
}
