// Package engine finds the Docker engine and connects to it, or explains why it cannot.
//
// [Open] tries several endpoints and returns the first engine that responds. An [Engine] is a github.com/moby/moby/client client with
// a negotiated API version, together with a description of the engine. Open tries these endpoints in order:
//
//   - DOCKER_HOST (with DOCKER_TLS_VERIFY and DOCKER_CERT_PATH), or the context named by DOCKER_CONTEXT. If either variable is set,
//     no other endpoint is tried.
//   - The context selected by "docker context use".
//   - The default sockets of Docker, rootless Docker, Docker Desktop, Colima, OrbStack and Rancher Desktop.
//
// The engine must run on the same machine as the harness, because the harness connects to ports that containers publish on
// 127.0.0.1. The harness itself may run in one of the engine's containers; see [Engine].Container.
//
// If no engine can be used, the error is an [Unreachable], which lists the result for each endpoint and suggests a remedy. An
// endpoint that does not respond delays Open by a few seconds.
package engine
