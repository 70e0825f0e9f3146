package servers

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const primaryCalls = `
formed: GRPC /etcdserverpb.Auth/Authenticate
headers: {token: "{formed:.token}"}
calls:
  read: 'GRPC /etcdserverpb.KV/Range {"key": "{key|base64}"} -> .kvs[0]?.value|base64'
  write: 'GRPC /etcdserverpb.KV/Put {"key": "{key|base64}", "value": "{value|base64}"}'
  cas: 'GRPC /etcdserverpb.KV/Put {"key": "{key|base64}", "value": "{new|base64}", "lease": {read:.kvs[0].version}} -> .header.revision'
mismatch_if: wrong version
elsewhere_if: not leader
`

// primaryProject returns a project whose plan runs testdata/primary. In the rest of the plan, PRIMARY stands for the command.
func primaryProject(t *testing.T, arguments, rest string) project {
	p := newProject(t)
	dir, err := filepath.Abs("testdata/primary")
	if err != nil {
		t.Fatal(err)
	}
	plan := fmt.Sprintf("run: PRIMARY -name {name} %s\n%s\n", arguments, rest)
	p.write("capsize.yaml", strings.ReplaceAll(plan, "PRIMARY", "go -C "+dir+" run ."))
	return p
}

// writeCertificate writes a self-signed certificate for servers and clients, as cert.pem and key.pem in a new directory.
func (p project) writeCertificate(dir string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		p.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 1, 0),
		IsCA: true, BasicConstraintsValid: true, DNSNames: []string{"localhost"},
	}
	template.Subject.CommonName = "node"
	certificate, certificateErr := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(certificateErr, keyErr, os.Mkdir(filepath.Join(p.dir, dir), 0o755)); err != nil {
		p.Fatal(err)
	}
	p.write(dir+"/cert.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})))
	p.write(dir+"/key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})))
}

const (
	seededRun = "capsize run --allow-command --seed 1 --time-limit 2s --rate 100 "
	ownTLS    = "--tls ca=certs/cert.pem --tls cert=certs/cert.pem --tls key=certs/key.pem "
	// sameHistories simulates a plan twice.
	sameHistories = "for out in a b; do " + seededRun + "--runtime simulation --nemesis partition,pause --time-limit 12s --out $out || exit; done; " +
		"cmp a/latest/history.jsonl b/latest/history.jsonl"
)

func TestALeaderOnlyGRPCServerWithALoginAndTLS(t *testing.T) {
	t.Parallel()
	p := primaryProject(t, "-certs {here}/certs", primaryCalls)
	p.writeCertificate("certs")
	p.writeCertificate("other")

	p.typed(seededRun+ownTLS+"--nemesis none", 0, "VALID")
	p.typed("grep -rh issued results/runs/latest/nodes", 0, "issued {formed:.token}")
	p.typed(strings.ReplaceAll(sameHistories, "--out", ownTLS+"--out"), 0, "VALID")
	said := p.typed("capsize contract --allow-command "+ownTLS, 0,
		`→ OK: {"token":"{formed:.token}"}`, `← GRPC /etcdserverpb.KV/Put {"key": "Y2Fwc2l6ZQ==", "value": "`, "✓ A request to a paused server")
	p.write("contract.txt", said)
	p.typed("grep -r token-from results a contract.txt", 1)

	const simulated = seededRun + "--runtime simulation --start-timeout 3s "
	p.typed(simulated+"--tls ca=other/cert.pem", 4, "unknown authority", "that the CA in --tls has issued")
	p.typed(simulated+ownTLS+"--elsewhere-if follower --start-timeout 3s", 4, "FailedPrecondition: not leader")
	p.typed(simulated+ownTLS+`--call 'write=GRPC /etcdserverpb.KV/Pot {"key": "{key}{value}"}'`, 2, `did you mean "Put"`)
}

func TestFaultsAreSizedByTheMeasuredFailover(t *testing.T) {
	t.Parallel()
	p := primaryProject(t, "-takeover 6s", primaryCalls+"runtime: simulation\nnemesis: partition:n1\nrate: 30\nseed: 1")

	p.typed("capsize run --allow-command --failover 2s", 0, "VALID", "No failover was tested")
	p.typed("capsize run --allow-command --out sized", 1, "the faults are sized as with failover: 8s")
	p.typed("grep -h failover: sized/*/repro.yaml; ls sized | grep -c primary", 0, "failover: 8s", "1")

	p = primaryProject(t, "", primaryCalls+"runtime: simulation\nnemesis: none")
	p.typed("capsize run --allow-command --nemesis partition --rate 30 --seed 1", 0, "did not fail over within 40 s")
}

func TestAGoClientWorksInSimulation(t *testing.T) {
	t.Parallel()
	const client = "client: PRIMARY client"
	p := primaryProject(t, "", client)
	p.typed(seededRun+"--nemesis none", 0, "VALID")
	p.typed(sameHistories, 0, "VALID")
	p.typed("cat a/latest/nodes/n2/client.log", 0, "a client of n2:8080 has started")
	p.typed(seededRun+"--runtime simulation --nemesis kill:n3 --time-limit 12s", 0, "VALID")

	p = primaryProject(t, "-takeover 1s", client)
	p.typed(seededRun+"--runtime simulation --nemesis partition:n1 --time-limit 12s --op-timeout 500ms", 1, "VIOLATION")
}

func TestTheBuiltInClientsUseTLS(t *testing.T) {
	const certs = "{here}/certs/"
	for program, arguments := range map[string]string{
		"redis-server": "--speaks redis -- redis-server --protected-mode no --port 0 --tls-port 6379 --tls-cert-file " + certs + "cert.pem " +
			"--tls-key-file " + certs + "key.pem --tls-ca-cert-file " + certs + "cert.pem",
		"etcd": "--speaks etcd -- etcd --listen-client-urls https://0.0.0.0:2379 --advertise-client-urls https://n1:2379 --client-cert-auth " +
			"--cert-file " + certs + "cert.pem --key-file " + certs + "key.pem --trusted-ca-file " + certs + "cert.pem",
		"postgres": `--speaks postgres --empty 'initdb -D pg -N && echo "hostssl all all all cert" >pg/pg_hba.conf && ` +
			"install -m 600 " + certs + "key.pem pg/server.key && cp " + certs + "cert.pem pg/server.crt' " +
			"-- postgres -D pg -h 0.0.0.0 -k /tmp -c ssl=on -c ssl_ca_file=server.crt",
	} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			p := newProject(t, program)
			p.writeCertificate("certs")
			p.typed(seededRun+"--nemesis none "+ownTLS+arguments, 0, "VALID")
		})
	}
}
