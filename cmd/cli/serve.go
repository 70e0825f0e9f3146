package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/capsize-dev/capsize/cmd/cli/internal/browse"
	"github.com/capsize-dev/capsize/internal/compare"
	"github.com/capsize-dev/capsize/internal/compare/comparefile"
	"github.com/capsize-dev/capsize/internal/contract/advice"
	"github.com/capsize-dev/capsize/internal/host/store"
	"github.com/capsize-dev/capsize/internal/report/layout"
	"github.com/capsize-dev/capsize/internal/report/runreport"
	"github.com/capsize-dev/capsize/internal/series/console"
	"github.com/capsize-dev/capsize/internal/series/records"
	"github.com/capsize-dev/capsize/internal/text/cmdline"
)

// defaultPort keeps bookmarks working. If it is taken, serve uses any free port.
const defaultPort = 8427

func (a *app) serveCommand() *cobra.Command {
	var port int
	c := &cobra.Command{
		Use:   "serve [DIR]",
		Short: "browse runs, nightly trends and comparisons",
		Long: `serve opens an index of the runs, nightly runs and comparisons below DIR (default
results) in your browser. You can filter them by verdict, target and fault, and
see each nightly test's failures, availability and latency over time.

The server listens only on 127.0.0.1, and responds only to a browser that has
opened the printed address with its token. It changes nothing, serves nothing
outside DIR, and builds missing pages in memory. Press Ctrl-C to stop it.`,
		Example: `  capsize serve
  capsize serve ci-artifacts --port 9000`,
		Args: takes(0, 1, "takes at most one directory", "results"),
		RunE: func(c *cobra.Command, args []string) error {
			if port < 0 || port > math.MaxUint16 {
				return advice.Refuse("invalid --port %d: must be at most %d", port, math.MaxUint16).Try("--port 9000")
			}
			return a.serve(c.Context(), append(args, filepath.Dir(store.DefaultOut))[0], port, c.Flags().Changed("port"))
		},
	}
	c.Flags().IntVar(&port, "port", defaultPort, "port to listen on; 0 means any free port")
	ignoreEnvironment(c.Flags(), "port") // CAPSIZE_PORT is the port of a server under test
	return c
}

func (a *app) serve(ctx context.Context, dir string, port int, isPortRequired bool) error {
	if !records.IsDirectory(dir) {
		return advice.Refuse("there is no directory %s", dir).
			Tryf("make a run first, or name the directory that has your results: %s", cmdline.New("serve", "DIR"))
	}
	results, err := browse.Open(dir, storedRuns{a})
	if err != nil {
		return advice.Refuse("cannot read %s: %v", dir, err)
	}
	defer func() { _ = results.Close() }()

	listener, err := listenOnLoopback(port)
	if err != nil && !isPortRequired {
		listener, err = listenOnLoopback(0)
	}
	if err != nil {
		return advice.Error{Err: err, Do: "choose another --port, or 0 for any free one"}
	}

	access := browse.NewAccess(results)
	origin := "http://" + listener.Addr().String()
	fmt.Fprintf(a.Stdout, "serving %s at %s (Ctrl-C stops)\n", layout.Printable(dir), origin+access.Path())
	a.openBrowser(origin + access.PathForOnce())

	server := &http.Server{
		Handler: access, ReadHeaderTimeout: 10 * time.Second,
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := server.Serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func listenOnLoopback(port int) (net.Listener, error) {
	return net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
}

// openBrowser shows an address if someone is watching. If that fails, they still have the printed address.
func (a *app) openBrowser(address string) {
	var command []string
	switch {
	case !console.IsTerminal(a.Stdout):
		return
	case os.Getenv("BROWSER") != "":
		command = []string{os.Getenv("BROWSER")}
	case runtime.GOOS == "darwin":
		command = []string{"open"}
	case runtime.GOOS == "windows":
		command = []string{"rundll32", "url.dll,FileProtocolHandler"}
	case os.Getenv("DISPLAY")+os.Getenv("WAYLAND_DISPLAY") != "":
		command = []string{"xdg-open"}
	default:
		return
	}
	go func() { _ = exec.Command(command[0], append(command[1:], address)...).Run() }()
}

// storedRuns reads runs and comparisons as the other commands do, including those of earlier releases.
type storedRuns struct{ *app }

func (s storedRuns) Describe(ctx context.Context, folder store.Folder) browse.Entry {
	r := s.records.Describe(ctx, folder, true)
	return browse.Entry{
		Time: r.Started, Outcome: r.Outcome, Targets: []string{r.Target}, Faults: r.Faults, Text: r.Brief,
		Detail: fmt.Sprintf("%s, seed %d", r.Workload, r.Seed),
	}
}

func (s storedRuns) RunPage(ctx context.Context, w io.Writer, folder store.Folder) error {
	res, err := s.records.ResultsOf(ctx, folder)
	if errors.Is(err, os.ErrNotExist) { // the run was killed, or is still going on
		res, err = s.records.Recheck(ctx, folder)
	}
	if err != nil {
		return err
	}
	in, err := runreport.Gather(res)
	if err != nil {
		return err
	}
	return runreport.HTML(w, in)
}

func (s storedRuns) ComparisonPage(w io.Writer, file *comparefile.File) error {
	all, _, err := compare.Report(s.runner.Parts, file)
	if err != nil {
		return err
	}
	all.Page = file.Path
	return all.HTML(w)
}
