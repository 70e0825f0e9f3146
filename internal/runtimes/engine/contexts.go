package engine

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// currentContext returns the name of the context that "docker context use" has chosen, or "".
func (o opener) currentContext() string {
	var config struct{ CurrentContext string }
	text, err := os.ReadFile(filepath.Join(o.configFolder(), "config.json"))
	if err != nil || json.Unmarshal(text, &config) != nil || config.CurrentContext == "default" {
		return ""
	}
	return config.CurrentContext
}

// ofContext returns the address of the engine in a context of Docker's command line.
func (o opener) ofContext(name string) (host string, err error) {
	id := sha256.Sum256([]byte(name))
	text, err := os.ReadFile(filepath.Join(o.configFolder(), "contexts", "meta", hex.EncodeToString(id[:]), "meta.json"))
	if errors.Is(err, fs.ErrNotExist) {
		return "", errors.New("no such context")
	}
	var context struct {
		Endpoints struct{ Docker struct{ Host string } }
	}
	if err == nil {
		err = json.Unmarshal(text, &context)
	}
	if err == nil && context.Endpoints.Docker.Host == "" {
		err = errors.New("the context has no Docker endpoint")
	}
	return context.Endpoints.Docker.Host, err
}

func (o opener) configFolder() string {
	if folder := o.getenv("DOCKER_CONFIG"); folder != "" {
		return folder
	}
	return filepath.Join(o.home, ".docker")
}
