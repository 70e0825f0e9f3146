package nightly

import (
	"errors"
	"fmt"
	"hash/fnv"
	"strings"

	"github.com/capsize-dev/capsize/internal/contract/advice"
)

// ShardFromJob is the value of --shard without a value.
const ShardFromJob = "job"

// parseShard reads 3/8, or the index of an indexed Kubernetes Job or of a parallel GitLab job. Without a shard it
// returns 1 of 1.
func parseShard(text string, env func(string) string) (index, count int, err error) {
	if text == "" {
		return 1, 1, nil
	}
	if text == ShardFromJob {
		text = env("CI_NODE_INDEX") + "/" + env("CI_NODE_TOTAL")
		if completion := env("JOB_COMPLETION_INDEX"); completion != "" { // counts from 0
			_, err = fmt.Sscanf(completion, "%d", &index)
			text = fmt.Sprintf("%d/%s", index+1, env("JOB_COMPLETIONS"))
		}
	}
	read, scanErr := fmt.Sscanf(text, "%d/%d", &index, &count)
	if err = errors.Join(err, scanErr); err != nil || read != 2 || index < 1 || index > count ||
		text != fmt.Sprintf("%d/%d", index, count) {
		return 0, 0, advice.Refuse("invalid --shard %q: must be INDEX/COUNT, with INDEX from 1 to COUNT", text).
			Try("use --shard=3/8, or set JOB_COMPLETION_INDEX and JOB_COMPLETIONS")
	}
	return index, count, nil
}

// hashedSpelling gives the name of a test the spelling that every release has hashed. A shard may keep its own history,
// so a test that moved to another shard would lose its known failures.
var hashedSpelling = strings.NewReplacer(" --fault-duration ", " --duration ", " --runtime simulation", " --runtime virtual")

// ShardOf returns which part a test case belongs to, from 1 on.
func ShardOf(name string, count int) int {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(hashedSpelling.Replace(name)))
	return int(hash.Sum32()%uint32(count)) + 1
}
