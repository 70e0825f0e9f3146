// Command member serves registers in a cluster that forms by joining. The founder keeps the values in memory, and the other members
// forward requests to it. A member exits unless it finds its configuration file and, if it joins, the founder.
package main

import (
	"encoding/json"
	"flag"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"sync"
)

var founder = flag.String("join", "", "the address of the founder; empty on the founder itself")

// config is the content of member.json.
type config struct {
	Name    string
	Address string
}

func main() {
	flag.Parse()
	own := readConfig()
	if *founder == "" {
		serveRegisters(own)
	} else {
		join(own)
	}

	log.Printf("%s started at %s", own.Name, own.Address)
	log.Fatal(http.ListenAndServe(own.Address, nil))
}

func readConfig() (own config) {
	text, err := os.ReadFile("member.json")
	if err == nil {
		err = json.Unmarshal(text, &own)
	}
	if err != nil {
		log.Fatal(err)
	}
	return own
}

func join(own config) {
	response, err := http.Post("http://"+*founder+"/members/"+own.Name, "text/plain", nil)
	if err != nil {
		log.Fatal("cannot join: ", err)
	}
	_ = response.Body.Close()
	http.Handle("/", httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: *founder}))
}

func serveRegisters(own config) {
	var values sync.Map
	http.HandleFunc("POST /members/{name}", func(_ http.ResponseWriter, r *http.Request) {
		log.Printf("%s joined", r.PathValue("name"))
	})
	http.HandleFunc("GET /status", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]string{"founder": own.Name})
	})
	http.HandleFunc("GET /get", func(w http.ResponseWriter, r *http.Request) {
		value, _ := values.Load(r.FormValue("key"))
		_ = json.NewEncoder(w).Encode(map[string]any{"value": value})
	})
	http.HandleFunc("POST /set", func(_ http.ResponseWriter, r *http.Request) {
		values.Store(r.FormValue("key"), r.FormValue("value"))
	})
}
