package clients

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/internal/clients/discover"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/inputfile"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// readTLS reads the files of the plan's "tls".
func (cl *Clients) readTLS() error {
	if len(cl.plan.TLS) == 0 {
		return nil
	}
	if len(cl.plan.Client) > 0 || cl.plan.Speaks == Maelstrom {
		return advice.Refuse("%s applies only to capsize's own network clients", cl.config.Option("tls")).
			Try("remove it, and let your client open the files itself")
	}
	if slices.Equal(cl.plan.TLS, []string{discover.AnyCertificate}) {
		cl.tls = discover.AcceptAnyCertificate()
		return nil
	}
	var err error
	if cl.tlsFiles, err = cl.readTLSFiles(); err != nil || cl.tlsFiles.areOnNodes() {
		return err
	}
	cl.tls, err = cl.tlsConfigOf(cl.tlsFiles)
	return err
}

func (cl *Clients) tlsConfigOf(files tlsFiles) (*tls.Config, error) {
	authorities := certificatesIn(files["ca"].content)
	if len(authorities) == 0 {
		return nil, advice.Refuse("%s needs the certificate of a CA in PEM format", cl.config.Option("tls")).
			Try("add ca=FILE; for a self-signed server, name the server's own certificate")
	}
	// The library's check includes the host name and the date, so verifyChain replaces it.
	config := &tls.Config{InsecureSkipVerify: true, VerifyConnection: verifyChain(authorities)}
	if files["cert"].path == "" && files["key"].path == "" {
		return config, nil
	}

	own, err := tls.X509KeyPair(files["cert"].content, files["key"].content)
	if err != nil {
		return nil, advice.Refuse("invalid client certificate in %s: %v", cl.config.Option("tls"), err).Try("give both cert=FILE and key=FILE, in PEM format")
	}
	config.Certificates = []tls.Certificate{own}
	return config, nil
}

// tlsFiles has the files of a plan's "tls" by their names there: ca, cert and key.
type tlsFiles map[string]tlsFile

type tlsFile struct {
	node    string // "" for a file of this machine
	path    string
	content []byte
}

func (files tlsFiles) areOnNodes() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(files)), func(f tlsFile) bool { return f.node != "" })
}

// serviceFile matches SERVICE:PATH, but not a path that begins with a drive letter.
var serviceFile = regexp.MustCompile(`^([\w.-]{2,}):(/.*)$`)

// readTLSFiles reads the files that are on this machine.
func (cl *Clients) readTLSFiles() (tlsFiles, error) {
	names := []string{"ca", "cert", "key"}
	files := tlsFiles{}
	for _, entry := range cl.plan.TLS {
		name, path, _ := strings.Cut(entry, "=")
		if !slices.Contains(names, name) || path == "" {
			return nil, advice.Refuse("invalid entry %q in %s%s", entry, cl.config.Option("tls"), prose.DidYouMean(name, without(names, name))).
				Try("write ca=FILE, cert=FILE or key=FILE")
		}
		if match := serviceFile.FindStringSubmatch(path); match != nil && cl.config.ServiceNode != nil {
			node := cl.config.ServiceNode(match[1])
			if node == "" {
				return nil, advice.Refuse("the %s of %s is in the service %q, which the project does not start", name, cl.config.Option("tls"), match[1]).
					Try("write SERVICE:PATH with a service that mounts the file")
			}
			files[name] = tlsFile{node: node, path: match[2]}
			continue
		}

		path = cl.config.First.Fill(path)
		content, err := inputfile.Read(path, inputfile.MaxSize)
		if err != nil {
			return nil, advice.Refuse("cannot read %s, the %s of %s: %v", path, name, cl.config.Option("tls"), err)
		}
		files[name] = tlsFile{path: path, content: content}
	}
	return files, nil
}

func without(names []string, unwanted string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == unwanted })
}

func certificatesIn(text []byte) (all []*x509.Certificate) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, certificate)
		}
	}
	return all
}

// verifyChain accepts a server whose certificate one of the authorities has issued. It ignores the host name, because capsize names the
// nodes, and a router hides which of them responds. It ignores today's date, because a simulation has its own.
func verifyChain(authorities []*x509.Certificate) func(tls.ConnectionState) error {
	roots := x509.NewCertPool()
	for _, authority := range authorities {
		roots.AddCert(authority)
	}

	return func(state tls.ConnectionState) error {
		if len(state.PeerCertificates) == 0 {
			return errors.New("the server has sent no certificate")
		}
		leaf := state.PeerCertificates[0]
		options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), CurrentTime: leaf.NotBefore}
		for _, certificate := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(certificate)
		}
		for _, issuer := range slices.Concat(authorities, state.PeerCertificates[1:]) {
			if issuer.NotBefore.After(options.CurrentTime) && issuer.NotBefore.Before(leaf.NotAfter) {
				options.CurrentTime = issuer.NotBefore
			}
		}
		_, err := leaf.Verify(options)
		return err
	}
}
