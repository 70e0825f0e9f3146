package clients

import (
	"context"
	"crypto/tls"
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/capsize-dev/capsize/targets/nodes"
)

// Many Compose projects create their certificates when they start. The plan's "tls" names such a file as SERVICE:PATH, and each cluster
// has its own.

// FileReader returns the content of a file on a node.
type FileReader func(ctx context.Context, node, path string) ([]byte, error)

// readFileTimeout limits one attempt to read the files from the containers.
const readFileTimeout = 5 * time.Second

// clusterTLS has the clients' TLS configuration for one cluster. It reads the files at the first handshake at which they exist.
type clusterTLS struct {
	clients *Clients
	read    FileReader

	mu      sync.Mutex
	loaded  *tls.Config
	failure error // of the last attempt
}

// ForCluster returns clients for only one cluster, whose nodes may have the files for TLS. The access replaces the plan's.
// Such a cluster may start with the user's data, so the built-in clients keep to names of their own.
func (cl *Clients) ForCluster(access nodes.Access, read FileReader) *Clients {
	own := *cl
	own.access = access
	own.access.Prefix = ReservedKey + "-"
	if cl.tlsFiles.areOnNodes() {
		own.clusterTLS = &clusterTLS{clients: cl, read: read}
		own.tls = &tls.Config{InsecureSkipVerify: true, VerifyConnection: own.clusterTLS.verify, GetClientCertificate: own.clusterTLS.certificate}
	}
	return &own
}

func (c *clusterTLS) verify(state tls.ConnectionState) error {
	config, err := c.config()
	if err != nil {
		return err
	}
	return config.VerifyConnection(state)
}

func (c *clusterTLS) certificate(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
	config, err := c.config()
	if err != nil || len(config.Certificates) == 0 {
		return &tls.Certificate{}, err
	}
	return &config.Certificates[0], nil
}

func (c *clusterTLS) config() (*tls.Config, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.loaded == nil {
		c.loaded, c.failure = c.load()
	}
	return c.loaded, c.failure
}

func (c *clusterTLS) load() (*tls.Config, error) {
	ctx, cancel := context.WithTimeout(context.Background(), readFileTimeout)
	defer cancel()
	files := maps.Clone(c.clients.tlsFiles)
	for name, file := range files {
		if file.node == "" {
			continue
		}
		var err error
		if file.content, err = c.read(ctx, file.node, file.path); err != nil {
			return nil, fmt.Errorf("cannot read %s in %s, the %s of %s: %w", file.path, file.node, name, c.clients.config.Option("tls"), err)
		}
		files[name] = file
	}
	return c.clients.tlsConfigOf(files)
}

// ExplainTLS replaces an error with the failure to read the files, if there is one, because no client could connect without them.
func (cl *Clients) ExplainTLS(err error) error {
	c := cl.clusterTLS
	if c == nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil && c.failure != nil {
		return c.failure
	}
	return err
}
