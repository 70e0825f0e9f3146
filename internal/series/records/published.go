package records

import (
	"context"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/git"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/nightly/nightdir"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// A nightly directory can be published on a branch. Its runs are then named as git names them: origin/nights:runs/NAME.
const remoteBranchPattern = `\w[\w.-]*/\w[\w./-]*`

var (
	remoteBranch = regexp.MustCompile(`^` + remoteBranchPattern + `$`)
	publishedRun = regexp.MustCompile(`^` + remoteBranchPattern + `:` + nightdir.RunsDir + `/\w[\w.-]*$`)
)

const fetchTimeout = 10 * time.Minute

// IsRemoteBranch reports whether a name has the form REMOTE/BRANCH.
func IsRemoteBranch(name string) bool { return remoteBranch.MatchString(name) }

func isPublished(ref string) bool { return publishedRun.MatchString(ref) && !IsDirectory(ref) }

// unpackPublished copies a published run into dir. It fetches the branch if this clone does not have the run yet.
func unpackPublished(ref, dir string) (store.Folder, error) {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	top, err := git.Run(ctx, "", nil, "rev-parse", "--show-toplevel")
	if err != nil {
		return store.Folder{}, advice.Refuse("cannot read %s outside a git repository", ref).Because(err).
			Try("run this command in a clone of the repository that was tested")
	}

	branch, run, _ := strings.Cut(ref, ":")
	if _, err := git.Resolve(ctx, top, ref); err != nil {
		if err := fetchBranch(ctx, top, branch); err != nil {
			return store.Folder{}, err
		}
	}
	tree, err := git.Resolve(ctx, top, ref)
	if err != nil {
		refusal := advice.Refuse("the branch %s does not contain %s", branch, run)
		return store.Folder{}, remedy.Verbatim(refusal.Try("git ls-tree --full-tree " + branch + ":" + nightdir.RunsDir))
	}

	// A symbolic link in the branch must not lead to the user's files, and line endings must stay as they were recorded.
	folder := store.Folder{Dir: filepath.Join(dir, path.Base(run))}
	if err := git.Export(ctx, top, tree, folder.Dir, "core.symlinks=false", "core.autocrlf=false"); err != nil {
		return folder, advice.Refuse("cannot read %s", ref).Because(err)
	}
	if _, err := os.Stat(folder.Path(store.RunFile)); err != nil {
		return folder, advice.Refuse("%s is not a run: it does not contain %s", ref, store.RunFile)
	}
	return folder, nil
}

// fetchBranch updates a remote-tracking branch, such as origin/nights.
func fetchBranch(ctx context.Context, top, tracking string) error {
	remote, branch, _ := strings.Cut(tracking, "/")
	if _, err := git.Run(ctx, top, nil, "remote", "get-url", remote); err != nil {
		return advice.Refuse("this repository has no remote named %s", remote).Try("replace " + remote + " with a name that git remote lists")
	}
	if _, err := git.Run(ctx, top, nil, "fetch", "--quiet", "--no-tags", remote, "+refs/heads/"+branch+":refs/remotes/"+tracking); err != nil {
		return fmt.Errorf("cannot fetch %s: %w", tracking, err)
	}
	return nil
}

// RewriteReports writes the reports of a run in a nightly directory again, because their commands say where the run is: in dir, or on
// the branch publishedOn if that is not empty. If this fails, as for a run of another version, the old reports stay.
func RewriteReports(dir, publishedOn string) {
	res, err := harness.ReadResults(dir)
	if err != nil {
		return
	}
	in, err := runreport.Gather(res)
	if err != nil {
		return
	}
	if publishedOn != "" {
		referTo(&in, publishedOn+":"+nightdir.RunsDir+"/"+filepath.Base(dir), cmdline.Flag{Name: "runs", Value: "1"})
	}
	_ = runreport.WriteFiles(dir, in)
}
