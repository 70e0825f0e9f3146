package compose

import (
	"encoding/json"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/moby/moby/api/types/container"
)

// reference is what the probe has seen of an example under Docker Compose.
type reference struct {
	probeDir string // has the probe and its request
	services []string
	starts   map[string][]report // in the log of each node
	servers  map[string][]report // of the nodes that still ran when the project was up
	exited   []string            // the names of the other containers
}

// probeRequest says what the probe looks at.
type probeRequest struct {
	Paths, Names, Containers, Command []string
	Volatile                          string
}

// composeFile is the part of "docker-compose config" that a container does not show.
type composeFile struct {
	Services map[string]struct {
		Build   struct{ Tags []string }
		Configs []struct{ Target string }
		Links   []string
	}
}

// underCompose starts an example with Docker Compose, probes it, and removes it.
func (e example) underCompose(t *testing.T, probe string) reference {
	if _, err := exec.LookPath("docker-compose"); err != nil {
		t.Fatal("this test needs Docker Compose in PATH; .ci/tool docker-compose installs it")
	}
	w := e.newWorkspace(t)
	var file composeFile
	w.decode("docker-compose config --format json", &file)
	r := reference{
		probeDir: filepath.Join(w.dir, "probe"), services: slices.Sorted(maps.Keys(file.Services)),
		starts: map[string][]report{}, servers: map[string][]report{},
	}
	w.expect("mkdir probe && cp '"+probe+"' probe", 0)
	e.override(w, r.services, "dns: 127.0.0.54") // the probe, so that no lookup leaves the container

	const down = "docker-compose down --timeout 0 --volumes --rmi local"
	w.expect(down, 0) // after a test that was killed
	for _, service := range file.Services {
		for _, tag := range service.Build.Tags {
			defer w.expect("docker rmi --force "+tag, 0) // capsize must not find it
		}
	}
	defer w.expect(down, 0)
	w.expect("docker-compose build && docker-compose create --pull never", 0)

	var all []container.InspectResponse
	w.decode("docker inspect $(docker-compose ps --all --quiet)", &all)
	request, _ := json.Marshal(e.requestFor(file, all))
	w.write("probe/request.json", string(request))
	w.bringUp(all)

	for _, c := range all {
		if w.output("docker inspect --format '{{.State.Status}} {{.State.ExitCode}}' "+c.ID) == "exited 0\n" {
			r.exited = append(r.exited, c.Name[1:])
			continue
		}
		reports := reportsIn(w.output("docker exec " + c.ID + " /probe/probe all"))
		if len(reports) != 1 || reports[0]["name "+c.Name[1:]] != c.Name[1:] {
			t.Fatalf("the probe does not work in %s: %v", c.Name, reports)
		}
		r.servers[nodeOf(c, all)] = reports
	}
	if e.restartsUntil != "" {
		w.expect("docker-compose stop", 0)
		w.bringUp(all)
	}
	for _, c := range all {
		r.starts[nodeOf(c, all)] = reportsIn(w.output("docker logs " + c.ID))
	}
	return r
}

// bringUp returns when each container listens or has exited.
func (w workspace) bringUp(all []container.InspectResponse) {
	w.expect("docker-compose up --detach --no-recreate --pull never", 0)
	for _, c := range all {
		w.expect("timeout 120 docker exec "+c.ID+" /probe/probe wait || timeout 30 docker wait "+c.ID, 0)
	}
}

// requestFor asks every container about the mounts and the names of all, so that what it must not have is compared too.
func (e example) requestFor(file composeFile, all []container.InspectResponse) probeRequest {
	r := probeRequest{Command: strings.Fields(e.command), Volatile: e.volatile, Names: strings.Fields(e.names)}
	for _, service := range file.Services {
		for _, config := range service.Configs {
			r.Paths = append(r.Paths, config.Target)
		}
		for _, link := range service.Links {
			r.Names = append(r.Names, link[strings.Index(link, ":")+1:])
		}
	}

	for _, c := range all {
		r.Containers = append(r.Containers, c.Name[1:])
		r.Paths = slices.AppendSeq(r.Paths, maps.Keys(c.HostConfig.Tmpfs))
		for _, m := range c.Mounts {
			if m.Destination != "/probe" {
				r.Paths = append(r.Paths, m.Destination)
			}
		}
		for network, endpoint := range c.NetworkSettings.Networks {
			for _, name := range append(endpoint.Aliases, c.Name[1:], c.Config.Hostname) {
				if !strings.HasPrefix(c.ID, name) {
					r.Names = append(r.Names, name, name+"."+network)
				}
			}
		}
		if c.Config.Domainname != "" {
			r.Names = append(r.Names, c.Config.Hostname+"."+c.Config.Domainname)
		}
	}
	r.Names = slices.Compact(slices.Sorted(slices.Values(r.Names)))
	return r
}

// nodeOf returns capsize's name for a container.
func nodeOf(c container.InspectResponse, all []container.InspectResponse) string {
	const service, number = "com.docker.compose.service", "com.docker.compose.container-number"
	labels := c.Config.Labels
	isReplica := func(other container.InspectResponse) bool {
		return other.ID != c.ID && other.Config.Labels[service] == labels[service]
	}
	if slices.ContainsFunc(all, isReplica) {
		return labels[service] + "-" + labels[number]
	}
	return labels[service]
}

// override writes a file that names the project, and gives each service the probe and a further key.
func (e example) override(w workspace, services []string, key string) {
	text := "name: capsize-test-" + filepath.Base(e.dir) + "\nservices:\n"
	for _, name := range services {
		text += "  " + name + ": {volumes: ['./probe:/probe:ro'], " + key + "}\n"
	}
	w.write("compose.override.yaml", text)
}

// output returns the standard output of a command line, or ends the test.
func (w workspace) output(line string) string {
	w.t.Helper()
	var complaints strings.Builder
	shell := w.command(line)
	shell.Stderr = &complaints
	output, err := shell.Output()
	if err != nil {
		w.t.Fatalf("$ %s\n%s%s\n%v", line, output, complaints.String(), err)
	}
	return string(output)
}

func (w workspace) decode(line string, into any) {
	w.t.Helper()
	if err := json.Unmarshal([]byte(w.output(line)), into); err != nil {
		w.t.Fatalf("$ %s\n%v", line, err)
	}
}
