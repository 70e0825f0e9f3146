package nodes_test

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/node/survey"
)

func (f *fake) SurveyFiles(_ context.Context, node, _ string, _ survey.Request) (survey.Result, error) {
	if slices.Contains(f.unlistable, node) {
		return survey.Result{}, errors.New("no helper")
	}
	return survey.Result{Now: 1}, nil
}

func (f *fake) EmptySharedMemory(context.Context, string) error { return nil }

func TestDiskFaultsDoNotCountIfNoNodeCanBeSurveyed(t *testing.T) {
	for want, unlistable := range map[string][]string{
		"": {"n1", "n2"},
		"the files of n1 could not be listed: no helper": {"n1", "n2", "n3"},
	} {
		f := newFake(t)
		f.unlistable = unlistable
		var reported string
		cluster, err := f.start(harness.Env{DisksDamaged: true, Event: func(e harness.Event) {
			if e.Kind == harness.StateOutsideDisk {
				reported += e.Text
			}
		}})
		if err != nil {
			t.Fatal(err)
		}

		cluster.SurveyBeforeFaults(t.Context())
		cluster.SurveyAfterFaults(t.Context(), func(context.Context) { t.Error("a node without files was restarted") })
		if reported != want {
			t.Errorf("if the surveys of %v fail, the cluster reports %q, want %q", unlistable, reported, want)
		}
	}
}
