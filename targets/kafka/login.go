package kafka

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/capsize-dev/capsize/internal/datastore/product"
	"github.com/capsize-dev/capsize/targets/nodes"
)

// errLogin means that a listener does not accept the login, until it is configured differently.
var errLogin = errors.New("cannot log in")

func isRejection(err error) bool { return errors.Is(err, errLogin) }

// negotiate returns the first mechanism with which a listener accepts the login, or nil if it needs none. The brokers of a project often
// have a login on only some of their listeners.
func negotiate(ctx context.Context, dial nodes.Dialer, login product.Login) (sasl.Mechanism, error) {
	enabled, err := enabledMechanisms(ctx, dial)
	if err != nil || len(enabled) == 0 {
		return nil, err
	}
	if login.User == "" {
		return nil, fmt.Errorf("%w: the listener requires a user and a password", errLogin)
	}

	known := []sasl.Mechanism{
		plain.Auth{User: login.User, Pass: login.Password}.AsMechanism(),
		scram.Auth{User: login.User, Pass: login.Password}.AsSha256Mechanism(),
		scram.Auth{User: login.User, Pass: login.Password}.AsSha512Mechanism(),
	}
	rejection := fmt.Errorf("the listener offers %s, but capsize supports only PLAIN and SCRAM", strings.Join(enabled, " and "))
	for _, mechanism := range known {
		if !slices.Contains(enabled, mechanism.Name()) {
			continue
		}
		rejection = tryLogin(ctx, dial, mechanism)
		if !errors.Is(rejection, kerr.SaslAuthenticationFailed) {
			return mechanism, rejection
		}
	}
	return nil, fmt.Errorf("%w as %s: %w", errLogin, login.User, rejection)
}

func enabledMechanisms(ctx context.Context, dial nodes.Dialer) ([]string, error) {
	conn := connect(dial, nil)
	defer func() { _ = conn.Close() }()
	request := kmsg.NewPtrSASLHandshakeRequest()
	request.Mechanism = "NONE" // a server need list its mechanisms only when it rejects one
	response, err := request.RequestWith(ctx, conn)
	if err != nil {
		return nil, err
	}
	return response.SupportedMechanisms, nil // a listener without SASL responds with an error code and an empty list
}

func tryLogin(ctx context.Context, dial nodes.Dialer, mechanism sasl.Mechanism) error {
	conn := connect(dial, mechanism)
	defer func() { _ = conn.Close() }()
	_, err := conn.versions(ctx)
	return err
}

// The parts of a JAAS configuration: a user whom PLAIN accepts, and the login that the broker itself uses.
var (
	jaasUser     = regexp.MustCompile(`\buser_([\w.-]+)\s*=\s*"([^"]*)"`)
	jaasOwnLogin = regexp.MustCompile(`(?s)\busername\s*=\s*"([^"]*)".*?\bpassword\s*=\s*"([^"]*)"`)
	jaasFile     = regexp.MustCompile(`-Djava\.security\.auth\.login\.config=(\S+)`)
)

// login prefers the broker's own login, which has every permission, to those of its users. Bitnami's image has variables for the users.
func login(l product.Launch) product.Login {
	if users := l.Variable("KAFKA_CLIENT_USERS"); users != "" {
		user, _, _ := strings.Cut(users, ",")
		password, _, _ := strings.Cut(l.Variable("KAFKA_CLIENT_PASSWORDS"), ",")
		return product.Login{User: user, Password: password}
	}

	jaas := jaasOf(l)
	for _, pattern := range []*regexp.Regexp{jaasOwnLogin, jaasUser} {
		if match := pattern.FindStringSubmatch(jaas); match != nil {
			return product.Login{User: match[1], Password: match[2]}
		}
	}
	return product.Login{}
}

// jaasOf returns the JAAS configurations of all listeners, and the server's section of the JVM's file.
func jaasOf(l product.Launch) string {
	var texts []string
	config := configurationOf(l)
	for _, name := range config.Names() {
		if strings.HasSuffix(name, "sasl.jaas.config") {
			texts = append(texts, config[name])
		}
	}
	if match := jaasFile.FindStringSubmatch(l.Env["KAFKA_OPTS"]); match != nil {
		_, section, _ := strings.Cut(l.ReadFile(match[1]), "KafkaServer")
		section, _, _ = strings.Cut(section, "};")
		texts = append(texts, section)
	}
	return strings.Join(texts, "\n")
}
