package main

import (
	"encoding/json"

	"github.com/capsize-dev/capsize/internal/testing/objects"
)

func decode(encoded []byte) objects.State {
	s := objects.New()
	if len(encoded) > 0 {
		check(json.Unmarshal(encoded, &s))
	}
	return s
}

func encode(s objects.State) []byte {
	encoded, err := json.Marshal(s)
	check(err)
	return encoded
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
