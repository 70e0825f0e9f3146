// Package securedtest helps to test a nodes.Protocol against real servers that have a login and TLS.
package securedtest

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"math/big"
	"testing"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/testing/testtier"
	"github.com/capsize-dev/capsize/targets/containers"
	"github.com/capsize-dev/capsize/targets/containers/containerstest"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// PEMFile is the path of a file on each node, which has the server's private key and its certificate.
const PEMFile = "/data/server.pem"

// Servers describes a cluster in containers.
type Servers struct {
	Protocol nodes.Protocol
	Access   nodes.Access
	Image    string
	Nodes    int
	Workload harness.Workload
	// Process returns the server of a node. Its Files must not be nil.
	Process func(nodes.Member) nodes.Process
}

// Start starts the servers, whose port must expect TLS, and stops them when the test ends. It skips the test outside the system tier.
func (s Servers) Start(t *testing.T) (harness.Cluster, error) {
	t.Helper()
	keyPair, config := newCertificate(t)
	spec := s.Protocol.Spec(s.Access)
	spec.Image = s.Image
	spec.Data = "/data"
	spec.Ports = []int{s.Access.Port}
	spec.TLS = config
	spec.Processes = func(m nodes.Member) []nodes.Process {
		server := s.Process(m)
		server.Files[PEMFile] = keyPair
		return []nodes.Process{server}
	}
	target := containers.Target{Title: s.Protocol.Name, Spec: spec}
	containerstest.Need(testtier.System(t), target)

	env := harness.Env{Nodes: s.Nodes, Run: "test", Workload: s.Workload, Log: slog.New(slog.NewTextHandler(t.Output(), nil))}
	cluster, err := target.Start(containerstest.Within(t, time.Minute), env)
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() {
		if err := cluster.Stop(context.WithoutCancel(t.Context())); err != nil {
			t.Error(err)
		}
	})
	return cluster, nil
}

// Examine asks the first server of a cluster what it is, with the login that its configuration implies unless one is given.
func (s Servers) Examine(t *testing.T, cluster harness.Cluster, login product.Login) (product.Facts, error) {
	n := cluster.Nodes()[0].(*nodes.Node)
	process := n.Server()
	launch := Launch(process.Env, process.Files, process.Command...)
	if login == (product.Login{}) {
		login = s.Protocol.Family.Login(launch)
	}
	return s.Protocol.Family.Examine(containerstest.Within(t, 20*time.Second), product.Server{
		Launch: launch, Login: login, Port: s.Access.Port, Ports: []int{s.Access.Port}, TLS: n.TLS(), Dial: n.DialPort,
	})
}

// Launch describes a server with some mounted files.
func Launch(env, files map[string]string, args ...string) product.Launch {
	return product.Launch{Env: env, Args: args, ReadFile: func(path string) string { return files[path] }}
}

// newCertificate returns a key with a self-signed certificate in PEM format, and the configuration of a client that trusts it.
func newCertificate(t *testing.T) (string, *tls.Config) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		DNSNames: nodes.Names(nodes.DefaultNodes),
	}
	template.Subject.CommonName = "server"
	certificate, certificateErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(certificateErr, keyErr); err != nil {
		t.Fatal(err)
	}

	certificatePEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certificatePEM)
	return string(keyPEM) + string(certificatePEM), &tls.Config{RootCAs: roots}
}
