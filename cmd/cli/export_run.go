package cli

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/debug/gotest"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// The forms of export that hold more than a history.
const (
	zipForm   = "zip"
	testForm  = "gotest"
	issueForm = "issue"
)

func exportForms() []string {
	return append(slices.Clone(history.WriteFormats()), zipForm, testForm, issueForm)
}

// exportZip writes a run with everything that the other commands need.
func (a *app) exportZip(ctx context.Context, ref, out string, e export, toStdout bool) error {
	folder, err := a.records.FolderOf(out, ref)
	if err != nil {
		return err
	}
	if toStdout {
		return folder.Pack(a.Stdout)
	}
	if e.file == "" {
		e.file = folder.ID() + ".zip"
		if err := replaceable(e.file, e.force); err != nil {
			return err
		}
	}
	if err := replaceWith(ctx, e.file, folder.Pack); err != nil {
		return err
	}
	info, _ := harness.ReadInfo(folder.Dir) // without it, repro says what is missing
	fmt.Fprintln(a.Stderr, "wrote", e.file)
	console.PrintSteps(a.Stderr, cmdline.New("repro", e.file).Allowing(info.NeedsTrust()).Typed())
	return nil
}

// exportTest writes a Go test that fails as long as the violation of a run recurs.
func (a *app) exportTest(ctx context.Context, ref, out string, e export) error {
	s, err := a.repeater.KnownViolation(ctx, ref, out)
	if err != nil {
		return err
	}
	if len(s.Results.Findings) == 0 {
		refusal := advice.Refuse("%s is a plan, but a Go test can only be exported from a recorded run with a violation", ref)
		return console.Suggest(refusal, cmdline.New("run", ref).Allowing(s.Plan.NeedsTrust()))
	}
	text, err := gotest.Generate(ctx, a.runner, s, e.file)
	if err == nil {
		err = a.writeTo(ctx, e.file, func(w io.Writer) error { _, err := w.Write(text); return err })
	}
	if err == nil && e.file != "" {
		fmt.Fprintf(a.Stderr, "wrote %s\n  do     %s\n", e.file, cmdline.Foreign(gotest.Command(e.file, gotest.Name(s.Want.Anomaly))))
	}
	return err
}

// exportIssue writes a page about the first finding of a run, for the maintainers of its server.
func (a *app) exportIssue(ctx context.Context, ref, out string, e export) error {
	in, err := a.inputOf(ctx, ref, out)
	if err != nil {
		return err
	}
	if len(in.Results.Findings) == 0 {
		return advice.Refuse("run %s has no violation or anomaly to report", in.Results.Run)
	}

	// The rest of the page is still worth having.
	files, err := a.repeater.Files(ctx, ref, out, nil)
	if ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		a.Warn(fmt.Errorf("the page does not compare the nodes' files: %w", err))
	}

	page := runreport.Issue(runreport.GatherIssue(in, files))
	err = a.writeTo(ctx, e.file, func(w io.Writer) error { _, err := io.WriteString(w, page); return err })
	if err == nil && e.file != "" {
		fmt.Fprintf(a.Stderr, "wrote %s; it quotes logs and configuration, so read it before you post it\n", e.file)
	}
	return err
}
