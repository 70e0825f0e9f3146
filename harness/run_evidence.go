package harness

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/capsize-dev/capsize/harness/history"
	"github.com/capsize-dev/capsize/internal/contract/diskcopy"
	"github.com/capsize-dev/capsize/internal/contract/wiretap"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
	"github.com/capsize-dev/capsize/internal/text/prose"
)

// This file keeps what a maintainer needs beside the history: the requests of a proof, and the nodes' final files.

// tap records the messages of a completed call. A client that has noted none itself may be a [Transcriber].
func (l *load) tap(index int, tape *wiretap.Tape, client Client, completion *history.Op) {
	// After a definite failure, the last exchange may be that of an earlier call.
	wasSent := completion.Answered() || completion.Type == history.Info
	if t, ok := client.(Transcriber); ok && wasSent && tape.IsEmpty() {
		request, response := t.LastExchange()
		tape.Sent("%s", request)
		tape.Received("%s", response)
	}
	l.wire.Add(index, tape)
}

// diskCopier is a cluster that can copy its disks while it stops, once its logs have been saved.
type diskCopier interface {
	CopyDisksIf(isWanted func() bool, limit int64, keep func([]diskcopy.Disk))
}

// awaitVerdict is how long a stopping cluster waits for the verdict. After that, it copies its disks in any case.
const awaitVerdict = 3 * time.Second

// finalFiles passes the verdict to the stopping cluster, and its disks back.
type finalFiles struct {
	hasFindings chan bool
	disks       chan []diskcopy.Disk
}

// requestFinalFiles must be called before the cluster stops.
func (r *run) requestFinalFiles() {
	copier, ok := r.cluster.(diskCopier)
	if !ok {
		return
	}
	r.postponeDeadlines(stoppedBy - stopLimit)
	r.final = finalFiles{hasFindings: make(chan bool, 1), disks: make(chan []diskcopy.Disk, 1)}
	copier.CopyDisksIf(func() bool {
		select {
		case isWanted := <-r.final.hasFindings:
			return isWanted
		case <-time.After(awaitVerdict):
			return true
		}
	}, store.KeptOfNode, func(disks []diskcopy.Disk) { r.final.disks <- disks })
}

// decide tells the stopping cluster whether its disks are wanted.
func (f finalFiles) decide(ctx context.Context, res *Results) {
	if f.hasFindings != nil {
		f.hasFindings <- res.Verdict == Invalid && ctx.Err() == nil
	}
}

// keep stores the disks of a run with a violation, and says so in its notes.
func (f finalFiles) keep(res *Results, folder store.Folder) {
	if res.Verdict != Invalid || len(f.disks) == 0 {
		return
	}
	disks := <-f.disks
	path, err := folder.KeptFiles()
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	if err == nil {
		err = store.Replace(path, func(w io.Writer) error { return diskcopy.Write(w, diskcopy.Cluster{Disks: disks}) })
		store.Prune(filepath.Dir(path), store.KeptOfAll)
	}
	if err != nil {
		res.Notes = append(res.Notes, "the nodes' files could not be kept: "+err.Error())
		return
	}
	res.Notes = append(res.Notes, fmt.Sprintf("up to %s of each node's final files were kept for %s",
		prose.Size(store.KeptOfNode), cmdline.New("files")))
}
