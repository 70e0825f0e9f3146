package crash

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// crashesAbout returns how several runtimes report the same error about a file.
func crashesAbout(file string) []string {
	return []string{
		"panic: open " + file + ": file exists\n\ngoroutine 1 [running]:\nmain.store()\n",
		traceback("store", "open(name)", "FileNotFoundError: [Errno 2] No such file or directory: '"+file+"'"),
		"java.nio.file.NoSuchFileException: " + file + "\n\tat org.db.Store.open(Store.java:10)",
		"Error: ENOENT: no such file or directory, open '" + file + "'\n    at store (/srv/store.js:10:5)",
		"FATAL cannot lock " + file + ".",
		`{"level":"error","msg":"cannot read ` + file + ` again"}`,
	}
}

func TestARandomFileNameDoesNotChangeACrash(t *testing.T) {
	for generator, files := range map[string][]string{
		"Go and Java":   {"/tmp/upload123456789", "/tmp/upload98765.tmp"},
		"Python":        {"/tmp/tmp8x_k2m1q", "/tmp/tmpreadable", "/tmp/tmp_a_b_c_d.json", "/tmp/upload-kqzxwvbn.part", "/tmp/up-xq_jz_vk"},
		"no directory":  {"tmp8x_k2m1q", "tmpabcdefgh", "kqzxwvbn.tmp"},
		"mktemp":        {"/tmp/tmp.Ab3dEf6hIj", "/tmp/tmp.AbcDefGhij", "/var/spool/job.aBcDeF"},
		"Node.js":       {"/tmp/app-x7Yq2Z", "/tmp/app-eRaTiO"},
		"UUID and hash": {"/data/123e4567-e89b-12d3-a456-426614174000.dat", "/data/ab/cdef0123", "/data/de/adbeefed", "/data/MFRGGZDFMZTWQZLK"},
		"a directory":   {"data/run-7/index", "data/wkzqhjxv/index"},
	} {
		want := crashesAbout(files[0])
		for _, file := range files[1:] {
			for i, excerpt := range crashesAbout(file) {
				if got, want := Describe(excerpt, "exit code 1"), Describe(want[i], "exit code 1"); got != want {
					t.Errorf("%s: got %q, want %q", generator, got, want)
				}
			}
		}
	}
}

func TestMeaningfulDifferencesKeepCrashesApart(t *testing.T) {
	var excerpts []string
	for _, file := range strings.Fields("wal snapshot MANIFEST CURRENT config.yaml secrets.yaml pg_control postmaster.pid appendonly.aof " +
		"WiredTiger.turtle checkpoint lockfile backup.sql tmpkqzxwvbn") {
		excerpts = append(excerpts, crashesAbout("/data/"+file)...)
	}
	excerpts = append(excerpts,
		"panic: open /tmp/tmpkqzxwvbn: permission denied\n\ngoroutine 1 [running]:\nmain.store()\n",
		"panic: open /tmp/tmpkqzxwvbn: file exists\n\ngoroutine 1 [running]:\nmain.load()\n",
		"java.nio.file.AccessDeniedException: /tmp/tmpkqzxwvbn\n\tat org.db.Store.open(Store.java:10)",
		"Error: read ECONNRESET\n    at store (/srv/store.js:10:5)",
		"Error: read ETIMEDOUT\n    at store (/srv/store.js:10:5)",
		"TypeError: rdbclient.hget is not a function\n    at store (/srv/store.js:10:5)",
		"TypeError: rdbclient.hset is not a function\n    at store (/srv/store.js:10:5)",
	)

	seen := map[string]string{}
	for _, excerpt := range excerpts {
		description := Describe(excerpt, "exit code 1")
		if other, isTaken := seen[description]; isTaken {
			t.Errorf("%q describes both %q and %q", description, other, excerpt)
		}
		seen[description] = excerpt
	}
}

func TestFewRandomNamesLookLikeWords(t *testing.T) {
	const lower, samples = "abcdefghijklmnopqrstuvwxyz", 2000
	rng := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct {
		alphabet        string
		length, percent int
	}{{lower, 6, 7}, {lower, 8, 3}, {lower, 12, 1}, {lower + strings.ToUpper(lower), 6, 2}} {
		missed := 0
		for range samples {
			name := make([]byte, c.length)
			for i := range name {
				name[i] = c.alphabet[rng.IntN(len(c.alphabet))]
			}
			if !isRandom(string(name)) {
				missed++
			}
		}
		result := fmt.Sprintf("%d of %d names with %d of %d letters look like words", missed, samples, c.length, len(c.alphabet))
		t.Log(result)
		if missed*100 > c.percent*samples {
			t.Error(result)
		}
	}
}

func TestADescriptionSupersedesOneWithARandomName(t *testing.T) {
	long := "/tmp/tmpkqzxwvbn" + strings.Repeat(" and more", 20)
	for _, file := range []string{"/tmp/tmpkqzxwvbn", "data/wkzqhjxv/index", long} {
		for _, excerpt := range crashesAbout(file)[:4] {
			if now, before := Describe(excerpt, ""), DescribeAsBefore(excerpt, ""); !Supersedes(now, before) {
				t.Errorf("%q does not supersede %q", now, before)
			}
		}
	}

	const now = "panic: open N file exists, in main.store"
	for _, other := range []string{
		now, "panic: open manifest: file exists, in main.store", "panic: open tmpkqzxwvbn: file exists, in main.load",
		"panic: open tmpkqzxwvbn: file", "panic: open tmpkqzxwvbn: file exists, in main.store again",
	} {
		if Supersedes(now, other) {
			t.Errorf("%q supersedes %q", now, other)
		}
	}
}
