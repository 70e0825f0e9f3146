package containers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"github.com/capsize-dev/capsize/internal/node/nodemain"
	"github.com/capsize-dev/capsize/internal/node/server"
	"github.com/capsize-dev/capsize/internal/node/survey"
	"github.com/capsize-dev/capsize/internal/runtimes/injector"
)

var _ injector.Files = (*docker)(nil)

// SurveyFiles surveys a running container from a helper container, which sees its root directory in /proc. The engine's own API has
// no access times. The helper of the first survey stays for the second one, for which the first fault has to wait.
func (d *docker) SurveyFiles(ctx context.Context, node, id string, r survey.Request) (result survey.Result, err error) {
	if r.Container, err = d.describeContainer(ctx, id); err != nil {
		return result, err
	}
	r.Container.OnDisk = d.storage.OnDisk(node)
	helper, err := d.surveyorOf(ctx, node, id)
	if err != nil {
		return result, fmt.Errorf("cannot start a helper container: %w", err)
	}

	result, err = d.surveyFrom(ctx, helper, id, r)
	if err == nil && r.Since == 0 {
		d.surveyors.Store(id, helper)
		return result, nil
	}
	d.dismissSurveyor(ctx, helper)
	return result, err
}

// dismissSurveyor removes a helper container. The next fault waits for that only if it may shift a clock, because the agent would
// then try to shift that of the dying helper too. Close removes the container if this fails.
func (d *docker) dismissSurveyor(ctx context.Context, helper string) {
	remove := func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), diskHelperLimit)
		defer cancel()
		_ = removeContainer(ctx, d.conn.docker, helper)
	}
	if d.Env.ClocksShift {
		remove()
		return
	}
	go remove()
}

func (d *docker) describeContainer(ctx context.Context, id string) (*survey.Container, error) {
	seen, err := d.conn.docker.ContainerInspect(ctx, id, client.ContainerInspectOptions{})
	if err != nil {
		return nil, err
	}

	described := &survey.Container{}
	if created, err := time.Parse(time.RFC3339Nano, seen.Container.Created); err == nil {
		described.Created = survey.Timestamp(created.Truncate(time.Second).UnixNano()) // some file systems are no more precise
	}
	for _, m := range seen.Container.Mounts {
		described.Mounts = append(described.Mounts, m.Destination)
	}
	return described, nil
}

// surveyorOf returns the ID of a running helper container in the pid namespace of a process.
func (d *docker) surveyorOf(ctx context.Context, node, id string) (string, error) {
	if waiting, ok := d.surveyors.LoadAndDelete(id); ok {
		if now, err := d.State(ctx, waiting.(string)); err == nil && now.Running {
			return waiting.(string), nil
		}
	}

	request := d.helper(node, roleSurveyor, []string{IdleService}, func(host *container.HostConfig) {
		confine(host, "SYS_PTRACE", "DAC_OVERRIDE", "FOWNER", "KILL") // the server and its files may belong to any user
		host.PidMode = container.PidMode("container:" + id)
	})
	request.Labels[labelSurveyed] = id
	ctx, cancel, err := creationContext(ctx)
	if err != nil {
		return "", err
	}
	defer cancel()
	made, err := d.conn.provider.RunContainer(ctx, request)
	if err != nil {
		return "", err
	}
	return made.GetContainerID(), nil
}

// surveyedID returns server.Survey.Container for a process.
func (d *docker) surveyedID(id string) string {
	if d.Env.ClocksShift { // the process is in the pid namespace of the sandbox
		return id
	}
	return ""
}

func (d *docker) surveyFrom(ctx context.Context, helper, id string, r survey.Request) (result survey.Result, err error) {
	request, err := json.Marshal(server.Survey{Container: d.surveyedID(id), Request: r})
	if err != nil {
		return result, err
	}
	output, err := d.execute(ctx, helper, nodemain.ContainerPath, "node", server.SurveyService, string(request))
	if err != nil {
		return result, err
	}

	var answer server.Answer
	if err := json.Unmarshal([]byte(output), &answer); err != nil {
		return result, fmt.Errorf("the helper container printed %.200q: %w", output, err)
	}
	if answer.Error != "" {
		return result, errors.New(answer.Error)
	}
	err = json.Unmarshal(answer.Output, &result)
	return result, err
}
