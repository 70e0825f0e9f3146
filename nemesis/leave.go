package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// Leave removes nodes from the cluster, one after another. The heal adds them again with empty disks. It removes only
// as many that the running nodes remain a majority. It needs harness.Members. The evidence is the list of members
// before and after the heal.
func Leave(targets Targets) harness.Fault { return leave{targets} }

type leave struct{ targets Targets }

func (l leave) Name() string { return "leave:" + string(l.targets) }

func (leave) requirement() requirement { return clusterRequirement[harness.Members]() }

func (l leave) Supports(cluster harness.Cluster) error {
	return cmp.Or(
		checkRequirement(l, cluster),
		needSize(l.Name(), 2, cluster),
		l.targets.supports(l.Name(), cluster),
	)
}

func (l leave) Inject(ctx context.Context, cluster harness.Cluster, rng *rand.Rand) (harness.Injection, error) {
	members := cluster.(harness.Members)
	most, err := expendable(ctx, cluster, members)
	if err != nil {
		return harness.Injection{}, err
	}
	victims, err := chosenNames(ctx, l.targets, cluster, rng, most)
	if err != nil {
		return harness.Injection{}, err
	}

	detail := prose.And(victims) + " removed from the cluster"
	for i, name := range victims {
		err := members.RemoveMember(ctx, name)
		if err == nil {
			continue
		}
		victims = victims[:i+1]
		if ctx.Err() == nil || errors.Is(err, harness.ErrNoCandidate) {
			err = fmt.Errorf("cannot remove %s from the cluster: %w", name, err)
			return harness.Injection{}, undone(ctx, err, func(ctx context.Context) error { return admit(ctx, members, victims) })
		}
		// Another fault may have taken the quorum away, or the load has ended. The heal has more time than an undo.
		detail = fmt.Sprintf("%s killed; the removal of %s was not confirmed in time", prose.And(victims), name)
		break
	}

	return harness.Injection{
		Nodes:         victims,
		Detail:        detail,
		Effects:       history.Effects{Restarts: true, ErasesDisks: true, RemovesMembers: true},
		Prerequisites: onStoredData,
		Heal:          func(ctx context.Context) error { return admit(ctx, members, victims) },
		Evidence: func(ctx context.Context) (harness.Evidence, error) {
			return membership(ctx, members, victims, false)
		},
		EvidenceAfterHeal: func(ctx context.Context) (harness.Evidence, error) {
			return membership(ctx, members, victims, true)
		},
	}, nil
}

// expendable returns how many running members can be removed one by one so that the running ones always are a majority
// of the remaining members.
func expendable(ctx context.Context, cluster harness.Cluster, members harness.Members) (int, error) {
	all, err := members.Members(ctx) // first, because other faults may act while it waits for a quorum
	if err != nil && ctx.Err() != nil {
		return 0, fmt.Errorf("%w: the cluster did not list its members in time", harness.ErrNoCandidate)
	} else if err != nil {
		return 0, fmt.Errorf("cannot list the cluster members: %w", err)
	}
	up, err := running(ctx, cluster)
	if err != nil {
		return 0, err
	}

	up = slices.DeleteFunc(up, isDamaged) // it may exit at any time
	most := 2*len(up) - len(all) - 1
	if most < 1 || len(all) < 2 {
		return 0, fmt.Errorf("%w: removing a node would leave no quorum (running: %d of %s)",
			harness.ErrNoCandidate, len(up), prose.Counted(len(all), "member"))
	}
	return min(most, len(up)-1), nil
}

// admit adds all nodes again, one after another. It continues after an error.
func admit(ctx context.Context, members harness.Members, nodes []string) error {
	var failed []error
	for _, name := range nodes {
		if err := members.AddMember(ctx, name); err != nil {
			failed = append(failed, fmt.Errorf("cannot add %s back to the cluster: %w", name, err))
		}
	}
	return errors.Join(failed...)
}

// membership returns the evidence that all of the nodes are members, or that none of them is.
func membership(ctx context.Context, members harness.Members, nodes []string, want bool) (harness.Evidence, error) {
	now, err := members.Members(ctx)
	if err != nil {
		return harness.Evidence{}, fmt.Errorf("cannot list the cluster members: %w", err)
	}
	otherwise := slices.ContainsFunc(nodes, func(n string) bool { return slices.Contains(now, n) != want })

	label := "During the fault, the cluster consisted of "
	if want {
		label = "After the heal, the cluster consisted of "
	}
	return harness.Evidence{TookEffect: !otherwise, Text: label + prose.And(now) + "."}, nil
}
