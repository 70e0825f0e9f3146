package server

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"syscall"

	"github.com/capsize-dev/capsize/internal/node/damage"
)

// The other services of a sandbox.
const (
	EraserService = "erase"  // empties a folder
	DamageService = "damage" // damages a file in a folder
	IdleService   = "idle"   // does nothing until it is stopped
)

// Services returns what a sandbox can run, as the values of local.Services.
func Services() map[string]func(ctx context.Context, args []string, ready func(address string)) error {
	return map[string]func(context.Context, []string, func(string)) error{
		Service: Serve, EraserService: Erase, DamageService: serveDamage, SurveyService: serveSurvey,
		MountsService: printMounts, MemoryEventsService: printMemoryEvents, KillCommandsService: killCommands,
		IdleService: func(ctx context.Context, _ []string, _ func(string)) error { <-ctx.Done(); return nil },
	}
}

// MountsService prints the mounts of its container, in the format of /proc/mounts.
const MountsService = "print-mounts"

func printMounts(context.Context, []string, func(string)) error {
	table, err := os.ReadFile("/proc/self/mounts")
	if err == nil {
		_, err = os.Stdout.Write(table)
	}
	return err
}

// Erase is the service EraserService: it removes the contents of a folder, but not the folder itself.
func Erase(_ context.Context, args []string, _ func(string)) error {
	if len(args) != 1 || args[0] == "" {
		return errors.New("expected a directory as the only argument")
	}
	entries, err := os.ReadDir(args[0])
	if err != nil {
		return err
	}
	for _, e := range entries {
		// What is mounted there does not belong to the folder, and stays.
		failed := os.RemoveAll(filepath.Join(args[0], e.Name()))
		if !errors.Is(failed, syscall.EBUSY) && !errors.Is(failed, syscall.EROFS) {
			err = errors.Join(err, failed)
		}
	}
	return err
}

// serveDamage is the service DamageService. Its argument is a [Damage], and its output a damage.Result, both as JSON.
func serveDamage(_ context.Context, args []string, _ func(string)) error {
	var d Damage
	if len(args) != 1 || json.Unmarshal([]byte(args[0]), &d) != nil {
		return errors.New("expected a JSON request as the only argument")
	}
	result, err := damage.Apply(d.Dir, d.Request)
	if err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(result)
}
