package pin

import (
	"slices"
	"strings"
	"testing"
)

func TestOnlyImagesThatTheirNamesImplyArePinned(t *testing.T) {
	digest := "sha256:" + strings.Repeat("a", 64)
	got := ImagesOf(map[string]string{
		"image redis:7":    "redis:7 redis@" + digest,
		"image library":    "library/redis:8 redis@" + digest,
		"image etcd":       "capsize-standin/etcd " + digest + " (stand-in)",
		"image my app.tar": "my app.tar " + digest,
		"image foreign":    "postgres:17 registry.example/other@" + digest,
		"image built":      "capsize-build:0123 " + digest,
		"server":           "redis 8.0.2",
	})
	want := []Image{
		{"capsize-standin/etcd", digest, true}, {"library/redis:8", "redis@" + digest, false}, {"my app.tar", digest, false},
		{"redis:7", "redis@" + digest, false},
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got %v, want %v", got, want)
	}

	unpin := Set(got, "go1.26.1")
	if image, _ := ImageNamed("etcd:v3", "capsize-standin/etcd"); image != want[0] || GoRelease() != "go1.26.1" {
		t.Errorf("got %v and %q", image, GoRelease())
	}
	unpin()
	if image, isPinned := ImageNamed("redis:7"); isPinned {
		t.Errorf("%v is still pinned", image)
	}
}
