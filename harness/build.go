package harness

import (
	"context"
	"time"
)

// Builder is an optional interface of a [Target] that compiles its server. Build is called before every run, outside the start
// timeout, so it should remember its result. [Target].Start receives the executable as [Env].Server.
//
// In the virtual runtime, Build and Start are called in different processes.
type Builder interface {
	// Build returns the server for a runtime, or the zero value if that runtime needs no build. It reports what it is doing to
	// progress, one call at a time.
	Build(ctx context.Context, runtime string, progress func(string)) (Executable, error)
}

// Executable is a server that a [Builder] has built.
type Executable struct {
	Path      string
	SHA256    string // of the file, in hexadecimal
	GoVersion string // the toolchain that built it, such as go1.26.8
	Source    string // PACKAGE@VERSION with the exact version, if it was built from a published module
}

// The keys of [RunInfo].Versions that describe an [Executable].
const (
	serverHashKey   = "server sha256"
	serverGoKey     = "server go"
	serverSourceKey = "server source"
)

// SetServer records the executable that the run uses. It does nothing for the zero value.
func (info *RunInfo) SetServer(e Executable) {
	for key, value := range map[string]string{serverHashKey: e.SHA256, serverGoKey: e.GoVersion, serverSourceKey: e.Source} {
		if value != "" {
			info.Versions[key] = value
		}
	}
}

// Server returns the executable that the run used, without its path. It is the zero value if the target built none.
func (info *RunInfo) Server() Executable {
	return Executable{SHA256: info.Versions[serverHashKey], GoVersion: info.Versions[serverGoKey], Source: info.Versions[serverSourceKey]}
}

// Build returns the server of a test: Test.Server if that is set, and otherwise what the target builds, if it is a [Builder].
// Progress is reported to Test.Watch and Test.Log. [Run] calls Build itself.
func Build(ctx context.Context, test Test) (Executable, error) {
	builder, builds := test.Target.(Builder)
	if !builds || test.Server.Path != "" {
		return test.Server, nil
	}

	began := time.Now()
	secrets := secretsOf(test.Target, test.Env)
	server, err := builder.Build(ctx, test.runtime(), func(detail string) {
		detail = secrets.Redact(detail)
		if test.Log != nil {
			test.Log.Info("progress", "detail", detail)
		}
		if test.Watch != nil {
			test.Watch(Status{Phase: PhaseBuild, PhaseDetail: detail, Elapsed: time.Since(began)})
		}
	})
	return server, secrets.Error(err)
}
