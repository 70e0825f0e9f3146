package crash

import "testing"

func TestIsRefusal(t *testing.T) {
	const exit = "exit code 1"
	goPanic := func(message string) string { return "panic: " + message + "\n\ngoroutine 1 [running]:\nmain.main()\n" }
	rustPanic := func(message string) string { return "thread 'main' panicked at src/main.rs:4:5:\n" + message }
	mongo := func(level, message string) string {
		return `{"t":{"$date":"2025-01-01"},"s":"` + level + `",  "c":"CONTROL","msg":"` + message + `"}` + "\n"
	}

	for _, c := range []struct {
		excerpt, ending string
		want            bool
	}{
		{mongo("F", "MongoDB cannot start on this kernel"), exit, true},
		{mongo("F", "Fatal assertion") + mongo("F", "aborting after fassert() failure"), "exit code 14", true},
		{goPanic("DATABASE_URL is not set"), exit, true},
		{goPanic("missing environment variable: token"), exit, true},
		{goPanic("cannot load the config: yaml: line 3"), exit, true},
		{goPanic("2 errors:\n\trequired key API_KEY has no value"), exit, true},
		{goPanic("dial tcp 192.0.2.1:5432: connect: connection refused"), exit, true},
		{goPanic("heartbeat_ticks is too large"), exit, true},
		{rustPanic("called `Result::unwrap()` on an `Err` value: NotPresent"), exit, true},
		{rustPanic("cannot open the store: No such file or directory"), exit, true},

		{mongo("F", "Fatal assertion") + mongo("I", "BACKTRACE"), exit, false},
		{mongo("F", "Invalid access at address: 0"), "exit code 139 (signal 11)", false},
		{goPanic("tocommit(7) is out of range"), exit, false},
		{goPanic("the state is LEADER_ELECT twice"), exit, false},
		{goPanic("runtime error: invalid memory address or nil pointer dereference"), exit, false},
		{goPanic("interface conversion: interface {} is nil, not config.Option"), exit, false},
		{rustPanic("index out of bounds: the len is 0 but the index is 0"), exit, false},
		{rustPanic("called `Option::unwrap()` on a `None` value"), exit, false},
		{"==7==ERROR: AddressSanitizer: heap-use-after-free: the config is missing", exit, false},
	} {
		if got := IsRefusal(c.excerpt, c.ending, []string{"heartbeat-ticks", "memory"}); got != c.want {
			t.Errorf("%q: got %t", c.excerpt, got)
		}
	}
}
