// Command front forwards every request to the address in its argument.
package main

import (
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
)

func main() {
	host, err := os.Hostname()
	if err != nil {
		log.Fatal(err)
	}

	log.Printf("%s forwards to %s", host, os.Args[1])
	log.Fatal(http.ListenAndServe(":9090", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: os.Args[1]})))
}
