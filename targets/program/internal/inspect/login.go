package inspect

import (
	"cmp"

	"github.com/capsize-dev/capsize/internal/compose"
	"github.com/capsize-dev/capsize/internal/project"
	"github.com/capsize-dev/capsize/targets/internal/product"
)

// LoginOf returns the login that the configuration of some members implies, and makes this process redact its password. The most complete
// login counts, because often only the primary has the variables.
func LoginOf(p *project.Project, family *product.Family, nodeNames []string) (best product.Login) {
	for _, node := range nodeNames {
		if login := family.Login(launchOf(p.Container(node))); completeness(login) > completeness(best) {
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
