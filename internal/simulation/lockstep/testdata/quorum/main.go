// Command quorum serves the set workload from three replicas. A write needs a majority, and a read returns the union of all replicas
// that respond. Flags select what happens after a file has been damaged.
package main

import (
	"encoding/binary"
	"encoding/json"
	"flag"
	"hash/crc32"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

var (
	peers    = flag.String("peers", "", "the names of the other nodes, comma-separated")
	checksum = flag.Bool("checksum", false, "refuse to start if a record is damaged")
	repair   = flag.Bool("repair", false, "store what a read finds on other replicas")
)

var (
	mu     sync.Mutex
	sets   = map[string][]int64{}
	client = &http.Client{Timeout: 300 * time.Millisecond}
)

func main() {
	flag.Parse()
	load()
	http.HandleFunc("GET /sets/{key}", read)
	http.HandleFunc("POST /sets/{key}", add)
	http.HandleFunc("GET /replica/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, err := strconv.ParseInt(r.FormValue("add"), 10, 64); err == nil {
			store(r.PathValue("key"), value)
		}
		_ = json.NewEncoder(w).Encode(local(r.PathValue("key")))
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

func encode(value int64) []byte {
	record := binary.LittleEndian.AppendUint64(nil, uint64(value))
	if *checksum {
		record = binary.LittleEndian.AppendUint32(record, crc32.ChecksumIEEE(record))
	}
	return record
}

func load() {
	files, _ := filepath.Glob("*.set")
	for _, file := range files {
		data, err := os.ReadFile(file)
		check(err)
		key := strings.TrimSuffix(file, ".set")
		for size := len(encode(0)); len(data) >= size; data = data[size:] {
			value := int64(binary.LittleEndian.Uint64(data))
			if !slices.Equal(data[:size], encode(value)) {
				panic("checksum mismatch in " + file)
			}
			sets[key] = append(sets[key], value)
		}
	}
}

func local(key string) []int64 {
	mu.Lock()
	defer mu.Unlock()
	return append([]int64{}, sets[key]...)
}

func store(key string, value int64) {
	mu.Lock()
	defer mu.Unlock()
	if slices.Contains(sets[key], value) {
		return
	}
	file, err := os.OpenFile(key+".set", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o644)
	check(err)
	_, err = file.Write(encode(value))
	check(err)
	check(file.Sync())
	check(file.Close())
	sets[key] = append(sets[key], value)
}

// askPeers returns the elements of the other replicas, and whether any responded.
func askPeers(path string) (all []int64, responded bool) {
	for peer := range strings.SplitSeq(*peers, ",") {
		response, err := client.Get("http://" + peer + ":8080/replica/" + path)
		if err != nil {
			continue
		}
		var values []int64
		if json.NewDecoder(response.Body).Decode(&values) == nil {
			all = append(all, values...)
			responded = true
		}
		_ = response.Body.Close()
	}
	return all, responded
}

func add(w http.ResponseWriter, r *http.Request) {
	var value int64
	check(json.NewDecoder(r.Body).Decode(&value))
	store(r.PathValue("key"), value)
	if _, ok := askPeers(r.PathValue("key") + "?add=" + strconv.FormatInt(value, 10)); !ok {
		http.Error(w, "no majority", http.StatusInternalServerError)
	}
}

func read(w http.ResponseWriter, r *http.Request) {
	key := r.PathValue("key")
	values, ok := askPeers(key)
	if !ok {
		http.Error(w, "no majority", http.StatusInternalServerError)
		return
	}
	if *repair {
		for _, value := range values {
			store(key, value)
		}
	}
	values = append(local(key), values...)
	slices.Sort(values)
	_ = json.NewEncoder(w).Encode(slices.Compact(values))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
