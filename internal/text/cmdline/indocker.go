package cmdline

import "os"

// InDockerFlag reruns a command in a Linux container.
const InDockerFlag = "in-docker"

// HostProgramVariable is set in the container of [InDockerFlag]. Its value is what the user types on the host to run capsize there.
const HostProgramVariable = "CAPSIZE_HOST_PROGRAM"

// IsInDocker reports whether this process runs in the container of [InDockerFlag].
func IsInDocker() bool { return os.Getenv(HostProgramVariable) != "" }

// Foreign returns what the user types to run another program's command where this process runs.
func Foreign(command string) string {
	if !IsInDocker() {
		return command
	}
	return Program() + " -- " + command
}
