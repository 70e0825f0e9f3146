package server

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"testing"
	"time"
)

// TestACommandThatWaitsRespondsAfterItsTimeout: without a response, the harness would stop asking for crashes.
func TestACommandThatWaitsRespondsAfterItsTimeout(t *testing.T) {
	commands := map[string]command{"wait": does(func(ctx context.Context, _ struct{}) (any, error) {
		<-ctx.Done()
		time.Sleep(10 * time.Millisecond) // lets whatever else waits for the timeout go first
		return "nothing", nil
	})}
	client, server := net.Pipe()
	defer func() { _ = client.Close() }()
	go answer(t.Context(), server, "token", commands, 20*time.Millisecond)

	if _, err := io.WriteString(client, "token\n"+`{"command":"wait","input":null}`); err != nil {
		t.Fatal(err)
	}
	var response Answer
	if err := json.NewDecoder(client).Decode(&response); err != nil || string(response.Output) != `"nothing"` {
		t.Errorf("got %+v, error %v", response, err)
	}
}
