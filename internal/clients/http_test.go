package clients

import (
	"errors"
	"fmt"
	"net/http"
	"testing"

	"github.com/capsize-dev/capsize/harness"
)

func TestOnlyACompleteSuccessIsMalformed(t *testing.T) {
	const chunked = "Transfer-Encoding: chunked\r\n\r\n"
	for response, isMalformed := range map[string]bool{
		"200 OK\r\n" + chunked + "zz\r\n":                           true,
		"200 OK\r\nContent-Length: 8\r\n\r\n[1,null]":               true,
		"200 OK\r\n" + chunked + "9\r\n[1":                          false, // as if the server had been killed
		"200 OK\r\nContent-Length: many\r\n\r\n[1]":                 true,
		"500 Internal Server Error\r\nContent-Length: many\r\n\r\n": false,
		"200 OK\r\nContent-Le":                                      false,
		"200 OK\r\nContent-Length: 9\r\n\r\n[1":                     false,
		"500 Internal Server Error\r\n" + chunked + "zz\r\n":        false,
	} {
		_, _, err := served(t, func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprint(conn, "HTTP/1.1 "+response)
			_ = conn.Close()
		}).List(t.Context(), "k")
		if err == nil || errors.Is(err, harness.ErrMalformed) != isMalformed {
			t.Errorf("%q: %v", response, err)
		}
	}
}
