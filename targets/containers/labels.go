package containers

import (
	"os"
	"strconv"

	"github.com/moby/moby/client"
)

// The labels of all objects of a cluster. Objects without the first one are never removed.
const (
	labelCluster = "capsize.cluster" // its id
	labelRun     = "capsize.run"     // the id of the run it belongs to
	labelHost    = "capsize.host"    // host name of the harness
	labelPID     = "capsize.pid"     // the process of the harness
	labelNode    = "capsize.node"
	labelRole    = "capsize.role" // one of those below, or the name of a process

	labelSurveyed = "capsize.surveyed" // of a surveyor: the ID of the container whose pid namespace it uses
)

// The roles of the containers that are not processes of a node.
const roleSandbox, roleDisk, roleEraser, roleSurveyor = "sandbox", "forgetful-disk", "eraser", "surveyor"

// labels returns the labels of an object of the cluster; more holds additional pairs of name and value.
func (d *docker) labels(more ...string) map[string]string {
	host, _ := os.Hostname()
	all := map[string]string{
		labelCluster: d.ID, labelRun: d.Env.Run, labelHost: host, labelPID: strconv.Itoa(os.Getpid()),
	}
	for i := 0; i+1 < len(more); i += 2 {
		all[more[i]] = more[i+1]
	}
	return all
}

// ofCluster filters the objects of one cluster, or of all clusters if id is "".
func ofCluster(id string) client.Filters {
	if id == "" {
		return client.Filters{}.Add("label", labelCluster)
	}
	return client.Filters{}.Add("label", labelCluster+"="+id)
}
