package wiretap

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/capsize-dev/capsize/internal/host/secret"
	"github.com/capsize-dev/capsize/internal/host/store"
)

// record writes one operation for each function, with the indexes 0, 10, 20 and so on.
func record(t *testing.T, secrets *secret.Redactor, calls ...func(*Tape)) store.Folder {
	w := &Writer{Folder: store.Folder{Dir: t.TempDir()}, Secrets: secrets}
	defer w.Close()
	for i, call := range calls {
		ctx, tape := Start(t.Context())
		call(Of(ctx))
		Of(Without(ctx)).Sent("a login")
		w.Add(10*i, tape)
		tape.Received("a late response")
	}
	return w.Folder
}

func TestOnlyTheOperationsOfAProofAreKept(t *testing.T) {
	call := func(text string) func(*Tape) {
		return func(tape *Tape) {
			tape.Sent("GET %s", text)
			tape.Result(nil, "value of %s", text)
		}
	}
	folder := record(t, nil, call("a"), call("b"), func(*Tape) {})
	if err := Keep(folder, []int{1, 10, 20}); err != nil {
		t.Fatal(err)
	}
	kept, err := Read(folder, []int{0, 10, 20})
	if want := "map[10:{10 [{GET b } { value of b}] 0}]"; err != nil || fmt.Sprint(kept) != want {
		t.Errorf("kept %v (%v), want %s", kept, err, want)
	}

	if err := Keep(folder, nil); err != nil {
		t.Fatal(err)
	}
	if left, _ := os.ReadDir(folder.Dir); len(left) > 0 {
		t.Errorf("a run without findings has %v", left)
	}
}

func TestALongOperationKeepsItsBeginningAndItsEnd(t *testing.T) {
	ops, _ := Read(record(t, nil, func(tape *Tape) {
		for i := range 100 {
			tape.Sent("%d", i)
		}
	}), []int{0})
	op := ops[0]
	if op.Omitted != 100-maxMessages || op.Messages[0].Sent != "0" || op.Messages[maxMessages-1].Sent != "99" {
		t.Errorf("recorded %v", op)
	}
}

func TestNoSecretReachesTheFile(t *testing.T) {
	const password = "correct-horse-battery"
	t.Setenv("PASSWORD", password)
	folder := record(t, secret.New("PASSWORD"), func(tape *Tape) {
		request, _ := http.NewRequest(http.MethodPut, "http://n1:80/k?p="+password, strings.NewReader("the body"))
		request.Header.Set("Authorization", "Signed hidden-1")
		request.Header.Set("If-Match", "shown")
		tape.SentHTTP(request)
		response := &http.Response{Status: "200 OK", Header: http.Header{"Set-Cookie": {"id=hidden-2"}}}
		tape.ReceivedHTTP(response, []byte(strings.Repeat(".", MaxText-45)+password))
	})

	text, _ := os.ReadFile(folder.Path(store.WireFile))
	for _, hidden := range []string{"correct", "hidden", "login", "late"} {
		if strings.Contains(string(text), hidden) {
			t.Errorf("%q is in %s", hidden, text)
		}
	}
	for _, shown := range []string{"PUT /k?p={env:PASSWORD} HTTP/1.1", "If-Match: shown", "the body", "200 OK"} {
		if !strings.Contains(string(text), shown) {
			t.Errorf("%q is not in %s", shown, text)
		}
	}
}

func BenchmarkAnHTTPOperation(b *testing.B) {
	w := &Writer{Folder: store.Folder{Dir: b.TempDir()}}
	defer w.Close()
	request, _ := http.NewRequest(http.MethodPut, "http://n1:80/k", strings.NewReader("12"))
	response := &http.Response{Header: http.Header{}}
	for i := range 10 {
		response.Header.Set(fmt.Sprint("Header-", i), "a value of the usual length")
	}
	for b.Loop() {
		_, tape := Start(b.Context())
		tape.SentHTTP(request)
		tape.ReceivedHTTP(response, nil)
		w.Add(0, tape)
	}
}
