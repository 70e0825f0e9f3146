package program

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/harness/advice"
)

// readTLS reads the files of the plan's "tls".
func (t *target) readTLS() error {
	if len(t.plan.TLS) == 0 {
		return nil
	}
	if len(t.plan.Client) > 0 || t.speaksMaelstrom() {
		return advice.Refuse("%s applies only to capsize's own network clients", t.option("tls")).
			Try("remove it, and let your client open the files itself")
	}
	var err error
	if t.tlsFiles, err = t.readTLSFiles(); err != nil || t.tlsFiles.areInContainers() {
		return err
	}
	t.tls, err = t.tlsConfigOf(t.tlsFiles)
	return err
}

func (t *target) tlsConfigOf(files tlsFiles) (*tls.Config, error) {
	authorities := certificatesIn(files["ca"].content)
	if len(authorities) == 0 {
		return nil, advice.Refuse("%s needs the certificate of a CA in PEM format", t.option("tls")).
			Try("add ca=FILE; for a self-signed server, name the server's own certificate")
	}
	// The library's check includes the host name and the date, so verifyChain replaces it.
	config := &tls.Config{InsecureSkipVerify: true, VerifyConnection: verifyChain(authorities)}
	if files["cert"].path == "" && files["key"].path == "" {
		return config, nil
	}

	own, err := tls.X509KeyPair(files["cert"].content, files["key"].content)
	if err != nil {
		return nil, advice.Refuse("invalid client certificate in %s: %v", t.option("tls"), err).Try("give both cert=FILE and key=FILE, in PEM format")
	}
	config.Certificates = []tls.Certificate{own}
	return config, nil
}

// tlsFiles has the files of a plan's "tls" by their names there: ca, cert and key.
type tlsFiles map[string]tlsFile

type tlsFile struct {
	service string // of a Compose project, or "" for a file of this machine
	path    string
	content []byte
}

func (files tlsFiles) areInContainers() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(files)), func(f tlsFile) bool { return f.service != "" })
}

// serviceFile matches SERVICE:PATH, but not a path that begins with a drive letter.
var serviceFile = regexp.MustCompile(`^([\w.-]{2,}):(/.*)$`)

// readTLSFiles reads the files that are on this machine.
func (t *target) readTLSFiles() (tlsFiles, error) {
	names := []string{"ca", "cert", "key"}
	files := tlsFiles{}
	for _, entry := range t.plan.TLS {
		name, path, _ := strings.Cut(entry, "=")
		if !slices.Contains(names, name) || path == "" {
			return nil, advice.Refuse("invalid entry %q in %s%s", entry, t.option("tls"), harness.DidYouMean(name, without(names, name))).
				Try("write ca=FILE, cert=FILE or key=FILE")
		}
		if match := serviceFile.FindStringSubmatch(path); match != nil && t.plan.IsCompose() {
			files[name] = tlsFile{service: match[1], path: match[2]}
			continue
		}

		path = t.first().Fill(path)
		content, err := os.ReadFile(path)
		if err != nil {
			return nil, advice.Refuse("cannot read %s, the %s of %s: %v", path, name, t.option("tls"), errors.Unwrap(err))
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
