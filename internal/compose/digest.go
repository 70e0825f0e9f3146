package compose

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// Digest identifies the text from which a project was loaded. It does not depend on where the project's directory is.
//
// A weak password in an env file could be guessed from its hash. A digest must therefore only be sent to a child process, which can read
// those files anyway. It must not be stored or shown.
type Digest struct {
	// Files has the files that exist, by their slash-separated paths relative to the project's directory.
	Files     map[string]hash `json:"files"`
	Variables hash            `json:"variables"` // of Options.Variables
}

// hash is a SHA-256 sum in hexadecimal. Its length is fixed, because the size of a simulation's input can affect its history.
type hash string

func hashOf(text []byte) hash { return hash(fmt.Sprintf("%x", sha256.Sum256(text))) }

func (r *reader) digest(variables []string) Digest {
	d := Digest{Files: map[string]hash{}, Variables: hashOf(fmt.Appendf(nil, "%q", variables))}
	for file, c := range r.used {
		if c.err != nil {
			continue
		}
		name, err := filepath.Rel(r.repo.projectDir, file.path)
		if err != nil { // it is on another drive
			name = file.path
		}
		d.Files[filepath.ToSlash(name)] = hashOf(c.text)
	}
	return d
}

// Plan is the part of plans.Plan that concerns its Compose project.
type Plan interface {
	IsCompose() bool
	LoadCompose() (*Loaded, error)
}

// DigestOf returns the digest of a plan's project, or the zero value if the plan has none.
func DigestOf(p Plan) (Digest, error) {
	if !p.IsCompose() {
		return Digest{}, nil
	}
	loaded, err := p.LoadCompose()
	if err != nil {
		return Digest{}, err
	}
	return loaded.digest, nil
}

// Verify returns an error if a plan has a project whose text differs from the one that had this digest. The error wraps
// harness.ErrRefused.
func (d Digest) Verify(p Plan) error {
	if !p.IsCompose() {
		return nil
	}
	loaded, err := p.LoadCompose()
	if err != nil {
		problem, _ := remedy.Describe(err).Cut(remedy.Do)
		return advice.Refuse("the Compose project was valid when this command loaded it, but is not now: %s", problem).Try(changeAdvice)
	}

	current := loaded.digest
	// A file that is no longer used comes last, because the edit of another file is the likely reason.
	names := slices.Concat(slices.Sorted(maps.Keys(current.Files)), slices.Sorted(maps.Keys(d.Files)))
	for _, name := range names {
		if d.Files[name] != current.Files[name] {
			return refuseChange(loaded.Files[0], name+" is different")
		}
	}
	if d.Variables != current.Variables {
		return refuseChange(loaded.Files[0], "a variable that the plan refers to has another value")
	}
	return nil
}

const changeAdvice = "run the command again to test the changed project, and do not edit the project until the command has finished"

func refuseChange(project, difference string) error {
	return advice.Refuse("the Compose project %s has changed since this command loaded it: %s", project, difference).Try(changeAdvice)
}
