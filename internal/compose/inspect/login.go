package inspect

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/capsize-dev/capsize/harness"
	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/contract/project"
	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/internal/text/remedy"
)

// LoginOf returns the login that the configuration of some members implies, and makes this process redact its password. The most complete
// login counts, because often only the primary has the variables.
func LoginOf(p *project.Project, family *product.Family, nodeNames []string) (best product.Login) {
	for _, node := range nodeNames {
		if login := family.Login(LaunchOf(p.Container(node))); completeness(login) > completeness(best) {
			best = login
		}
	}
	compose.LearnSecret(p, best.Password, "{password}")
	return best
}

func completeness(login product.Login) (score int) {
	for i, part := range []string{login.Database, login.User, login.Password} {
		if part != "" {
			score += 1 << i
		}
	}
	return score
}

// Override returns the login of a plan, with what it leaves open from a known one. A known password belongs to the known user.
func Override(known, given product.Login) product.Login {
	if given.User != "" && known.User != "" && given.User != known.User {
		known.Password = ""
	}
	return product.Login{
		User:     cmp.Or(given.User, known.User),
		Password: cmp.Or(given.Password, known.Password),
		Database: cmp.Or(given.Database, known.Database),
	}
}

// isRejection is product.Family.IsRejection for a datastore.
func (s *server) isRejection(err error) bool {
	isRejection := s.datastore.Family.IsRejection
	return isRejection != nil && isRejection(err)
}

// rejectionTimeout returns how long a datastore may reject the login after the last job has finished.
func (in *inspection) rejectionTimeout(s *server) time.Duration {
	isCandidate := len(in.Choices.Connect) == 0 && !slices.ContainsFunc(in.servers, in.isApplication)
	if !isCandidate && !slices.Contains(in.Choices.Connect, s.Node) {
		return product.RejectionTimeout
	}

	if joinTime := s.datastore.Family.JoinTime; joinTime > 0 { // the first user is created a while after the first server has joined
		return cmp.Or(in.Plan.StartTimeout, joinTime)
	}
	isAccepting := func(other *server) bool { return other.facts != nil && other.datastore.Name == s.datastore.Name }
	if s.facts == nil && slices.ContainsFunc(in.servers, isAccepting) { // a replica may still receive the user from its primary
		return cmp.Or(in.Plan.StartTimeout, examineTimeout)
	}
	return cmp.Or(in.Plan.StartTimeout, product.RejectionTimeout)
}

// checkLogin returns an error if a datastore that was examined with another login rejects that of the clients.
func (in *inspection) checkLogin(ctx context.Context, c choice) error {
	for _, s := range c.connect {
		if s.facts == nil || s.datastore.Name != c.protocol || in.Plan.Formed != "" { // "formed" may create the user
			continue
		}
		login := Override(LoginOf(in.project, s.datastore.Family, namesOf(c.connect)), in.Login)
		if login == s.login {
			continue
		}
		if err := in.awaitLogin(ctx, s, login); err != nil {
			return err
		}
	}
	return nil
}

func (in *inspection) awaitLogin(ctx context.Context, s *server, login product.Login) error {
	for {
		_, err := in.examineAs(ctx, s, login)
		switch {
		case !s.isRejection(err): // the run retries any other error
			return nil
		case time.Since(s.identified) > in.rejectionTimeout(s):
			return rejectionError(s, err)
		case !harness.Wait(ctx, pollInterval):
			return ctx.Err()
		}
	}
}

func rejectionError(s *server, cause error) error {
	err := advice.Error{Err: fmt.Errorf("%s speaks %s on port %d, but rejects capsize's requests: %w", s.Node, s.datastore.Name, s.port, cause)}
	do := remedy.Textf("if it needs another login, set %s; if it needs TLS, add %s",
		remedy.Set("login", "USER:PASSWORD/DATABASE"), remedy.Set("tls", "ca=FILE"))
	if s.isRejection(cause) {
		return err.Tryf("%s; if a script creates the user later, allow for that with %s", do, remedy.Set("start-timeout"))
	}
	return err.Tryf("%s", do)
}
