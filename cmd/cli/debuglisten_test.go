package cli

import "testing"

func TestDebugListensBeyondLoopbackOnlyIfAllowed(t *testing.T) {
	for address, isLocal := range map[string]bool{
		"127.0.0.1:2345": true, "[::1]:2345": true, "localhost:2345": true, "unix:delve.sock": true,
		"0.0.0.0:2345": false, "[::]:2345": false, "build.example:2345": false,
	} {
		if err := checkListen(address, false); (err == nil) != isLocal {
			t.Errorf("%s: %v", address, err)
		}
		if err := checkListen(address, true); err != nil {
			t.Errorf("%s with --allow-remote: %v", address, err)
		}
	}
}
