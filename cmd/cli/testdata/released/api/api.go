// Package api uses every name that the release exports.
// It was written by go test ./cmd/cli -run TestReleasedNamesCompile -release
package api

import (
	context "context"
	crypto_tls "crypto/tls"
	encoding_json "encoding/json"
	flag "flag"
	github_com_anishathalye_porcupine "github.com/anishathalye/porcupine"
	github_com_capsize_dev_capsize "github.com/capsize-dev/capsize"
	checkers "github.com/capsize-dev/capsize/checkers"
	checkers_convergence "github.com/capsize-dev/capsize/checkers/convergence"
	checkers_isolation "github.com/capsize-dev/capsize/checkers/isolation"
	checkers_lease "github.com/capsize-dev/capsize/checkers/lease"
	checkers_linear "github.com/capsize-dev/capsize/checkers/linear"
	checkers_linearizable "github.com/capsize-dev/capsize/checkers/linearizable"
	checkers_logs "github.com/capsize-dev/capsize/checkers/logs"
	cmd_cli "github.com/capsize-dev/capsize/cmd/cli"
	harness "github.com/capsize-dev/capsize/harness"
	harness_advice "github.com/capsize-dev/capsize/harness/advice"
	harness_gen "github.com/capsize-dev/capsize/harness/gen"
	harness_harnesstest "github.com/capsize-dev/capsize/harness/harnesstest"
	harness_history "github.com/capsize-dev/capsize/harness/history"
	harness_nights "github.com/capsize-dev/capsize/harness/nights"
	harness_plans "github.com/capsize-dev/capsize/harness/plans"
	harness_report "github.com/capsize-dev/capsize/harness/report"
	harness_store "github.com/capsize-dev/capsize/harness/store"
	harness_virtualtime "github.com/capsize-dev/capsize/harness/virtualtime"
	nemesis "github.com/capsize-dev/capsize/nemesis"
	targets "github.com/capsize-dev/capsize/targets"
	targets_cassandra "github.com/capsize-dev/capsize/targets/cassandra"
	targets_containers "github.com/capsize-dev/capsize/targets/containers"
	targets_containers_agent "github.com/capsize-dev/capsize/targets/containers/agent"
	targets_containers_agent_clock "github.com/capsize-dev/capsize/targets/containers/agent/clock"
	targets_containers_agent_server "github.com/capsize-dev/capsize/targets/containers/agent/server"
	targets_containers_containerstest "github.com/capsize-dev/capsize/targets/containers/containerstest"
	targets_containers_engine "github.com/capsize-dev/capsize/targets/containers/engine"
	targets_containers_images "github.com/capsize-dev/capsize/targets/containers/images"
	targets_etcd "github.com/capsize-dev/capsize/targets/etcd"
	targets_kafka "github.com/capsize-dev/capsize/targets/kafka"
	targets_local "github.com/capsize-dev/capsize/targets/local"
	targets_lww "github.com/capsize-dev/capsize/targets/lww"
	targets_mariadb "github.com/capsize-dev/capsize/targets/mariadb"
	targets_mongodb "github.com/capsize-dev/capsize/targets/mongodb"
	targets_native "github.com/capsize-dev/capsize/targets/native"
	targets_native_disk "github.com/capsize-dev/capsize/targets/native/disk"
	targets_native_hub "github.com/capsize-dev/capsize/targets/native/hub"
	targets_native_nativetest "github.com/capsize-dev/capsize/targets/native/nativetest"
	targets_nats "github.com/capsize-dev/capsize/targets/nats"
	targets_nodes "github.com/capsize-dev/capsize/targets/nodes"
	targets_nodes_router "github.com/capsize-dev/capsize/targets/nodes/router"
	targets_postgres "github.com/capsize-dev/capsize/targets/postgres"
	targets_program "github.com/capsize-dev/capsize/targets/program"
	targets_program_spawner "github.com/capsize-dev/capsize/targets/program/spawner"
	targets_rabbitmq "github.com/capsize-dev/capsize/targets/rabbitmq"
	targets_raft "github.com/capsize-dev/capsize/targets/raft"
	targets_raft_raftcontainers "github.com/capsize-dev/capsize/targets/raft/raftcontainers"
	targets_redis "github.com/capsize-dev/capsize/targets/redis"
	targets_sqlclient "github.com/capsize-dev/capsize/targets/sqlclient"
	targets_virtual "github.com/capsize-dev/capsize/targets/virtual"
	targets_virtual_quorum "github.com/capsize-dev/capsize/targets/virtual/quorum"
	targets_zookeeper "github.com/capsize-dev/capsize/targets/zookeeper"
	workloads "github.com/capsize-dev/capsize/workloads"
	github_com_moby_moby_client "github.com/moby/moby/client"
	io "io"
	io_fs "io/fs"
	iter "iter"
	log_slog "log/slog"
	math_rand_v2 "math/rand/v2"
	net "net"
	net_http "net/http"
	net_netip "net/netip"
	os "os"
	os_exec "os/exec"
	syscall "syscall"
	testing "testing"
	time "time"
)

var _ func() io_fs.FS = github_com_capsize_dev_capsize.NodeSource

func _(v harness_history.Access) {
	var _ func() ([]byte, error) = v.MarshalText
	var _ func(text []byte) error = v.UnmarshalText
}
func _(v harness_history.Accesses) {
}

var _ func(dst []byte, op harness_history.Op) []byte = harness_history.AppendJSON

func _[T any]() {
	var _ func(path string, values ...T) error = harness_history.AppendLines[T]
}

var _ harness_history.StrikeState = harness_history.Broken

func _(v harness_history.Builder) {
	_ = harness_history.Builder{}
	var _ func(op harness_history.Op) error = v.Add
	var _ func() harness_history.History = v.History
	var _ func(format string, args ...any) = v.Note
}

var _ harness_history.Retention = harness_history.DiscardsRecords

func _(v harness_history.Effects) {
	_ = harness_history.Effects{
		ErasesDisks:    *new(bool),
		RemovesMembers: *new(bool),
		LosesUnsynced:  *new(bool),
		FailsDisks:     *new(bool),
		FillsDisks:     *new(bool),
		BlocksDisks:    *new(bool),
		Damages:        *new(bool),
		Administers:    *new(bool),
		Restarts:       *new(bool),
		Upgrades:       *new(bool),
		Pauses:         *new(bool),
		Stalls:         *new(bool),
		ShiftsClocks:   *new(bool),
		ClockAhead:     *new(time.Duration),
		ClockDrift:     *new(float64),
		Partitions:     *new(bool),
		Shape:          *new(string),
		Process:        *new(string),
	}
	var _ func() bool = v.LosesPower
	var _ func() bool = v.NeedsStateOnDisk
}

var _ func(v any) (list []any, isList bool) = harness_history.Elements

func _(v harness_history.Endpoint) {
	_ = harness_history.Endpoint{
		Node:   *new(string),
		Routed: *new(bool),
	}
	var _ func() string = v.By
	var _ func(action string) string = v.Did
	var _ func(node string) bool = v.MayReach
	var _ func() string = v.On
	var _ func() string = v.Server
	var _ func() string = v.String
}

var _ error = harness_history.ErrEmpty
var _ harness_history.Type = harness_history.Fail

func _(v harness_history.FaultRecorder) {
	_ = harness_history.FaultRecorder{}
	var _ func() error = v.Err
	var _ func(s harness_history.Strike) error = v.Record
}

var _ time.Duration = harness_history.FlushEvery
var _ func(r io.Reader, name string) *harness_history.Follower = harness_history.Follow

func _(v harness_history.Follower) {
	_ = harness_history.Follower{}
	var _ func() (harness_history.History, error) = v.Read
}
func _(v harness_history.Format) {
	_ = harness_history.Format{
		Name: *new(string),
		Doc:  *new(string),
	}
}

var _ string = harness_history.FormatEDN
var _ string = harness_history.FormatElle
var _ string = harness_history.FormatJSONL
var _ string = harness_history.FormatLog
var _ string = harness_history.FormatPorcupine
var _ func() []harness_history.Format = harness_history.Formats
var _ func(f string) string = harness_history.Function
var _ harness_history.StrikeState = harness_history.Healed

func _(v harness_history.History) {
	_ = harness_history.History{
		Pairs:     *new([]harness_history.Pair),
		Strikes:   *new([]harness_history.Strike),
		Lines:     *new(int),
		Notes:     *new([]string),
		Unclear:   *new(string),
		Order:     *new(harness_history.Order),
		Untimed:   *new(bool),
		Initial:   *new(int),
		Retention: *new(harness_history.Retention),
		Keyless:   *new([]harness_history.Pair),
	}
	var _ func(first []harness_history.Pair) harness_history.History = v.After
	var _ func() map[string][]harness_history.Pair = v.ByKey
	var _ func() time.Duration = v.Duration
	var _ func(index int) *harness_history.Pair = v.Find
	var _ func() []string = v.Keys
	var _ func() string = v.Misread
	var _ func(process int) (relaxed harness_history.History, original map[int]int) = v.Relaxed
	var _ func(declared harness_history.Accesses) harness_history.History = v.WithAccesses
	var _ func() harness_history.History = v.WithRouting
}

var _ func(v any) any = harness_history.Identity
var _ func(fault string) harness_history.Effects = harness_history.InferEffects
var _ harness_history.Type = harness_history.Info
var _ harness_history.StrikeState = harness_history.Injected
var _ harness_history.Type = harness_history.Invoke
var _ func(v any) bool = harness_history.IsList
var _ harness_history.Retention = harness_history.KeepsRecords
var _ int = harness_history.MaxDepth
var _ int = harness_history.MaxLine

func _(v harness_history.MicroOp) {
	_ = harness_history.MicroOp{
		F:     *new(string),
		Key:   *new(any),
		Value: *new(any),
	}
	var _ func() bool = v.Reads
}

var _ func(v any) (op harness_history.MicroOp, ok bool) = harness_history.MicroOpOf
var _ func(w io.Writer) *harness_history.FaultRecorder = harness_history.NewFaultRecorder
var _ func(w io.Writer, start time.Time) *harness_history.Recorder = harness_history.NewRecorder
var _ func(v any) (any, error) = harness_history.Normalize
var _ harness_history.Type = harness_history.OK

func _(v harness_history.Op) {
	_ = harness_history.Op{
		Index:           *new(int),
		Time:            *new(time.Duration),
		Process:         *new(int),
		Type:            *new(harness_history.Type),
		F:               *new(string),
		Key:             *new(string),
		Value:           *new(any),
		Node:            *new(string),
		Error:           *new(string),
		Revision:        *new(int64),
		Due:             *new(time.Duration),
		Final:           *new(bool),
		Recovery:        *new(bool),
		Hung:            *new(bool),
		ConditionFailed: *new(bool),
		Aborted:         *new(bool),
		Abandoned:       *new(bool),
		Malformed:       *new(bool),
		RateLimited:     *new(bool),
		Pending:         *new(bool),
	}
	var _ func() bool = v.Answered
	var _ func() bool = v.WasServed
}
func _(v harness_history.Order) {
}
func _(v harness_history.Pair) {
	_ = harness_history.Pair{
		Index:           *new(int),
		End:             *new(int),
		Process:         *new(int),
		Input:           *new(any),
		Output:          *new(any),
		Outcome:         *new(harness_history.Type),
		Final:           *new(bool),
		Recovery:        *new(bool),
		Hung:            *new(bool),
		ConditionFailed: *new(bool),
		Aborted:         *new(bool),
		Abandoned:       *new(bool),
		Malformed:       *new(bool),
		RateLimited:     *new(bool),
		Pending:         *new(bool),
		Routed:          *new(bool),
		Declared:        *new(harness_history.Access),
		F:               *new(string),
		Key:             *new(string),
		Node:            *new(string),
		Error:           *new(string),
		Call:            *new(time.Duration),
		Return:          *new(time.Duration),
		Due:             *new(time.Duration),
		Revision:        *new(int64),
	}
	var _ func() harness_history.Access = v.Access
	var _ func() bool = v.Answered
	var _ func() harness_history.Endpoint = v.Endpoint
	var _ func() bool = v.InLoad
	var _ func() time.Duration = v.Latency
	var _ func() (list []any, isList bool) = v.MicroOps
	var _ func() bool = v.OnlyReads
	var _ func(q harness_history.Pair) bool = v.Precedes
	var _ func() bool = v.Returned
	var _ func() bool = v.Stores
	var _ func() bool = v.Timed
	var _ func() bool = v.WasServed
}
func _(v harness_history.ParseError) {
	_ = harness_history.ParseError{
		Name:   *new(string),
		Line:   *new(int),
		Column: *new(int),
		Text:   *new(string),
		Err:    *new(error),
	}
	var _ func() string = v.Error
	var _ func() error = v.Unwrap
}

var _ func(line []byte) (harness_history.Op, error) = harness_history.ParseJSON
var _ harness_history.StrikeState = harness_history.Planned

func _(v harness_history.Prerequisites) {
	_ = harness_history.Prerequisites{
		EarlierWrite:    *new(bool),
		ConcurrentWrite: *new(bool),
		Restart:         *new(bool),
	}
}

var _ harness_history.Order = harness_history.ProcessOrder
var _ func(r io.Reader, name string, opts harness_history.ReadOptions) (harness_history.History, string, error) = harness_history.Read
var _ func(path string, opts harness_history.ReadOptions) (harness_history.History, string, error) = harness_history.ReadFile
var _ func(r io.Reader, name string) (harness_history.History, error) = harness_history.ReadJSONL

func _[T any]() {
	var _ func(path string) ([]T, error) = harness_history.ReadLines[T]
}
func _(v harness_history.ReadOptions) {
	_ = harness_history.ReadOptions{
		Format:      *new(string),
		Independent: *new(bool),
		Literal:     *new(bool),
		ExactTypes:  *new(bool),
		NoGuess:     *new(bool),
		NoKeys:      *new(bool),
	}
}

var _ func(text []byte, name string) ([]harness_history.Strike, error) = harness_history.ReadStrikes
var _ func(path string) ([]harness_history.Strike, error) = harness_history.ReadStrikesFile
var _ func(r io.Reader, name string) ([]byte, error) = harness_history.ReadText
var _ harness_history.Access = harness_history.Reads
var _ harness_history.Order = harness_history.RealTime

func _(v harness_history.Recorder) {
	_ = harness_history.Recorder{}
	var _ func() error = v.Close
	var _ func(op harness_history.Op) (index int, at time.Duration) = v.Complete
	var _ func() error = v.Err
	var _ func() <-chan struct{} = v.Failed
	var _ func() error = v.Flush
	var _ func(op harness_history.Op) (index int, at time.Duration) = v.Invoke
	var _ func() int = v.Lines
}
func _(v harness_history.Retention) {
}

var _ harness_history.Retention = harness_history.RetentionUnknown
var _ harness_history.StrikeState = harness_history.Skipped

func _(v harness_history.Strike) {
	_ = harness_history.Strike{
		ID:            *new(int),
		Lane:          *new(int),
		Fault:         *new(string),
		PlannedAt:     *new(time.Duration),
		When:          *new(string),
		Event:         *new(string),
		PlannedFor:    *new(time.Duration),
		Until:         *new(string),
		Seed:          *new(uint64),
		Optional:      *new(bool),
		Paced:         *new(bool),
		State:         *new(harness_history.StrikeState),
		Nodes:         *new([]string),
		Sides:         *new([][]string),
		OneWay:        *new([][2]string),
		Detail:        *new(string),
		Start:         *new(time.Duration),
		Began:         *new(time.Duration),
		Heal:          *new(time.Duration),
		End:           *new(time.Duration),
		MayEnd:        *new(bool),
		TookEffect:    *new(bool),
		Evidence:      *new(string),
		Error:         *new(string),
		Discards:      *new(bool),
		Sites:         *new(map[string]int),
		Damaged:       *new([]string),
		Effects:       *new(harness_history.Effects),
		Prerequisites: *new(harness_history.Prerequisites),
		Restarted:     *new(time.Duration),
	}
	var _ func() bool = v.CutShort
	var _ func(from time.Duration, to time.Duration) bool = v.Overlaps
	var _ func() bool = v.Struck
}
func _(v harness_history.StrikeState) {
	var _ func(text []byte) error = v.UnmarshalText
}

var _ harness_history.Access = harness_history.Takes
var _ func(r io.Reader) io.Reader = harness_history.Text
var _ harness_history.Order = harness_history.TiedTimes
var _ harness_history.Access = harness_history.Transacts
var _ func(v any) (first any, second any, ok bool) = harness_history.Two

func _(v harness_history.Type) {
	var _ func() ([]byte, error) = v.MarshalText
	var _ func() string = v.String
	var _ func(text []byte) error = v.UnmarshalText
}

var _ func(w io.Writer, h harness_history.History, format string) error = harness_history.Write
var _ func() []string = harness_history.WriteFormats
var _ func(w io.Writer, h harness_history.History) error = harness_history.WriteJSONL
var _ harness_history.Access = harness_history.Writes
var _ string = harness_store.ArchiveSuffix
var _ func(out string, now time.Time, parts ...string) (harness_store.Folder, error) = harness_store.Create
var _ string = harness_store.DefaultOut
var _ error = harness_store.ErrNoRun
var _ string = harness_store.EventsFile
var _ string = harness_store.FaultsFile

func _(v harness_store.Folder) {
	_ = harness_store.Folder{
		Dir: *new(string),
	}
	var _ func() string = v.ID
	var _ func(node string) (string, error) = v.NodeDir
	var _ func(node string, most int64) ([]byte, error) = v.NodeLogs
	var _ func(w io.Writer) error = v.Pack
	var _ func(elem ...string) string = v.Path
	var _ func(failed bool) error = v.Point
	var _ func(name string, v any) error = v.ReadJSON
	var _ func(name string, data []byte) error = v.WriteFile
	var _ func(name string, v any) error = v.WriteJSON
}

var _ string = harness_store.HistoryFile
var _ string = harness_store.Latest
var _ string = harness_store.LatestFailed
var _ func(out string) ([]harness_store.Folder, error) = harness_store.List
var _ string = harness_store.MessagesFile
var _ string = harness_store.NodesDir
var _ func(path string, write func(io.Writer) error) error = harness_store.Replace
var _ string = harness_store.ReportFile
var _ string = harness_store.ReproFile
var _ func(out string, ref string) (harness_store.Folder, error) = harness_store.Resolve
var _ string = harness_store.ResultsFile
var _ string = harness_store.RunFile
var _ func(id string) (time.Time, error) = harness_store.Started
var _ func(file string, dir string) (harness_store.Folder, error) = harness_store.Unpack
var _ string = harness_store.WhyFile

func _(v harness.About) {
	_ = harness.About{
		Summary:          *new(string),
		Promises:         *new([]harness.Guarantee),
		Source:           *new(string),
		Exclusions:       *new([]harness.Exclusion),
		ManualRecovery:   *new(string),
		SurvivesDiskLoss: *new(string),
		Documented:       *new(map[string]string),
		KnownViolations:  *new(map[harness.Guarantee]string),
		KnownBugs:        *new([]harness.KnownBug),
		Ladder:           *new([]string),
		Weaker:           *new([]string),
		Client:           *new(harness.Client),
		Operations:       *new([]string),
		NoContract:       *new(bool),
		NoRetention:      *new(bool),
		Prototype:        *new(func(runtime string) harness.Prototype),
		LabelMessages:    *new(func() harness.MessageLabeler),
		Quorum:           *new(bool),
		Routed:           *new(bool),
		NoSnapshots:      *new(bool),
		AdminCommands:    *new([]string),
		NeedsPeers:       *new([]string),
		Upgrades:         *new([]harness.Upgrade),
		Roles:            *new(harness.Roles),
		Application:      *new(*harness.Application),
		Invariants:       *new([]harness.Invariant),
		Image:            *new(string),
		Command:          *new(string),
		Bug:              *new(string),
		Runtimes:         *new([]string),
		Settings:         *new([]harness.Setting),
		Recommended:      *new(harness.Recommendation),
		Failover:         *new(time.Duration),
		Startup:          *new(time.Duration),
		Overrides:        *new([]harness.Override),
		Configuration:    *new(func(nodes int) []harness.Snippet),
	}
}

var _ func(t harness.Target) harness.About = harness.AboutOf
var _ func(c harness.Checker) harness_history.Accesses = harness.AccessesOf

func _(v harness.Accounting) {
	_ = harness.Accounting{
		Checked:       *new(int),
		Indeterminate: *new(int),
		Failed:        *new(int),
		Malformed:     *new(int),
		Unchecked:     *new(int),
		Reasons:       *new([]harness.UncheckedGroup),
	}
}
func _(v harness.Administrable) {
	var _ harness.Administrable = *new(interface {
		AdminCommands() []string
		Administer(ctx context.Context, command string) (did string, err error)
		Discards(command string) bool
	})
	var _ func() []string = v.AdminCommands
	var _ func(ctx context.Context, command string) (did string, err error) = v.Administer
	var _ func(command string) bool = v.Discards
}

var _ func(ctx context.Context, wait func() error) error = harness.AllowOtherFaults
var _ harness.Validity = harness.Allowed

func _(v harness.Anomaly) {
	_ = harness.Anomaly{
		Name:        *new(string),
		Guarantee:   *new(harness.Guarantee),
		Also:        *new([]harness.Guarantee),
		Key:         *new(string),
		Explanation: *new(string),
		Focus:       *new(harness.Focus),
		Witness:     *new([]harness_history.Pair),
		Impossible:  *new(int),
		Count:       *new(int),
		AtLeast:     *new(bool),
		Of:          *new(int),
		Wrong:       *new([]int),
		Proofs:      *new([]harness.Proof),
		Staleness:   *new(time.Duration),
		Summary:     *new(string),
	}
	var _ func(g harness.Guarantee) bool = v.Breaks
}
func _(v harness.Answer) {
}
func _(v harness.Application) {
	_ = harness.Application{
		Requests:     *new([]harness.Request),
		Dependencies: *new([]string),
	}
}
func _(v harness.ApplicationLoad) {
	_ = harness.ApplicationLoad{
		MaxElements: *new(int),
		Heals:       *new(func() int),
	}
}
func _(v harness.Ask) {
	_ = harness.Ask{
		Worker: *new(int),
		Node:   *new(string),
		Now:    *new(time.Duration),
		Rand:   *new(*math_rand_v2.Rand),
	}
}

var _ func(t time.Duration) string = harness.At
var _ func(n int, do func(i int) error) error = harness.AtOnce

func _(v harness.Attempts) {
	_ = harness.Attempts{
		Node:         *new(string),
		Writes:       *new(bool),
		Served:       *new(bool),
		Failures:     *new(int),
		FailingSince: *new(time.Duration),
		LastFailure:  *new(harness.FailedOperation),
	}
}

var _ func(ctx context.Context, w harness.Workload, nodes []harness.Node, timeout time.Duration) (harness.Node, error) = harness.AwaitWritable

func _(v harness.Breakpointer) {
	var _ harness.Breakpointer = *new(interface {
		RunTo(ctx context.Context, at harness.Sites) string
	})
	var _ func(ctx context.Context, at harness.Sites) string = v.RunTo
}
func _(v harness.Budget) {
	_ = harness.Budget{
		Time:   *new(time.Duration),
		Memory: *new(int64),
	}
}

var _ func(ctx context.Context) harness.Budget = harness.BudgetOf

func _(v harness.BugReference) {
	_ = harness.BugReference{
		Title: *new(string),
		Page:  *new(string),
	}
}

var _ func(ctx context.Context, test harness.Test) (harness.Servers, error) = harness.Build

func _(v harness.Builder) {
	var _ harness.Builder = *new(interface {
		Build(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error)
	})
	var _ func(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) = v.Build
}

var _ func(role string) string = harness.BuiltClient

func _(v harness.Call) {
	_ = harness.Call{
		F:     *new(string),
		Key:   *new(string),
		Value: *new(any),
		Pause: *new(time.Duration),
	}
}

var _ string = harness.CallFailed
var _ string = harness.CallMalformed
var _ string = harness.CallMismatch
var _ harness.EventKind = harness.CallRefused
var _ string = harness.CallSucceeded
var _ string = harness.CallUnknown
var _ string = harness.CallUnsupported
var _ func(g harness.Guarantee) string = harness.CannotCheck
var _ func() []string = harness.CannotRestart
var _ harness.Guarantee = harness.Causal
var _ func(c harness.Checker) harness.Checker = harness.Causality

func _(v harness.Check) {
	_ = harness.Check{
		Name:       *new(string),
		Verdict:    *new(harness.Validity),
		Guarantee:  *new(harness.Guarantee),
		Weaker:     *new(map[harness.Guarantee]harness.Validity),
		WhyUnknown: *new(map[harness.Guarantee]string),
		Reason:     *new(string),
		Ops:        *new(int),
		Keys:       *new(int),
		Undecided:  *new([]string),
		TooWeak:    *new(bool),
		DurationMS: *new(float64),
		Stats:      *new(map[string]any),
	}
}

var _ func(g harness.Guarantee) error = harness.CheckGuarantee

func _(v harness.CheckOptions) {
	_ = harness.CheckOptions{
		Budget:      *new(harness.Budget),
		Progress:    *new(func(done int, total int)),
		Found:       *new(func()),
		VerdictOnly: *new(bool),
		SkipPower:   *new(bool),
		Engine:      *new(string),
		EveryKey:    *new(bool),
		Overdraft:   *new(bool),
	}
	var _ func(ctx context.Context) context.Context = v.With
}

var _ func(ctx context.Context) harness.CheckOptions = harness.CheckOptionsOf

func _(v harness.Checker) {
	var _ harness.Checker = *new(interface {
		Check(ctx context.Context, h harness_history.History) (harness.Verdict, error)
		Guarantee() harness.Guarantee
		Name() string
	})
	var _ func(ctx context.Context, h harness_history.History) (harness.Verdict, error) = v.Check
	var _ func() harness.Guarantee = v.Guarantee
	var _ func() string = v.Name
}

var _ func(name string, g harness.Guarantee, check func(context.Context, harness_history.History) (harness.Verdict, error)) harness.Checker = harness.CheckerFunc

func _(v harness.Checkout) {
	_ = harness.Checkout{
		Commit:   *new(string),
		Subject:  *new(string),
		Modified: *new(bool),
		Dir:      *new(string),
		Built:    *new(bool),
	}
}

var _ harness.EventKind = harness.ChildCrashed

func _(v harness.Clause) {
	_ = harness.Clause{
		Rule:      *new(string),
		Call:      *new(harness.Call),
		Tests:     *new(string),
		Second:    *new(bool),
		Want:      *new([]string),
		Tolerated: *new([]string),
		Breach:    *new(string),
		Required:  *new(bool),
		Value:     *new(func() any),
		Outcome:   *new(func(result any) string),
		Witness:   *new([]harness.Clause),
	}
	var _ func() string = v.Operation
}
func _(v harness.Client) {
	var _ harness.Client = *new(interface{ Close() error })
	var _ func() error = v.Close
}

var _ harness.EventKind = harness.ClientFailed

func _(v harness.ClientNetwork) {
	var _ harness.ClientNetwork = *new(interface {
		ClientTraffic(ctx context.Context) (map[string]harness.Traffic, error)
		CutClients(ctx context.Context, nodes []string) error
		MendClients(ctx context.Context, nodes []string) error
	})
	var _ func(ctx context.Context) (map[string]harness.Traffic, error) = v.ClientTraffic
	var _ func(ctx context.Context, nodes []string) error = v.CutClients
	var _ func(ctx context.Context, nodes []string) error = v.MendClients
}

var _ string = harness.ClientsOnAllMembers

func _(v harness.ClockShift) {
	_ = harness.ClockShift{
		Offset: *new(time.Duration),
		Drift:  *new(float64),
	}
}
func _(v harness.ClockShifter) {
	var _ harness.ClockShifter = *new(interface {
		CanShiftClock() error
		ClockError(ctx context.Context) (ahead time.Duration, within time.Duration, err error)
		ShiftClock(ctx context.Context, by harness.ClockShift) error
	})
	var _ func() error = v.CanShiftClock
	var _ func(ctx context.Context) (ahead time.Duration, within time.Duration, err error) = v.ClockError
	var _ func(ctx context.Context, by harness.ClockShift) error = v.ShiftClock
}
func _(v harness.Cluster) {
	var _ harness.Cluster = *new(interface {
		Nodes() []harness.Node
		Stop(ctx context.Context) error
	})
	var _ func() []harness.Node = v.Nodes
	var _ func(ctx context.Context) error = v.Stop
}
func _(v harness.Configurable) {
	var _ harness.Configurable = *new(interface {
		WithOptions(harness.Options) (harness.Target, error)
	})
	var _ func(harness.Options) (harness.Target, error) = v.WithOptions
}

var _ string = harness.ContainerRuntime
var _ func(c harness.Checker) harness.Checker = harness.Convergence
var _ harness.Guarantee = harness.Converges
var _ func(n int, word string) string = harness.Counted

func _(v harness.CoverageChecker) {
	var _ harness.CoverageChecker = *new(interface {
		NeedsMore(harness_history.History) bool
	})
	var _ func(harness_history.History) bool = v.NeedsMore
}
func _(v harness.CoverageRule) {
	_ = harness.CoverageRule{
		Rule:   *new(string),
		Met:    *new(bool),
		Detail: *new(string),
	}
}
func _(v harness.Damage) {
	_ = harness.Damage{
		Truncate: *new(bool),
		Pattern:  *new(string),
		Seed:     *new(uint64),
	}
}

var _ harness.RunState = harness.Dead
var _ int = harness.DefaultNodes
var _ time.Duration = harness.DefaultOpTimeout
var _ time.Duration = harness.DefaultTimeLimit
var _ harness.Guarantee = harness.DefiniteErrors

func _(v harness.Describer) {
	var _ harness.Describer = *new(interface{ About() harness.About })
	var _ func() harness.About = v.About
}

var _ harness.Guarantee = harness.DetectsDamage
var _ func(word string, names []string) string = harness.DidYouMean

func _(v harness.DiskDamager) {
	var _ harness.DiskDamager = *new(interface {
		CanDamage() error
		DamageDisk(ctx context.Context, d harness.Damage) (did string, err error)
		Damaged() bool
	})
	var _ func() error = v.CanDamage
	var _ func(ctx context.Context, d harness.Damage) (did string, err error) = v.DamageDisk
	var _ func() bool = v.Damaged
}
func _(v harness.DiskFailer) {
	var _ harness.DiskFailer = *new(interface {
		CanFailDisk() error
		DiskErrors(ctx context.Context) (int64, error)
		FailDisk(ctx context.Context, op harness.DiskOperation) error
		RepairDisk(ctx context.Context, op harness.DiskOperation) error
	})
	var _ func() error = v.CanFailDisk
	var _ func(ctx context.Context) (int64, error) = v.DiskErrors
	var _ func(ctx context.Context, op harness.DiskOperation) error = v.FailDisk
	var _ func(ctx context.Context, op harness.DiskOperation) error = v.RepairDisk
}
func _(v harness.DiskFiller) {
	var _ harness.DiskFiller = *new(interface {
		DiskSpace(ctx context.Context) (free int64, err error)
		FillDisk(ctx context.Context) error
		FreeDisk(ctx context.Context) error
	})
	var _ func(ctx context.Context) (free int64, err error) = v.DiskSpace
	var _ func(ctx context.Context) error = v.FillDisk
	var _ func(ctx context.Context) error = v.FreeDisk
}
func _(v harness.DiskForgetter) {
	var _ harness.DiskForgetter = *new(interface {
		CanForget() error
		Forget(ctx context.Context) (bytes int64, err error)
	})
	var _ func() error = v.CanForget
	var _ func(ctx context.Context) (bytes int64, err error) = v.Forget
}

var _ harness.EventKind = harness.DiskFull

func _(v harness.DiskHanger) {
	var _ harness.DiskHanger = *new(interface {
		CanHangDisk() error
		HangDisk(ctx context.Context) error
		HeldWrites(ctx context.Context) (int64, error)
		ReviveDisk(ctx context.Context) error
	})
	var _ func() error = v.CanHangDisk
	var _ func(ctx context.Context) error = v.HangDisk
	var _ func(ctx context.Context) (int64, error) = v.HeldWrites
	var _ func(ctx context.Context) error = v.ReviveDisk
}
func _(v harness.DiskOperation) {
}

var _ harness.DiskOperation = harness.DiskRead
var _ harness.DiskOperation = harness.DiskSync

func _(v harness.DiskWiper) {
	var _ harness.DiskWiper = *new(interface {
		CanWipe() error
		Wipe(ctx context.Context) error
	})
	var _ func() error = v.CanWipe
	var _ func(ctx context.Context) error = v.Wipe
}

var _ harness.DiskOperation = harness.DiskWrite
var _ string = harness.Divergence

func _(v harness.Divisible) {
	var _ harness.Divisible = *new(interface {
		Process(name string) (harness.Node, error)
	})
	var _ func(name string) (harness.Node, error) = v.Process
}

var _ func(rng *math_rand_v2.Rand, settings []harness.Setting, all bool) harness.Tuning = harness.DrawTuning
var _ string = harness.Duplicate
var _ harness.Guarantee = harness.Durable
var _ string = harness.EnoughDiskSpace

func _(v harness.Env) {
	_ = harness.Env{
		Nodes:        *new(int),
		Run:          *new(string),
		NodeDir:      *new(func(node string) (string, error)),
		Log:          *new(*log_slog.Logger),
		Seed:         *new(uint64),
		Workload:     *new(harness.Workload),
		Regions:      *new(harness.Regions),
		Runtime:      *new(string),
		Image:        *new(string),
		Tuning:       *new(harness.Tuning),
		Servers:      *new(harness.Servers),
		Variables:    *new([]string),
		DiskLimit:    *new(int64),
		DisksForget:  *new(bool),
		DisksHang:    *new(bool),
		DisksDamaged: *new(bool),
		ClocksShift:  *new(bool),
		Progress:     *new(func(string)),
		Event:        *new(func(harness.Event)),
		Lost:         *new(func(error)),
	}
	var _ func() bool = v.HasDiskFaults
}

var _ func(variables []string) ([]string, error) = harness.Environ
var _ error = harness.ErrAbandoned
var _ error = harness.ErrAborted
var _ error = harness.ErrConditionFailed
var _ error = harness.ErrMalformed
var _ error = harness.ErrNoCandidate
var _ error = harness.ErrNotApplied
var _ error = harness.ErrNothingLeft
var _ error = harness.ErrOtherResults
var _ error = harness.ErrPending
var _ error = harness.ErrRateLimited
var _ error = harness.ErrRefused
var _ error = harness.ErrUnsupported
var _ harness.Validity = harness.Error
var _ harness.ErrorKind = harness.ErrorDiskFull

func _(v harness.ErrorKind) {
}

var _ func(err error) harness.ErrorKind = harness.ErrorKindOf
var _ harness.ErrorKind = harness.ErrorRefused
var _ harness.ErrorKind = harness.ErrorWithLog

func _(v harness.Event) {
	_ = harness.Event{
		At:           *new(time.Duration),
		Kind:         *new(harness.EventKind),
		Node:         *new(string),
		Term:         *new(uint64),
		Text:         *new(string),
		Log:          *new(string),
		For:          *new(time.Duration),
		Index:        *new(uint64),
		Hash:         *new(string),
		OtherLeaders: *new(string),
		Action:       *new(string),
		InMemory:     *new(bool),
		SharedBy:     *new(string),
		InSync:       *new(string),
		WillRestart:  *new(bool),
	}
}
func _(v harness.EventKind) {
	var _ func(text []byte) error = v.UnmarshalText
}
func _(v harness.Evidence) {
	_ = harness.Evidence{
		TookEffect: *new(bool),
		Text:       *new(string),
	}
}

var _ harness.Guarantee = harness.ExactlyOnce

func _(v harness.Examiner) {
	_ = harness.Examiner{}
	var _ func() = v.Close
	var _ func(ctx context.Context, c harness.Clause) harness.Response = v.Try
}

var _ func(log string) string = harness.Excerpt

func _(v harness.Exclusion) {
	_ = harness.Exclusion{
		Fault:  *new(string),
		Window: *new(time.Duration),
		Source: *new(string),
	}
	var _ func(fault string) bool = v.Covers
	var _ func() string = v.String
}

var _ harness.Guarantee = harness.Exclusive

func _(v harness.Executable) {
	_ = harness.Executable{
		Path:        *new(string),
		SHA256:      *new(string),
		GoVersion:   *new(string),
		Source:      *new(string),
		Revision:    *new(string),
		Image:       *new(string),
		Note:        *new(string),
		Supervision: *new(*harness.Supervision),
	}
}

var _ harness.Guarantee = harness.Expires

func _(v harness.FailedOperation) {
	_ = harness.FailedOperation{
		F:         *new(string),
		Key:       *new(string),
		End:       *new(time.Duration),
		Error:     *new(string),
		TimedOut:  *new(bool),
		Malformed: *new(bool),
	}
}
func _(v harness.FailureSpread) {
	_ = harness.FailureSpread{
		Untested: *new([]string),
	}
}
func _(v harness.Fault) {
	var _ harness.Fault = *new(interface {
		Inject(ctx context.Context, cluster harness.Cluster, rng *math_rand_v2.Rand) (harness.Injection, error)
		Name() string
		Supports(harness.Cluster) error
	})
	var _ func(ctx context.Context, cluster harness.Cluster, rng *math_rand_v2.Rand) (harness.Injection, error) = v.Inject
	var _ func() string = v.Name
	var _ func(harness.Cluster) error = v.Supports
}
func _(v harness.FaultResult) {
	_ = harness.FaultResult{
		ID:                *new(int),
		Lane:              *new(int),
		Fault:             *new(string),
		Detail:            *new(string),
		State:             *new(string),
		Nodes:             *new([]string),
		Sides:             *new([][]string),
		OneWay:            *new([][2]string),
		StartMS:           *new(float64),
		EndMS:             *new(*float64),
		TookEffect:        *new(bool),
		Evidence:          *new(string),
		OpsOverlapping:    *new(int),
		Error:             *new(string),
		Effects:           *new(harness_history.Effects),
		Sites:             *new(map[string]int),
		Event:             *new(string),
		SurvivingReplicas: *new([]string),
		Served:            *new(harness.Served),
		NoAnswer:          *new(harness.Sides),
		NoAnswerReads:     *new(harness.Sides),
		NoAnswerWrites:    *new(harness.Sides),
		WrongAnswer:       *new(harness.Sides),
		WrongReads:        *new(harness.Sides),
		WrongWrites:       *new(harness.Sides),
		OthersWriteMS:     *new(*float64),
		Recovery:          *new(harness.Recovery),
	}
}

var _ harness.Guarantee = harness.Fencing

func _[T any]() {
	var _ func(kind string, name string, all []T, nameOf func(T) string) (found T, err error) = harness.Find[T]
}
func _(v harness.Finding) {
	_ = harness.Finding{
		Name:        *new(string),
		Guarantee:   *new(harness.Guarantee),
		Also:        *new([]harness.Guarantee),
		Promised:    *new(bool),
		Required:    *new(bool),
		Excluded:    *new(*harness.Exclusion),
		Summary:     *new(string),
		Count:       *new(int),
		AtLeast:     *new(bool),
		Of:          *new(int),
		Wrong:       *new([]int),
		Proofs:      *new([]harness.Proof),
		StaleMS:     *new(float64),
		Erased:      *new(bool),
		Rank:        *new(int),
		At:          *new(time.Duration),
		Check:       *new(string),
		Key:         *new(string),
		Explanation: *new(string),
		Focus:       *new(harness.Focus),
		Impossible:  *new(int),
		Ops:         *new([]harness.OpResult),
		Faults:      *new([]int),
		Events:      *new([]harness.Event),
		Log:         *new(string),
		Crash:       *new(string),
		FormerCrash: *new(string),
		StayedDown:  *new(bool),
		KnownBug:    *new(harness.BugReference),
	}
	var _ func(all []harness.Guarantee) harness.Guarantee = v.Breaks
	var _ func(p harness.Proof, h harness_history.History, events []harness.Event) harness.Finding = v.WithExample
}

var _ func(ctx context.Context, w harness.Workload, nodes []harness.Node, timeout time.Duration) (harness.Node, error) = harness.FirstWritable

func _(v harness.Focus) {
	_ = harness.Focus{
		Missed:   *new(*int),
		Elements: *new([]any),
		Did:      *new(map[int]string),
	}
}

var _ harness.Planted = harness.Found
var _ harness.Guarantee = harness.Gapless

func _(v harness.Generator) {
	var _ harness.Generator = *new(interface {
		Next(harness.Ask) (harness.Call, bool)
	})
	var _ func(harness.Ask) (harness.Call, bool) = v.Next
}

var _ time.Duration = harness.Grace

func _(v harness.Guarantee) {
	var _ func() string = v.Doc
	var _ func(h harness.Guarantee) bool = v.Includes
}

var _ func() []harness.Guarantee = harness.Guarantees
var _ func(d time.Duration) string = harness.HowLong

func _(v harness.ImageBuilder) {
	var _ harness.ImageBuilder = *new(interface {
		BuildImage(ctx context.Context, image string, runtime string, progress func(string)) (harness.Servers, error)
	})
	var _ func(ctx context.Context, image string, runtime string, progress func(string)) (harness.Servers, error) = v.BuildImage
}

var _ harness.Planted = harness.Impossible
var _ harness.Guarantee = harness.InOrder
var _ harness.Realism = harness.InSimulation

func _(v harness.Injection) {
	_ = harness.Injection{
		Nodes:             *new([]string),
		Sides:             *new([][]string),
		OneWay:            *new([][2]string),
		Detail:            *new(string),
		Effects:           *new(harness_history.Effects),
		Prerequisites:     *new(harness_history.Prerequisites),
		MayEnd:            *new(bool),
		Damaged:           *new([]string),
		Discards:          *new(bool),
		Sites:             *new(func() map[string]int),
		Heal:              *new(func(ctx context.Context) error),
		Evidence:          *new(func(ctx context.Context) (harness.Evidence, error)),
		EvidenceAfterHeal: *new(func(ctx context.Context) (harness.Evidence, error)),
	}
}
func _(v harness.Installable) {
	var _ harness.Installable = *new(interface{ Installed() error })
	var _ func() error = v.Installed
}

var _ harness.Validity = harness.Invalid

func _(v harness.Invariant) {
	_ = harness.Invariant{
		Name:     *new(string),
		Text:     *new(string),
		Evaluate: *new(func(context.Context, harness.Cluster) (*harness.InvariantFailure, error)),
	}
}
func _(v harness.InvariantFailure) {
	_ = harness.InvariantFailure{
		Node:        *new(string),
		Columns:     *new([]string),
		Rows:        *new([][]string),
		RowCount:    *new(int),
		ExitCode:    *new(int),
		Output:      *new(string),
		OutputLines: *new(int),
	}
}
func _(v harness.InvariantResult) {
	_ = harness.InvariantResult{
		Name:             *new(string),
		Text:             *new(string),
		Verdict:          *new(harness.Validity),
		Reason:           *new(string),
		Failure:          *new(*harness.InvariantFailure),
		Waited:           *new(time.Duration),
		FailedBeforeLoad: *new(bool),
	}
	var _ func() string = v.String
}
func _(v harness.Invoker) {
}

var _ func(ctx context.Context, weaker harness.Guarantee, own harness.Guarantee) bool = harness.IsNeeded

func _(v harness.JournalReplay) {
	_ = harness.JournalReplay{
		Finding: *new(string),
		Outcome: *new(string),
	}
}

var _ func(ctx context.Context, rec harness.Recorded, checker harness.Checker, budget harness.Budget) harness.Results = harness.Judge

func _(v harness.Killer) {
	var _ harness.Killer = *new(interface {
		Kill(ctx context.Context) error
		Restart(ctx context.Context) error
	})
	var _ func(ctx context.Context) error = v.Kill
	var _ func(ctx context.Context) error = v.Restart
}
func _(v harness.KnownBug) {
	_ = harness.KnownBug{
		Title:      *new(string),
		Page:       *new(string),
		Versions:   *new([]string),
		FixedIn:    *new(string),
		Guarantee:  *new(harness.Guarantee),
		Conditions: *new(string),
		Realism:    *new(harness.Realism),
		Caveat:     *new(string),
		TestedFix:  *new(string),
		Signature:  *new(harness.Signature),
	}
	var _ func(server string) bool = v.IsFixedIn
}
func _(v harness.LagChecker) {
	var _ harness.LagChecker = *new(interface {
		Lags(harness_history.History) bool
	})
	var _ func(harness_history.History) bool = v.Lags
}
func _(v harness.Latency) {
	_ = harness.Latency{
		P50: *new(float64),
		P99: *new(float64),
		Max: *new(float64),
	}
}
func _(v harness.Leaders) {
	var _ harness.Leaders = *new(interface {
		Leaders(ctx context.Context) ([]string, error)
	})
	var _ func(ctx context.Context) ([]string, error) = v.Leaders
}

var _ harness.Guarantee = harness.Leases

func _(v harness.Ledger) {
	_ = harness.Ledger{}
	var _ func(op int, reason string) = v.Skip
	var _ func(op int) = v.Use
	var _ func(op int) = v.UseOutcome
}

var _ harness.Guarantee = harness.Linearizable
var _ harness.Guarantee = harness.LinearizableWrites

func _(v harness.Link) {
	_ = harness.Link{
		From: *new(string),
		To:   *new(string),
	}
}

var _ func(words []string, most int) string = harness.Listed

func _(v harness.Load) {
	_ = harness.Load{
		Keys:        *new(int),
		Nodes:       *new([]string),
		Workers:     *new(int),
		EveryNode:   *new(bool),
		Without:     *new([]string),
		IsOver:      *new(func() bool),
		Application: *new(*harness.ApplicationLoad),
	}
}

var _ string = harness.LocalRuntime
var _ harness.EventKind = harness.LogUnread

func _(v harness.Logs) {
	var _ harness.Logs = *new(interface {
		Logs(ctx context.Context, node string) (io.ReadCloser, error)
	})
	var _ func(ctx context.Context, node string) (io.ReadCloser, error) = v.Logs
}
func _(v harness.LongOutage) {
	_ = harness.LongOutage{
		Fault:      *new(int),
		FailoverMS: *new(float64),
	}
}

var _ string = harness.LostWrite
var _ time.Duration = harness.MaxFailoverTime
var _ int = harness.MaxProofs
var _ int = harness.MaxSites

func _(v harness.Members) {
	var _ harness.Members = *new(interface {
		AddMember(ctx context.Context, node string) error
		Members(ctx context.Context) ([]string, error)
		RemoveMember(ctx context.Context, node string) error
	})
	var _ func(ctx context.Context, node string) error = v.AddMember
	var _ func(ctx context.Context) ([]string, error) = v.Members
	var _ func(ctx context.Context, node string) error = v.RemoveMember
}

var _ harness.EventKind = harness.MembersUnused

func _(v harness.MessageLabel) {
	_ = harness.MessageLabel{
		Kind:       *new(string),
		Term:       *new(uint64),
		Detail:     *new(string),
		FromLeader: *new(bool),
		Plumbing:   *new(bool),
	}
}
func _(v harness.MessageLabeler) {
}

var _ harness.Planted = harness.Missed
var _ string = harness.MissedWrite

func _(v harness.Moment) {
	_ = harness.Moment{
		After: *new(time.Duration),
		Who:   *new(string),
		What:  *new(string),
	}
	var _ func() string = v.String
}
func _(v harness.Monitor) {
	_ = harness.Monitor{}
	var _ func() = v.Close
	var _ func(ctx context.Context) (bool, error) = v.Violated
}

var _ harness.Guarantee = harness.MonotonicReads
var _ string = harness.NativeRuntime
var _ func(word string, among []string) string = harness.Nearest

func _(v harness.Needs) {
	_ = harness.Needs{
		Guarantees: *new([]harness.Guarantee),
		Available:  *new(float64),
		Recovery:   *new(time.Duration),
		P99:        *new(time.Duration),
		Survivals:  *new([]harness.Survival),
	}
	var _ func(info harness.RunInfo) error = v.CheckNames
	var _ func() bool = v.Given
	var _ func() ([]byte, error) = v.MarshalText
	var _ func() string = v.String
	var _ func(text []byte) (err error) = v.UnmarshalText
}
func _(v harness.Nemesis) {
	var _ harness.Nemesis = *new(interface {
		Plan(rng *math_rand_v2.Rand, span time.Duration) []harness.Strike
	})
	var _ func(rng *math_rand_v2.Rand, span time.Duration) []harness.Strike = v.Plan
}
func _(v harness.Network) {
	var _ harness.Network = *new(interface {
		Cut(ctx context.Context, links []harness.Link) error
		Mend(ctx context.Context, links []harness.Link) error
		Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error)
	})
	var _ func(ctx context.Context, links []harness.Link) error = v.Cut
	var _ func(ctx context.Context, links []harness.Link) error = v.Mend
	var _ func(ctx context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
}

var _ func(test harness.Test, node harness.Node) *harness.Examiner = harness.NewExaminer
var _ func(h harness_history.History) *harness.Ledger = harness.NewLedger
var _ func(test harness.Test, folder harness_store.Folder) *harness.Monitor = harness.NewMonitor
var _ func(ctx context.Context) string = harness.NextLeader
var _ harness.Answer = harness.NoAnswer
var _ func(what string, word string, known []string) error = harness.NoSuch

func _(v harness.Node) {
	var _ harness.Node = *new(interface {
		Dial(ctx context.Context) (harness.Client, error)
		Name() string
	})
	var _ func(ctx context.Context) (harness.Client, error) = v.Dial
	var _ func() string = v.Name
}

var _ harness.EventKind = harness.NodeApplied
var _ harness.EventKind = harness.NodeCrashed
var _ harness.EventKind = harness.NodeKilled
var _ harness.EventKind = harness.NodeLags
var _ harness.EventKind = harness.NodeLeads
var _ harness.EventKind = harness.NodeLogged
var _ harness.EventKind = harness.NodeRemoved
var _ harness.EventKind = harness.NodeStarted
var _ harness.EventKind = harness.NodeStarting

func _(v harness.NodeStatus) {
	_ = harness.NodeStatus{
		Name:   *new(string),
		Leader: *new(bool),
		State:  *new(harness.RunState),
		Faults: *new([]string),
	}
}

var _ harness.EventKind = harness.NodeStopped
var _ harness.EventKind = harness.NodeThreaded

func _(v harness.NodeUpgrade) {
	_ = harness.NodeUpgrade{
		Node: *new(string),
		From: *new(string),
		To:   *new(string),
		AtMS: *new(*float64),
	}
}

var _ harness.EventKind = harness.NodeUpgraded
var _ func(err error) error = harness.NotApplied
var _ harness.Planted = harness.NotPlanted
var _ harness.Guarantee = harness.Nothing
var _ harness.EventKind = harness.Noticed
var _ func(n int) string = harness.Number

func _(v harness.Observer) {
	var _ harness.Observer = *new(interface {
		Observe(worker int, call harness.Call, completion harness_history.Op)
	})
	var _ func(worker int, call harness.Call, completion harness_history.Op) = v.Observe
}
func _(v harness.Omission) {
	_ = harness.Omission{
		F:        *new(string),
		Summary:  *new(string),
		Reason:   *new(string),
		Request:  *new(string),
		Response: *new(string),
	}
}
func _(v harness.Omissions) {
	var _ func() string = v.String
}

var _ harness.Realism = harness.OnRealDisk
var _ harness.Guarantee = harness.OneLeader
var _ harness.Guarantee = harness.OneOrder

func _(v harness.OpCounts) {
	_ = harness.OpCounts{
		Total:           *new(int),
		OK:              *new(int),
		Fail:            *new(int),
		ConditionFailed: *new(int),
		Aborted:         *new(int),
		Abandoned:       *new(int),
		Info:            *new(int),
		Hung:            *new(int),
	}
	var _ func() string = v.AbortedText
}
func _(v harness.OpResult) {
	_ = harness.OpResult{
		Index:    *new(int),
		End:      *new(int),
		Process:  *new(int),
		Node:     *new(string),
		F:        *new(string),
		Key:      *new(string),
		Input:    *new(any),
		Output:   *new(any),
		Outcome:  *new(harness_history.Type),
		CallMS:   *new(float64),
		ReturnMS: *new(*float64),
		Revision: *new(int64),
		Error:    *new(string),
		Access:   *new(harness_history.Access),
		Routed:   *new(bool),
	}
	var _ func() harness_history.Endpoint = v.Endpoint
}

var _ func(p harness_history.Pair) harness.OpResult = harness.OpResultOf
var _ func(folder harness_store.Folder) (harness.Recorded, error) = harness.Open

func _(v harness.Options) {
	var _ func(name string) string = v.After
	var _ func() []string = v.Names
	var _ func(own []harness.Override) []harness.Override = v.Overrides
	var _ func() []string = v.Pairs
}

var _ func(fullName string) harness.Options = harness.OptionsIn
var _ harness.Guarantee = harness.OrderedLog
var _ func(ctx context.Context) bool = harness.Overlaps

func _(v harness.Override) {
	_ = harness.Override{
		Name:    *new(string),
		Value:   *new(string),
		Default: *new(string),
		Timeout: *new(bool),
	}
	var _ func() string = v.String
}

var _ func(text string) (harness.Trigger, error) = harness.ParseMoment
var _ func(text string) (_ harness.Needs, _ error) = harness.ParseNeeds
var _ func(pairs []string) (harness.Options, error) = harness.ParseOptions
var _ func(text string) (harness.Regions, error) = harness.ParseRegions
var _ func(text string) (harness.Trigger, error) = harness.ParseTrigger
var _ func(text string) (_ harness.Tuning, _ error) = harness.ParseTuning
var _ harness.RunState = harness.Paused

func _(v harness.Pauser) {
	var _ harness.Pauser = *new(interface {
		Pause(ctx context.Context) error
		Resume(ctx context.Context) error
	})
	var _ func(ctx context.Context) error = v.Pause
	var _ func(ctx context.Context) error = v.Resume
}

var _ func(share float64) string = harness.Percent

func _(v harness.Phase) {
}

var _ harness.Phase = harness.PhaseBuild
var _ harness.Phase = harness.PhaseCheck
var _ harness.Phase = harness.PhaseDone
var _ harness.Phase = harness.PhaseFinal
var _ harness.Phase = harness.PhaseHeal
var _ harness.Phase = harness.PhaseLoad
var _ harness.Phase = harness.PhaseReport
var _ harness.Phase = harness.PhaseStart
var _ harness.Phase = harness.PhaseStop

func _(v harness.Phrase) {
	_ = harness.Phrase{
		Text:    *new(string),
		IfEmpty: *new(string),
		IfFalse: *new(string),
		IfValue: *new(string),
	}
}
func _(v harness.Places) {
	var _ func(r harness.Results) = v.Add
	var _ func(runs int) string = v.Text
}

var _ func(test harness.Test) ([][]harness.Strike, error) = harness.Plan

func _(v harness.Planted) {
}
func _(v harness.Power) {
	_ = harness.Power{
		Noticed:    *new(map[string]float64),
		InFaults:   *new(map[string]float64),
		Advice:     *new(map[string]string),
		Unmeasured: *new(string),
	}
}

var _ func(ctx context.Context, h harness_history.History, checker harness.Checker, _ bool) harness.Power = harness.PowerOf

func _(v harness.PowerSwitch) {
	var _ harness.PowerSwitch = *new(interface {
		PowerOff(ctx context.Context) error
	})
	var _ func(ctx context.Context) error = v.PowerOff
}
func _(v harness.Preparer) {
	var _ harness.Preparer = *new(interface{ Prepare(*harness.Env) })
	var _ func(*harness.Env) = v.Prepare
}
func _(v harness.Pressure) {
	_ = harness.Pressure{
		Throttled: *new(time.Duration),
		Periods:   *new(int64),
		Memory:    *new(int64),
		Limit:     *new(int64),
		Failures:  *new(int64),
	}
}
func _(v harness.Prober) {
	var _ harness.Prober = *new(interface {
		Probe(ctx context.Context) (map[harness.Link]bool, error)
	})
	var _ func(ctx context.Context) (map[harness.Link]bool, error) = v.Probe
}
func _(v harness.ProcessInspector) {
	var _ harness.ProcessInspector = *new(interface {
		ProcessState(ctx context.Context) (harness.ProcessState, error)
	})
	var _ func(ctx context.Context) (harness.ProcessState, error) = v.ProcessState
}
func _(v harness.ProcessState) {
	_ = harness.ProcessState{
		State:    *new(harness.RunState),
		PID:      *new(int),
		How:      *new(string),
		ByItself: *new(bool),
		Forced:   *new(bool),
	}
}

var _ func(ctx context.Context, done int, total int) = harness.Progress

func _(v harness.Proof) {
	_ = harness.Proof{
		Wrong:       *new(int),
		Ops:         *new([]int),
		Key:         *new(string),
		Explanation: *new(string),
		Focus:       *new(harness.Focus),
	}
}
func _(v harness.Prototype) {
	_ = harness.Prototype{
		Cluster: *new(harness.Cluster),
		Node:    *new(harness.Node),
	}
}

var _ harness.EventKind = harness.Reached
var _ harness.Guarantee = harness.ReadAtomic
var _ harness.Guarantee = harness.ReadCommitted
var _ func(folder harness_store.Folder) (harness.Results, error) = harness.ReadResults
var _ harness.Guarantee = harness.ReadUncommitted
var _ harness.Guarantee = harness.ReadYourWrites
var _ string = harness.ReadsSawWrites

func _(v harness.Realism) {
}
func _(v harness.Recommendation) {
	_ = harness.Recommendation{
		Workload:    *new(string),
		Nemesis:     *new(string),
		Nodes:       *new(int),
		Concurrency: *new(string),
		Rate:        *new(float64),
		Keys:        *new(int),
		TimeLimit:   *new(time.Duration),
		OpTimeout:   *new(time.Duration),
		Interval:    *new(time.Duration),
		Duration:    *new(time.Duration),
		Standard:    *new(bool),
	}
}

var _ func(ctx context.Context, test harness.Test, folder harness_store.Folder) error = harness.Record

func _(v harness.Recorded) {
	_ = harness.Recorded{
		Info:    *new(harness.RunInfo),
		History: *new(harness_history.History),
		Events:  *new([]harness.Event),
	}
	var _ func(schedule [][]harness.Strike) bool = v.Foresee
	var _ func() harness_history.History = v.WorkloadHistory
}
func _(v harness.Recoverer) {
	var _ harness.Recoverer = *new(interface {
		Recovered(ctx context.Context) error
	})
	var _ func(ctx context.Context) error = v.Recovered
}

var _ harness.Guarantee = harness.Recovers

func _(v harness.Recovery) {
	_ = harness.Recovery{
		RecoveryMS:    *new(*float64),
		UnrecoveredMS: *new(float64),
	}
}
func _(v harness.RecoveryTest) {
	_ = harness.RecoveryTest{
		End:      *new(time.Duration),
		Attempts: *new([]harness.Attempts),
	}
}
func _(v harness.RecoveryUnderLoad) {
	_ = harness.RecoveryUnderLoad{
		Timeout:   *new(time.Duration),
		ShowsWork: *new(bool),
		Relieved:  *new(time.Duration),
		Resumed:   *new(time.Duration),
	}
}
func _(v harness.RefusalCounter) {
	var _ harness.RefusalCounter = *new(interface {
		RefusedWrites(ctx context.Context) (int64, error)
	})
	var _ func(ctx context.Context) (int64, error) = v.RefusedWrites
}
func _(v harness.Refuser) {
	var _ harness.Refuser = *new(interface {
		Admit(ctx context.Context, links []harness.Link) error
		Refuse(ctx context.Context, links []harness.Link) error
		Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error)
	})
	var _ func(ctx context.Context, links []harness.Link) error = v.Admit
	var _ func(ctx context.Context, links []harness.Link) error = v.Refuse
	var _ func(ctx context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
}
func _(v harness.RegionResult) {
	_ = harness.RegionResult{
		Name:   *new(string),
		Nodes:  *new([]string),
		Leader: *new(bool),
		Reads:  *new(harness.Latency),
		Writes: *new(harness.Latency),
	}
}
func _(v harness.Regions) {
	_ = harness.Regions{
		Sizes:     *new([]int),
		RoundTrip: *new(time.Duration),
	}
	var _ func() time.Duration = v.Allowance
	var _ func() int = v.Nodes
	var _ func() string = v.String
}

var _ string = harness.Reordered
var _ harness.Guarantee = harness.RepeatableRead
var _ harness.EventKind = harness.ReplicasInSync
var _ harness.EventKind = harness.ReplicasRepaired

func _(v harness.Replicated) {
	var _ harness.Replicated = *new(interface{ Convergence() harness.Checker })
	var _ func() harness.Checker = v.Convergence
}
func _(v harness.Request) {
	_ = harness.Request{
		Name:   *new(string),
		Writes: *new(bool),
	}
}
func _(v harness.RequestClient) {
	var _ harness.RequestClient = *new(interface {
		Request(ctx context.Context, name string, value int64) error
	})
	var _ func(ctx context.Context, name string, value int64) error = v.Request
}
func _(v harness.ResourceLimiter) {
	var _ harness.ResourceLimiter = *new(interface {
		CanSqueeze(harness.Squeeze) error
		Pressure(ctx context.Context) (harness.Pressure, error)
		Release(ctx context.Context) error
		Squeeze(ctx context.Context, s harness.Squeeze) error
	})
	var _ func(harness.Squeeze) error = v.CanSqueeze
	var _ func(ctx context.Context) (harness.Pressure, error) = v.Pressure
	var _ func(ctx context.Context) error = v.Release
	var _ func(ctx context.Context, s harness.Squeeze) error = v.Squeeze
}
func _(v harness.Response) {
	_ = harness.Response{
		Outcome: *new(string),
		Request: *new(string),
		Text:    *new(string),
	}
	var _ func(outcomes []string) bool = v.In
}
func _(v harness.ResponseCutter) {
	var _ harness.ResponseCutter = *new(interface {
		CutResponses(ctx context.Context, nodes []string) error
		MendResponses(ctx context.Context, nodes []string) error
		harness.ClientNetwork
	})
	var _ func(ctx context.Context) (map[string]harness.Traffic, error) = v.ClientTraffic
	var _ func(ctx context.Context, nodes []string) error = v.CutClients
	var _ func(ctx context.Context, nodes []string) error = v.CutResponses
	var _ func(ctx context.Context, nodes []string) error = v.MendClients
	var _ func(ctx context.Context, nodes []string) error = v.MendResponses
}
func _(v harness.Result) {
	_ = harness.Result{
		Value:    *new(any),
		Revision: *new(int64),
	}
}
func _(v harness.Results) {
	_ = harness.Results{
		Schema:           *new(string),
		Run:              *new(string),
		Target:           *new(string),
		Options:          *new(harness.Options),
		Workload:         *new(string),
		Seed:             *new(uint64),
		Verdict:          *new(harness.Validity),
		Reason:           *new(string),
		Inconclusive:     *new(string),
		Promises:         *new([]harness.Guarantee),
		Exclusions:       *new([]harness.Exclusion),
		ByDefault:        *new(bool),
		Require:          *new(harness.Needs),
		Missed:           *new([]string),
		LeftOut:          *new(harness.Omissions),
		NeverInjected:    *new([]string),
		Vacuous:          *new(bool),
		Interrupted:      *new(bool),
		Unfinished:       *new(bool),
		Error:            *new(string),
		ErrorKind:        *new(harness.ErrorKind),
		Bounded:          *new(string),
		Observable:       *new(string),
		Recoverable:      *new(string),
		Checks:           *new([]harness.Check),
		Findings:         *new([]harness.Finding),
		Ops:              *new(harness.OpCounts),
		Accounting:       *new(harness.Accounting),
		Kinds:            *new(map[string]harness.OpCounts),
		NotMade:          *new(int),
		Available:        *new(*float64),
		Recovery:         *new(harness.Recovery),
		Latency:          *new(harness.Latency),
		Faults:           *new([]harness.FaultResult),
		Coverage:         *new([]harness.CoverageRule),
		Reached:          *new([]string),
		Power:            *new(harness.Power),
		Nodes:            *new([]string),
		DurationMS:       *new(float64),
		Notes:            *new([]string),
		Repro:            *new(string),
		Dir:              *new(string),
		UnreliableTiming: *new(string),
		Phrases:          *new(map[string]harness.Phrase),
		Unsimulated:      *new([]harness.Event),
		Unconfirmed:      *new([]harness.Finding),
		Threads:          *new(harness.ThreadLimit),
		Upgrades:         *new([]harness.NodeUpgrade),
		Regions:          *new([]harness.RegionResult),
		Failover:         *new(string),
		LongOutage:       *new(*harness.LongOutage),
		JournalReplay:    *new(harness.JournalReplay),
		Divergence:       *new(string),
		Spread:           *new(*harness.FailureSpread),
		Invariants:       *new([]harness.InvariantResult),
		Recorded:         *new(*harness.Recorded),
	}
	var _ func(f harness.Finding) harness.Guarantee = v.BrokenPromise
	var _ func(h harness_history.History, info harness.RunInfo) iter.Seq[harness.Span] = v.ClientTime
	var _ func(g harness.Guarantee) bool = v.IsPromised
	var _ func() bool = v.LacksPower
	var _ func(h harness_history.History, info harness.RunInfo) = v.MeasureServed
	var _ func() map[string]harness.Validity = v.Met
	var _ func(target harness.Target, folder harness_store.Folder) = v.RecognizeBugs
	var _ func(folder harness_store.Folder) error = v.Save
	var _ = v.Timeline
	var _ func() map[int]bool = v.WrongOps
}

var _ string = harness.ResultsSchema
var _ harness.Answer = harness.RightAnswer

func _(v harness.Role) {
	_ = harness.Role{
		Name:          *new(string),
		Nodes:         *new([]string),
		ServesClients: *new(bool),
		HasLeader:     *new(bool),
	}
}
func _(v harness.RoleMember) {
	var _ harness.RoleMember = *new(interface{ Role() harness.Role })
	var _ func() harness.Role = v.Role
}
func _(v harness.Roles) {
	var _ func(nodes int) int = v.CountServing
	var _ func(name string) (harness.Role, bool) = v.Named
	var _ func() []string = v.Nodes
	var _ func(node string) harness.Role = v.Of
	var _ func(node string) bool = v.Serves
	var _ func() string = v.String
}

var _ func(nodes []harness.Node) harness.Roles = harness.RolesOf
var _ func(ctx context.Context, test harness.Test) (harness.Results, error) = harness.Run

func _(v harness.RunInfo) {
	_ = harness.RunInfo{
		Schema:               *new(string),
		ID:                   *new(string),
		Status:               *new(string),
		Error:                *new(string),
		ErrorKind:            *new(harness.ErrorKind),
		Started:              *new(time.Time),
		Origin:               *new(time.Time),
		Argv:                 *new([]string),
		Repro:                *new(string),
		Target:               *new(string),
		Promises:             *new([]harness.Guarantee),
		Exclusions:           *new([]harness.Exclusion),
		Require:              *new(harness.Needs),
		Command:              *new(string),
		Bug:                  *new(string),
		Runtime:              *new(string),
		Env:                  *new([]string),
		Workload:             *new(string),
		Nemesis:              *new(string),
		Nodes:                *new([]string),
		Roles:                *new(harness.Roles),
		Concurrency:          *new(int),
		Rate:                 *new(float64),
		Keys:                 *new(int),
		TimeLimit:            *new(time.Duration),
		OpTimeout:            *new(time.Duration),
		Seed:                 *new(uint64),
		Tuning:               *new(harness.Tuning),
		Options:              *new(harness.Options),
		Kinds:                *new([]string),
		LoadEnd:              *new(time.Duration),
		FinalStart:           *new(time.Duration),
		NotMade:              *new(int),
		Recovered:            *new(bool),
		Versions:             *new(map[string]string),
		Host:                 *new(map[string]string),
		ExtendedUntil:        *new(time.Duration),
		FailoverTime:         *new(time.Duration),
		ExpectedFailover:     *new(time.Duration),
		LeftOut:              *new(harness.Omissions),
		FinalRepeats:         *new(int),
		CaughtUp:             *new(time.Duration),
		FinalAdaptive:        *new(bool),
		FinalCutShort:        *new(bool),
		FinalDrains:          *new(bool),
		Recovery:             *new(*harness.RecoveryTest),
		DamagedDown:          *new(time.Duration),
		CatchingUp:           *new(bool),
		UnverifiedRead:       *new(*harness.UnverifiedRead),
		UnverifiedConditions: *new([]string),
		JournalReplay:        *new(harness.JournalReplay),
		Repeated:             *new(bool),
		Divergence:           *new(string),
		CanSimulate:          *new(bool),
		TuningDocs:           *new(map[string]string),
		ManualRecovery:       *new(string),
		Routed:               *new(bool),
		Retention:            *new(bool),
		Upgrades:             *new([]harness.Upgrade),
		StoppedAtViolation:   *new(bool),
		GoTest:               *new(string),
		Regions:              *new(harness.Regions),
		RegionBytes:          *new(int64),
		RegionBytesDelayed:   *new(int64),
		Overrides:            *new([]harness.Override),
		Checkout:             *new(harness.Checkout),
		Accesses:             *new(harness_history.Accesses),
		Application:          *new(*harness.Application),
		LongestRead:          *new(int),
		UnderLoad:            *new(harness.RecoveryUnderLoad),
		Invariants:           *new([]harness.InvariantResult),
	}
	var _ func() bool = v.FromGoTest
	var _ func() time.Duration = v.LastLoadTime
	var _ func() bool = v.NeedsTrust
	var _ func() string = v.RealRuntime
	var _ func() harness.Servers = v.Servers
	var _ func() []string = v.ServingNodes
	var _ func(servers harness.Servers) = v.SetServers
}

var _ string = harness.RunSchema

func _(v harness.RunState) {
}

var _ harness.RunState = harness.Running
var _ harness.Guarantee = harness.SameEntries
var _ harness.Guarantee = harness.Sequential
var _ harness.Guarantee = harness.Serializable

func _(v harness.Served) {
	_ = harness.Served{
		Reads:      *new(harness.Sides),
		Writes:     *new(harness.Sides),
		SlowReads:  *new(harness.Sides),
		SlowWrites: *new(harness.Sides),
		StoppedMS:  *new(*float64),
		UntilHeal:  *new(bool),
		Outage:     *new(*harness.WriteOutage),
	}
}
func _(v harness.Servers) {
	var _ func() bool = v.AreSupervised
	var _ func(next harness.Servers) harness.Servers = v.WithUpgrade
}
func _(v harness.Setting) {
	_ = harness.Setting{
		Name:       *new(string),
		Doc:        *new(string),
		Values:     *new([]string),
		Check:      *new(func(value string) error),
		AnyRuntime: *new(bool),
	}
}

var _ func(target harness.Target, runtime string) []harness.Setting = harness.SettingsIn
var _ func(target harness.Target) []harness.Setting = harness.SettingsOf

func _(v harness.Shaper) {
	var _ harness.Shaper = *new(interface {
		CanShape(s harness.Shaping) error
		Shape(ctx context.Context, links []harness.Link, s harness.Shaping) error
		Traffic(ctx context.Context) (map[harness.Link]harness.Traffic, error)
		Unshape(ctx context.Context, links []harness.Link) error
	})
	var _ func(s harness.Shaping) error = v.CanShape
	var _ func(ctx context.Context, links []harness.Link, s harness.Shaping) error = v.Shape
	var _ func(ctx context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Unshape
}

var _ func(ctx context.Context, cluster harness.Cluster) harness.Shaper = harness.ShaperOf

func _(v harness.Shaping) {
	_ = harness.Shaping{
		Delay:  *new(time.Duration),
		Jitter: *new(time.Duration),
		Loss:   *new(float64),
		Rate:   *new(int64),
		Reset:  *new(bool),
	}
}
func _(v harness.Sides) {
	_ = harness.Sides{
		Hit:    *new(*float64),
		Others: *new(*float64),
	}
}
func _(v harness.Signature) {
	_ = harness.Signature{
		Anomalies: *new([]string),
		Faults:    *new([]string),
		Log:       *new(string),
		Error:     *new(string),
	}
}
func _(v harness.Sites) {
	_ = harness.Sites{
		Names:    *new([]string),
		Fraction: *new(float64),
		Seed:     *new(uint64),
		Event:    *new(string),
		Text:     *new(string),
	}
}

var _ func(bytes int64) string = harness.Size
var _ string = harness.SlowDisks
var _ string = harness.SlowLinks
var _ harness.Guarantee = harness.SnapshotIsolation

func _(v harness.Snippet) {
	_ = harness.Snippet{
		Place: *new(string),
		Lines: *new([]string),
	}
}
func _(v harness.Span) {
	_ = harness.Span{
		From:   *new(time.Duration),
		To:     *new(time.Duration),
		Answer: *new(harness.Answer),
		Call:   *new(*harness_history.Pair),
	}
}

var _ func(fullName string) (name string, pairs []string) = harness.SplitOptions

func _[T any]() {
	var _ func(all []T, most int) []T = harness.Spread[T]
}
func _(v harness.Squeeze) {
	_ = harness.Squeeze{
		CPUs:   *new(float64),
		Memory: *new(int64),
	}
}

var _ string = harness.StaleRead
var _ harness.EventKind = harness.Stalled

func _(v harness.Staller) {
	var _ harness.Staller = *new(interface {
		Stall(at harness.Sites, longest time.Duration) harness.Stalling
	})
	var _ func(at harness.Sites, longest time.Duration) harness.Stalling = v.Stall
}
func _(v harness.Stalling) {
	var _ harness.Stalling = *new(interface {
		Counts() map[string]int
		Stop()
	})
	var _ func() map[string]int = v.Counts
	var _ func() = v.Stop
}

var _ string = harness.StateOnDisk
var _ harness.EventKind = harness.StateOutsideDisk
var _ string = harness.StateSettled

func _(v harness.Status) {
	_ = harness.Status{
		Run:         *new(string),
		Phase:       *new(harness.Phase),
		PhaseDetail: *new(string),
		Elapsed:     *new(time.Duration),
		Limit:       *new(time.Duration),
		Ops:         *new(harness.OpCounts),
		Rate:        *new(float64),
		Latency:     *new(harness.Latency),
		Waiting:     *new(int),
		Nodes:       *new([]harness.NodeStatus),
		Faults:      *new([]harness_history.Strike),
		Checked:     *new(int),
		ToCheck:     *new(int),
		Found:       *new(bool),
		Warning:     *new(string),
	}
}

var _ harness.Guarantee = harness.StaysUp
var _ harness.EventKind = harness.StepOmitted

func _(v harness.Stopper) {
	var _ harness.Stopper = *new(interface {
		Terminate(ctx context.Context) error
	})
	var _ func(ctx context.Context) error = v.Terminate
}

var _ harness.Guarantee = harness.StrictSerializable

func _(v harness.Strike) {
	_ = harness.Strike{
		At:       *new(time.Duration),
		When:     *new(harness.Trigger),
		Due:      *new(time.Duration),
		Next:     *new(int),
		Until:    *new(harness.Trigger),
		For:      *new(time.Duration),
		Fault:    *new(harness.Fault),
		Seed:     *new(uint64),
		Optional: *new(bool),
		Paced:    *new(bool),
	}
}
func _(v harness.Supervision) {
	_ = harness.Supervision{
		Program:    *new(string),
		SearchPath: *new(string),
		Shown:      *new([]string),
		Env:        *new(map[string]string),
	}
}
func _(v harness.Survival) {
	_ = harness.Survival{
		Request: *new(string),
		Service: *new(string),
	}
	var _ func() string = v.String
}
func _(v harness.Target) {
	var _ harness.Target = *new(interface {
		Name() string
		Start(ctx context.Context, env harness.Env) (harness.Cluster, error)
	})
	var _ func() string = v.Name
	var _ func(ctx context.Context, env harness.Env) (harness.Cluster, error) = v.Start
}

var _ func(ctx context.Context) = harness.TellFound

func _(v harness.Test) {
	_ = harness.Test{
		Target:          *new(harness.Target),
		Workload:        *new(harness.Workload),
		Nemesis:         *new([]harness.Nemesis),
		Schedule:        *new([][]harness.Strike),
		Nodes:           *new(int),
		Concurrency:     *new(int),
		Rate:            *new(float64),
		Keys:            *new(int),
		TimeLimit:       *new(time.Duration),
		OpTimeout:       *new(time.Duration),
		StartTimeout:    *new(time.Duration),
		Seed:            *new(uint64),
		FailFast:        *new(bool),
		Require:         *new(harness.Needs),
		Budget:          *new(harness.Budget),
		Regions:         *new(harness.Regions),
		Without:         *new([]string),
		NoContract:      *new(bool),
		Retention:       *new(bool),
		Precreate:       *new(bool),
		Readers:         *new(bool),
		MeasureFailover: *new(bool),
		Runtime:         *new(string),
		Image:           *new(string),
		Tuning:          *new(harness.Tuning),
		Servers:         *new(harness.Servers),
		Env:             *new([]string),
		Out:             *new(string),
		Argv:            *new([]string),
		Repro:           *new(string),
		Plan:            *new(string),
		Now:             *new(func() time.Time),
		Log:             *new(*log_slog.Logger),
		Watch:           *new(func(harness.Status)),
		GoTest:          *new(string),
		Checkout:        *new(harness.Checkout),
		Preview:         *new(bool),
	}
}
func _(v harness.ThreadLimit) {
	_ = harness.ThreadLimit{
		Runtime: *new(string),
	}
	var _ = v.Note
}
func _(v harness.Traffic) {
	_ = harness.Traffic{
		Passed:  *new(int64),
		Held:    *new(int64),
		Resets:  *new(int64),
		Delayed: *new(int64),
		Lost:    *new(int64),
	}
}
func _(v harness.Transcriber) {
	var _ harness.Transcriber = *new(interface {
		LastExchange() (request string, response string)
	})
	var _ func() (request string, response string) = v.LastExchange
}
func _(v harness.Trigger) {
	_ = harness.Trigger{
		After: *new(time.Duration),
		Who:   *new(string),
		What:  *new(string),
	}
	var _ func() string = v.String
}
func _(v harness.Tuning) {
	var _ func() string = v.String
	var _ func(name string) (time.Duration, error) = v.Time
}
func _(v harness.UncheckedGroup) {
	_ = harness.UncheckedGroup{
		Count:        *new(int),
		Reason:       *new(string),
		Inconclusive: *new(bool),
		Example:      *new(harness.OpResult),
	}
	var _ func() string = v.String
}

var _ harness.Validity = harness.Unknown
var _ harness.Planted = harness.Unseen
var _ harness.EventKind = harness.Unsimulated

func _(v harness.UnverifiedRead) {
	_ = harness.UnverifiedRead{
		F:        *new(string),
		Request:  *new(string),
		Response: *new(string),
	}
}
func _(v harness.Upgradable) {
	var _ harness.Upgradable = *new(interface {
		WithUpgrade(version string) (harness.Target, error)
	})
	var _ func(version string) (harness.Target, error) = v.WithUpgrade
}
func _(v harness.Upgrade) {
	_ = harness.Upgrade{
		Role: *new(string),
		From: *new(string),
		To:   *new(string),
	}
}

var _ func(role string) string = harness.UpgradedServer

func _(v harness.Upgrader) {
	var _ harness.Upgrader = *new(interface {
		NextVersion() (version string, upgraded bool)
		Serving(ctx context.Context) (version string, err error)
		Upgrade(ctx context.Context) error
	})
	var _ func() (version string, upgraded bool) = v.NextVersion
	var _ func(ctx context.Context) (version string, err error) = v.Serving
	var _ func(ctx context.Context) error = v.Upgrade
}

var _ harness.Validity = harness.Valid

func _(v harness.Validity) {
	var _ func() ([]byte, error) = v.MarshalText
	var _ func() string = v.String
	var _ func(text []byte) error = v.UnmarshalText
}
func _(v harness.Verdict) {
	_ = harness.Verdict{
		Validity:      *new(harness.Validity),
		Reason:        *new(string),
		Ops:           *new(int),
		Keys:          *new(int),
		Undecided:     *new([]string),
		Anomalies:     *new([]harness.Anomaly),
		TooWeak:       *new(bool),
		Weaker:        *new(map[harness.Guarantee]harness.Validity),
		WhyUnknown:    *new(map[harness.Guarantee]string),
		Phrases:       *new(map[string]harness.Phrase),
		Ledger:        *new(*harness.Ledger),
		Stats:         *new(map[string]any),
		Plant:         *new(func(op int) []harness.Violation),
		WhyUndetected: *new(map[string]string),
	}
	var _ func(ctx context.Context, h harness_history.History) harness.Power = v.Power
}

var _ func(ctx context.Context) bool = harness.VerdictOnly

func _(v harness.VersionSelector) {
	var _ harness.VersionSelector = *new(interface {
		AtVersion(version string) (harness.Target, error)
	})
	var _ func(version string) (harness.Target, error) = v.AtVersion
}
func _(v harness.Versioned) {
	var _ harness.Versioned = *new(interface{ Versions() map[string]string })
	var _ func() map[string]string = v.Versions
}

var _ func(ctx context.Context) map[string]int = harness.Victims

func _(v harness.Violation) {
	_ = harness.Violation{
		Kind: *new(string),
		Try:  *new(func() harness.Planted),
	}
}

var _ string = harness.VirtualRuntime
var _ func(ctx context.Context, d time.Duration) bool = harness.Wait
var _ harness.EventKind = harness.WaitsByClock
var _ func(ctx context.Context, budget harness.Budget) context.Context = harness.WithBudget
var _ func(ctx context.Context, progress func(done int, total int)) context.Context = harness.WithProgress
var _ harness.Realism = harness.WithRealProcesses
var _ func(ctx context.Context) context.Context = harness.WithVerdictOnly
var _ func(ctx context.Context, counts map[string]int) context.Context = harness.WithVictims

func _(v harness.Workload) {
	_ = harness.Workload{
		Name:           *new(string),
		Doc:            *new(string),
		Datatype:       *new(string),
		WritesOnce:     *new(bool),
		New:            *new(func(harness.Load) (calls harness.Generator, final harness.Generator)),
		Invoke:         *new(harness.Invoker),
		Accepts:        *new(func(harness.Client) error),
		Kinds:          *new([]string),
		Optional:       *new(map[string]string),
		Contract:       *new(func(key string) []harness.Clause),
		ContractFrom:   *new(func(key string, base int64) []harness.Clause),
		Precreate:      *new(func(load harness.Load, operations int) []harness.Call),
		Checker:        *new(harness.Checker),
		MinClients:     *new(int),
		DefaultClients: *new(int),
		MinRate:        *new(float64),
	}
	var _ func(clients int, nodes int) error = v.CheckClients
	var _ func(g harness.Guarantee) bool = v.Checks
	var _ func() bool = v.HasInterchangeableClients
}

var _ func(n int) bool = harness.WorthProving

func _(v harness.WriteOutage) {
	_ = harness.WriteOutage{
		LengthMS:  *new(float64),
		UntilHeal: *new(bool),
	}
}

var _ harness.EventKind = harness.WritesDeferred
var _ harness.Answer = harness.WrongAnswer
var _ func(models []checkers.Model, name string) (checkers.Model, error) = checkers.ByName
var _ func(models []checkers.Model, h harness_history.History) (m checkers.Model, why string, err error) = checkers.Guess

func _(v checkers.Model) {
	_ = checkers.Model{
		Name:      *new(string),
		Doc:       *new(string),
		Functions: *new([]string),
		Common:    *new(bool),
		Accepts:   *new(func(harness_history.History) error),
		Checker:   *new(func(harness.Budget) harness.Checker),
		Unchecked: *new(func(harness_history.History) []string),
	}
}

var _ func(h harness_history.History) any = checkers.SuggestInitial

func _(v checkers.Term) {
	_ = checkers.Term{
		Name:  *new(string),
		Means: *new(string),
	}
}

var _ func(h harness_history.History, value any) (harness_history.History, error) = checkers.WithInitial

func _(v checkers_convergence.Act) {
}

var _ checkers_convergence.Act = checkers_convergence.Add
var _ func(steps checkers_convergence.Steps) harness.Checker = checkers_convergence.Alone
var _ checkers_convergence.Act = checkers_convergence.Change
var _ func(steps checkers_convergence.Steps) harness.Checker = checkers_convergence.Checker
var _ checkers_convergence.Act = checkers_convergence.Increase
var _ checkers_convergence.Act = checkers_convergence.List
var _ checkers_convergence.Act = checkers_convergence.Look
var _ checkers_convergence.Act = checkers_convergence.Members

func _(v checkers_convergence.Present) {
	_ = checkers_convergence.Present{}
}

var _ checkers_convergence.Act = checkers_convergence.Read
var _ checkers_convergence.Act = checkers_convergence.Remove

func _(v checkers_convergence.Step) {
	_ = checkers_convergence.Step{
		Key:   *new(string),
		Act:   *new(checkers_convergence.Act),
		Value: *new(any),
	}
}
func _(v checkers_convergence.Steps) {
}

var _ checkers_convergence.Act = checkers_convergence.Sum
var _ func() []checkers.Term = checkers_convergence.Vocabulary
var _ checkers_convergence.Act = checkers_convergence.Write

func _(v checkers_linear.Answer) {
}

var _ checkers_linear.Kind = checkers_linear.Append
var _ string = checkers_linear.Backward

func _(v checkers_linear.Budget) {
	_ = checkers_linear.Budget{
		Steps:  *new(int64),
		Memory: *new(int64),
		Watch:  *new(func(steps int64, bytes int64)),
	}
}

var _ func(ops []checkers_linear.Op) []int32 = checkers_linear.ByReturn
var _ checkers_linear.Kind = checkers_linear.CAS
var _ checkers_linear.Kind = checkers_linear.CASMismatch
var _ string = checkers_linear.Circular
var _ func(o *checkers_linear.Object) checkers_linear.Model = checkers_linear.CounterModel

func _(v checkers_linear.Counters) {
	_ = checkers_linear.Counters{}
	var _ func(o *checkers_linear.Object) checkers_linear.Result = v.Decide
	var _ func() checkers_linear.Model = v.Model
}

var _ string = checkers_linear.Crossed
var _ checkers_linear.Kind = checkers_linear.Dequeue
var _ checkers_linear.Kind = checkers_linear.Enqueue
var _ error = checkers_linear.ErrMemory
var _ error = checkers_linear.ErrSteps
var _ error = checkers_linear.ErrUnfit
var _ string = checkers_linear.Forked
var _ string = checkers_linear.Future
var _ checkers_linear.Answer = checkers_linear.Illegal
var _ checkers_linear.Kind = checkers_linear.Increase

func _(v checkers_linear.Kind) {
	var _ func() bool = v.Observes
}

var _ checkers_linear.Answer = checkers_linear.Legal
var _ func(o *checkers_linear.Object) checkers_linear.Model = checkers_linear.ListModel

func _(v checkers_linear.Lists) {
	_ = checkers_linear.Lists{}
	var _ func(o *checkers_linear.Object) checkers_linear.Result = v.Decide
	var _ func() checkers_linear.Model = v.Model
	var _ func(o *checkers_linear.Object, processes []int32) checkers_linear.Answer = v.Sequential
}

var _ string = checkers_linear.Missing

func _(v checkers_linear.Model) {
	var _ checkers_linear.Model = *new(interface {
		Init() int32
		Step(state int32, op *checkers_linear.Op) (next int32, fits bool)
	})
	var _ func() int32 = v.Init
	var _ func(state int32, op *checkers_linear.Op) (next int32, fits bool) = v.Step
}

var _ int = checkers_linear.Never
var _ func(fifo bool) *checkers_linear.Queues = checkers_linear.NewQueues
var _ string = checkers_linear.NoOrder
var _ string = checkers_linear.NotEmpty

func _(v checkers_linear.Object) {
	_ = checkers_linear.Object{
		Ops:      *new([]checkers_linear.Op),
		Elements: *new([]int32),
		Values:   *new(int),
		Amounts:  *new([]int64),
	}
	var _ func(i int) []int32 = v.Seen
	var _ func() = v.SortElements
}

var _ checkers_linear.Kind = checkers_linear.Observe

func _(v checkers_linear.Op) {
	_ = checkers_linear.Op{
		Call:   *new(int64),
		Return: *new(int64),
		Value:  *new(int32),
		From:   *new(int32),
		Kind:   *new(checkers_linear.Kind),
	}
	var _ func() bool = v.Observes
	var _ func() bool = v.Pending
	var _ func(p *checkers_linear.Op) bool = v.Precedes
}

var _ string = checkers_linear.Overtaken
var _ string = checkers_linear.Passed
var _ func(fifo bool) checkers_linear.Model = checkers_linear.QueueModel

func _(v checkers_linear.Queues) {
	_ = checkers_linear.Queues{}
	var _ func(o *checkers_linear.Object) checkers_linear.Result = v.Decide
	var _ func() checkers_linear.Model = v.Model
}

var _ checkers_linear.Kind = checkers_linear.Read
var _ string = checkers_linear.Redelivered
var _ func(ctx context.Context, o *checkers_linear.Object, budget checkers_linear.Budget) (failsAt int32, cause error) = checkers_linear.Refute
var _ func() checkers_linear.Valued = checkers_linear.RegisterModel
var _ string = checkers_linear.Repeated
var _ string = checkers_linear.ReplacedTwice
var _ func(o *checkers_linear.Object, m checkers_linear.Model, order []int32) error = checkers_linear.Replay
var _ func(o *checkers_linear.Object, processes []int32, m checkers_linear.Model, order []int32) error = checkers_linear.ReplaySequential

func _(v checkers_linear.Result) {
	_ = checkers_linear.Result{
		Answer:        *new(checkers_linear.Answer),
		Cause:         *new(error),
		Order:         *new([]int32),
		Witness:       *new([]int32),
		Whole:         *new(bool),
		AsWrites:      *new([]int32),
		Elements:      *new([]int32),
		Sums:          *new([]int64),
		Rule:          *new(string),
		More:          *new([]checkers_linear.Result),
		LongestPrefix: *new(int32),
	}
}
func _(v checkers_linear.Search) {
	_ = checkers_linear.Search{}
	var _ func(ctx context.Context, o *checkers_linear.Object, m checkers_linear.Model, budget checkers_linear.Budget) checkers_linear.Result = v.Decide
	var _ func(ctx context.Context, o *checkers_linear.Object, processes []int32, m checkers_linear.Model, budget checkers_linear.Budget) checkers_linear.Result = v.Sequential
}

var _ string = checkers_linear.Shorter
var _ string = checkers_linear.Spurious
var _ string = checkers_linear.Swapped
var _ string = checkers_linear.TooHigh
var _ string = checkers_linear.TooLow
var _ checkers_linear.Answer = checkers_linear.Undecided
var _ string = checkers_linear.Unwritten
var _ checkers_linear.Kind = checkers_linear.Update

func _(v checkers_linear.Valued) {
	var _ checkers_linear.Valued = *new(interface {
		Makes(op *checkers_linear.Op) (state int32, one bool)
		Needs(op *checkers_linear.Op) (state int32, one bool)
		checkers_linear.Model
	})
	var _ func() int32 = v.Init
	var _ func(op *checkers_linear.Op) (state int32, one bool) = v.Makes
	var _ func(op *checkers_linear.Op) (state int32, one bool) = v.Needs
	var _ func(state int32, op *checkers_linear.Op) (next int32, fits bool) = v.Step
}

var _ checkers_linear.Kind = checkers_linear.Write

func _(v checkers_linear.Zones) {
	_ = checkers_linear.Zones{}
	var _ func(o *checkers_linear.Object) checkers_linear.Result = v.Decide
	var _ func() checkers_linear.Model = v.Model
}

var _ func(rules checkers_isolation.BankRules) harness.Checker = checkers_isolation.Bank

func _(v checkers_isolation.BankRules) {
	_ = checkers_isolation.BankRules{
		Total:     *new(int64),
		Overdraft: *new(bool),
	}
}

var _ func() harness.Checker = checkers_isolation.ListAppend
var _ func() []checkers.Model = checkers_isolation.Models
var _ string = checkers_isolation.NegativeBalance
var _ func() harness.Checker = checkers_isolation.RWRegister
var _ func() []checkers.Term = checkers_isolation.Vocabulary
var _ string = checkers_linearizable.AbortedRead

func _(v checkers_linearizable.Access) {
	_ = checkers_linearizable.Access{
		Sees:   *new(bool),
		Writes: *new(bool),
		Saw:    *new(any),
		Wrote:  *new(any),
	}
}

var _ checkers_linearizable.Kind = checkers_linearizable.Add
var _ checkers_linearizable.Kind = checkers_linearizable.Append
var _ checkers_linearizable.Kind = checkers_linearizable.CAS
var _ string = checkers_linearizable.CausalityViolation
var _ checkers_linearizable.Kind = checkers_linearizable.Contains
var _ string = checkers_linearizable.CountDown

func _(v checkers_linearizable.Counterexample) {
	_ = checkers_linearizable.Counterexample{
		Ops:     *new([]checkers_linearizable.Operation),
		Minimal: *new(bool),
		History: *new(iter.Seq[*checkers_linearizable.Operation]),
	}
	var _ func() string = v.NoOrder
	var _ func() string = v.Summary
	var _ func(reader *checkers_linearizable.Operation, writes func(op *checkers_linearizable.Operation) bool) (anomaly string, sentence string) = v.Unwritten
}
func _[S comparable](v checkers_linearizable.Datatype[S]) {
	_ = checkers_linearizable.Datatype[S]{
		Name:      *new(string),
		Doc:       *new(string),
		Noun:      *new(string),
		Ops:       *new([]checkers_linearizable.Op),
		Init:      *new(S),
		Apply:     *new(func(state S, op checkers_linearizable.Operation) (next S, ok bool)),
		ByProcess: *new(bool),
		Accepts:   *new(func(op checkers_linearizable.Operation) error),
		Part:      *new(func(op checkers_linearizable.Operation) string),
		Without:   *new(func(ops []checkers_linearizable.Operation, gone []bool) []checkers_linearizable.Operation),
		Explain:   *new(func(c checkers_linearizable.Counterexample) (anomaly string, sentence string)),
	}
	var _ func(budget harness.Budget) harness.Checker = v.Checker
	var _ func() checkers.Model = v.Model
	var _ func(examples ...checkers_linearizable.Operation) error = v.Verify
}

var _ checkers_linearizable.Kind = checkers_linearizable.Delete
var _ checkers_linearizable.Kind = checkers_linearizable.Dequeue
var _ checkers_linearizable.Kind = checkers_linearizable.DequeueAny
var _ string = checkers_linearizable.DirtyRead
var _ string = checkers_linearizable.Duplicate
var _ string = checkers_linearizable.DuplicateDelivery
var _ func(v any) []any = checkers_linearizable.Elements
var _ func() []string = checkers_linearizable.Engines
var _ checkers_linearizable.Kind = checkers_linearizable.Enqueue
var _ func(access func(*checkers_linearizable.Operation) checkers_linearizable.Access) func(c checkers_linearizable.Counterexample) (anomaly string, sentence string) = checkers_linearizable.ExplainWrites
var _ string = checkers_linearizable.FalseEmpty
var _ string = checkers_linearizable.FutureRead
var _ func(v any) any = checkers_linearizable.Identity
var _ string = checkers_linearizable.IncompatibleOrders
var _ checkers_linearizable.Kind = checkers_linearizable.Increase

func _(v checkers_linearizable.Kind) {
}

var _ func(v any) string = checkers_linearizable.Line
var _ string = checkers_linearizable.LostDelete
var _ string = checkers_linearizable.LostIncrement
var _ string = checkers_linearizable.LostLock
var _ string = checkers_linearizable.LostUpdate
var _ string = checkers_linearizable.LostWrite
var _ string = checkers_linearizable.MissedOwnWrite
var _ int = checkers_linearizable.Never
var _ string = checkers_linearizable.NonLinearizable
var _ string = checkers_linearizable.NonMonotonicRead
var _ string = checkers_linearizable.NonSequential

func _(v checkers_linearizable.Op) {
	_ = checkers_linearizable.Op{
		F:             *new(string),
		Aliases:       *new([]string),
		ReadOnly:      *new(bool),
		Takes:         *new(bool),
		Refuses:       *new(bool),
		IgnoresResult: *new(bool),
		Kind:          *new(checkers_linearizable.Kind),
		Answer:        *new(func(recorded any) any),
		Phrase:        *new(harness.Phrase),
	}
}
func _(v checkers_linearizable.Operation) {
	_ = checkers_linearizable.Operation{
		F:        *new(string),
		Process:  *new(int),
		Input:    *new(any),
		Output:   *new(any),
		Pending:  *new(bool),
		Mismatch: *new(bool),
		Failed:   *new(bool),
		Call:     *new(int),
		Return:   *new(int),
		Recorded: *new(*harness_history.Pair),
	}
	var _ func() checkers_linearizable.Access = v.Access
	var _ func(other *checkers_linearizable.Operation) string = v.After
	var _ func(other *checkers_linearizable.Operation) string = v.Before
	var _ func() string = v.Did
	var _ func(other *checkers_linearizable.Operation) bool = v.Precedes
	var _ func() string = v.String
	var _ func() string = v.Title
	var _ func() string = v.When
}

var _ checkers_linearizable.Kind = checkers_linearizable.Other
var _ string = checkers_linearizable.PhantomIncrement
var _ string = checkers_linearizable.PhantomRead
var _ func(name string, ops []checkers_linearizable.Op, model github_com_anishathalye_porcupine.Model, convert func(checkers_linearizable.Operation) (input any, output any)) checkers_linearizable.Datatype[any] = checkers_linearizable.Porcupine
var _ checkers_linearizable.Kind = checkers_linearizable.Read
var _ checkers_linearizable.Kind = checkers_linearizable.ReadAll
var _ checkers_linearizable.Kind = checkers_linearizable.ReadMembers
var _ checkers_linearizable.Kind = checkers_linearizable.ReadSum
var _ checkers_linearizable.Kind = checkers_linearizable.Remove
var _ string = checkers_linearizable.Reordered
var _ func(a any, b any) bool = checkers_linearizable.Same
var _ func(v any) string = checkers_linearizable.Spell
var _ string = checkers_linearizable.SplitLock
var _ string = checkers_linearizable.SpuriousFailure
var _ string = checkers_linearizable.StaleRead
var _ func(n int) string = checkers_linearizable.Times
var _ string = checkers_linearizable.TokenNotIncreasing
var _ string = checkers_linearizable.UnheldRelease
var _ string = checkers_linearizable.VanishedWrite
var _ checkers_linearizable.Kind = checkers_linearizable.VersionedRead
var _ func() []checkers.Term = checkers_linearizable.Vocabulary
var _ func(ctx context.Context, name string) (context.Context, error) = checkers_linearizable.WithEngine
var _ func(ctx context.Context) context.Context = checkers_linearizable.WithEveryKey
var _ func(element func(*checkers_linearizable.Operation) any) func(ops []checkers_linearizable.Operation, gone []bool) []checkers_linearizable.Operation = checkers_linearizable.WithoutElements
var _ func(access func(*checkers_linearizable.Operation) checkers_linearizable.Access) func(ops []checkers_linearizable.Operation, gone []bool) []checkers_linearizable.Operation = checkers_linearizable.WithoutWrites
var _ checkers_linearizable.Kind = checkers_linearizable.Write
var _ string = checkers_lease.Acquire
var _ func() harness.Checker = checkers_lease.Checker
var _ func() checkers.Model = checkers_lease.Model
var _ string = checkers_lease.Release
var _ string = checkers_lease.Renew
var _ string = checkers_lease.StuckLock
var _ string = checkers_logs.AbortedRead
var _ string = checkers_logs.Append
var _ string = checkers_logs.AppendAll
var _ func() harness.Checker = checkers_logs.Checker
var _ string = checkers_logs.Commit
var _ string = checkers_logs.CommittedTwice
var _ string = checkers_logs.Delete
var _ func() checkers.Model = checkers_logs.Model
var _ string = checkers_logs.OffsetConflict
var _ string = checkers_logs.OffsetWentBack
var _ string = checkers_logs.PhantomRecord
var _ string = checkers_logs.Poll
var _ string = checkers_logs.RecordBeforeStart
var _ string = checkers_logs.Send
var _ string = checkers_logs.SkippedRecord
var _ string = checkers_logs.Subscribe
var _ string = checkers_logs.SubscriptionWentBack
var _ func() []checkers.Term = checkers_logs.Vocabulary

func _(v harness_advice.Error) {
	_ = harness_advice.Error{
		Err: *new(error),
		Why: *new(string),
		Do:  *new(string),
	}
	var _ func() string = v.Advice
	var _ func(why error) harness_advice.Error = v.Because
	var _ func() string = v.Error
	var _ = v.Parts
	var _ func(do string) harness_advice.Error = v.Try
	var _ func(format string, args ...any) harness_advice.Error = v.Tryf
	var _ func() error = v.Unwrap
}

var _ func(format string, args ...any) harness_advice.Error = harness_advice.Refuse

func _(v harness_nights.Absence) {
	_ = harness_nights.Absence{
		Failure:  *new(string),
		Note:     *new(string),
		Runs:     *new(int),
		LastSeen: *new(string),
	}
}
func _(v harness_nights.Accepted) {
	var _ func(r harness_nights.Run, o harness_nights.Observation) (key string, isAccepted bool) = v.KeyFor
	var _ func(target string, id harness_nights.Identity) (key string, isAccepted bool) = v.KeyOf
}

var _ func(res harness.Results) harness_nights.Names = harness_nights.AnomaliesOf
var _ func(path string, runs ...harness_nights.Run) error = harness_nights.Append

func _(v harness_nights.Attempts) {
	_ = harness_nights.Attempts{
		Runs:      *new(int),
		Found:     *new(int),
		Unrelated: *new(int),
		NoVerdict: *new(int),
		Median:    *new(time.Duration),
	}
	var _ func() time.Duration = v.TimePerFind
}

var _ func(res harness.Results) harness.Results = harness_nights.BySeverity

func _(v harness_nights.Cell) {
	_ = harness_nights.Cell{
		Name:        *new(string),
		Target:      *new(string),
		Faults:      *new(string),
		Virtual:     *new(bool),
		Bug:         *new(string),
		Seed:        *new(uint64),
		Seldom:      *new(bool),
		Swarm:       *new(bool),
		Supplements: *new(string),
		Runs:        *new(int),
		Shard:       *new(int),
		Shards:      *new(int),
	}
}

var _ func(n int, k int) float64 = harness_nights.Choose

func _(v harness_nights.Counts) {
	_ = harness_nights.Counts{
		Valid:      *new(int),
		Violations: *new(int),
		Unknown:    *new(int),
		Errors:     *new(int),
		TooSlow:    *new(int),
		Allowed:    *new(int),
	}
}
func _(v harness_nights.Coverage) {
	_ = harness_nights.Coverage{
		Server:    *new(string),
		Profile:   *new(string),
		Runs:      *new(int),
		Blocks:    *new(int),
		Reached:   *new(int),
		Recent:    *new(int),
		Window:    *new(time.Duration),
		Functions: *new(int),
		Files:     *new([]harness_nights.FileCoverage),
	}
}
func _(v harness_nights.Doubt) {
	_ = harness_nights.Doubt{
		Cell: *new(string),
		Runs: *new(int),
		Of:   *new(int),
	}
}

var _ string = harness_nights.FailOnKnown

func _(v harness_nights.Failure) {
	_ = harness_nights.Failure{
		Fingerprint:   *new(harness_nights.Fingerprint),
		Identity:      *new(harness_nights.Identity),
		Cause:         *new(string),
		New:           *new(bool),
		Accepted:      *new(string),
		Regression:    *new(bool),
		LastSeen:      *new(string),
		FoundIn:       *new(string),
		Symptoms:      *new(harness_nights.Names),
		Needs:         *new(string),
		With:          *new(harness_nights.Identity),
		Under:         *new(harness_nights.Names),
		Runs:          *new(int),
		Of:            *new(int),
		What:          *new(string),
		Seed:          *new(uint64),
		Recurred:      *new(int),
		Before:        *new(int),
		BeforeOf:      *new(int),
		Since:         *new(string),
		MoreFrequent:  *new(float64),
		Rise:          *new(harness_nights.Rise),
		LastGood:      *new(string),
		LastGoodNight: *new(string),
		GoodRuns:      *new(int),
		Version:       *new(string),
		Folder:        *new(string),
		Command:       *new(string),
		Repro:         *new(string),
		Shrink:        *new(string),
		Bisect:        *new(string),
		GoodCommit:    *new(harness.Checkout),
		BadCommit:     *new(harness.Checkout),
	}
	var _ func() string = v.Change
	var _ func() bool = v.IsNews
	var _ func() bool = v.LosesData
	var _ func() string = v.String
}
func _(v harness_nights.FileCoverage) {
	_ = harness_nights.FileCoverage{
		File:     *new(string),
		Blocks:   *new(int),
		Reached:  *new(int),
		NeverRan: *new([]string),
	}
}
func _(v harness_nights.Fingerprint) {
	_ = harness_nights.Fingerprint{
		Target:    *new(string),
		Guarantee: *new(harness.Guarantee),
		Anomaly:   *new(string),
		Faults:    *new(string),
		Warning:   *new(string),
	}
	var _ func() bool = v.LosesData
	var _ func() string = v.String
}

var _ func(res harness.Results, faults string) harness_nights.Fingerprint = harness_nights.FingerprintOf

func _(v harness_nights.Fix) {
	_ = harness_nights.Fix{
		Target:   *new(string),
		Identity: *new(harness_nights.Identity),
		Faults:   *new(string),
		LastSeen: *new(string),
		Runs:     *new(int),
		Seeds:    *new(int),
	}
}
func _(v harness_nights.Group) {
	_ = harness_nights.Group{
		Target:    *new(string),
		Anomalies: *new([]string),
		Faults:    *new([]string),
		Runs:      *new(int),
		After:     *new(time.Duration),
		Seed:      *new(uint64),
		Folder:    *new(string),
		Command:   *new(string),
		Warning:   *new(string),
		Passed:    *new(int),
		PassedOf:  *new(int),
		ByWarning: *new(bool),
		LosesData: *new(bool),
		KnownBug:  *new(harness.BugReference),
	}
}
func _(v harness_nights.Identity) {
	var _ func(f harness.Finding) bool = v.Describes
	var _ func() string = v.Detail
	var _ func(target string) string = v.In
	var _ func() string = v.Kind
}

var _ func(f harness.Finding) harness_nights.Identity = harness_nights.IdentityOf
var _ func(res harness.Results) harness_nights.Names = harness_nights.InjectedOf
var _ func(state harness_nights.State, history []harness_nights.Run) harness_nights.Night = harness_nights.Judge
var _ func(runs []harness_nights.Run) []harness_nights.Run = harness_nights.Latest

func _(v harness_nights.Mean) {
	_ = harness_nights.Mean{
		Value: *new(float64),
		Runs:  *new(int),
	}
	var _ func(other harness_nights.Mean) harness_nights.Mean = v.With
}
func _(v harness_nights.Names) {
	var _ func() []string = v.List
}

var _ func(names ...string) harness_nights.Names = harness_nights.NamesOf
var _ func(cells []harness_nights.Cell, history []harness_nights.Run, night string, runs int) *harness_nights.Queue = harness_nights.NewQueue

func _(v harness_nights.Night) {
	_ = harness_nights.Night{
		State:        *new(harness_nights.State),
		Headline:     *new(string),
		Exit:         *new(int),
		Runs:         *new(int),
		Virtual:      *new(int),
		NoVerdict:    *new(int),
		Slow:         *new(int),
		New:          *new([]harness_nights.Failure),
		Known:        *new([]harness_nights.Failure),
		Allowed:      *new([]harness_nights.Failure),
		Hidden:       *new([]harness_nights.Run),
		Found:        *new(int),
		Silent:       *new([]harness_nights.Run),
		Reasons:      *new([]harness_nights.Reason),
		NotReached:   *new([]harness_nights.Skipped),
		Late:         *new([]harness_nights.Run),
		Refused:      *new([]harness_nights.Run),
		Rows:         *new([]harness_nights.Row),
		Columns:      *new([]string),
		Nights:       *new([]string),
		Outcomes:     *new([][]harness_nights.Outcome),
		Details:      *new([]string),
		Inconclusive: *new([]harness_nights.Failure),
		Doubtful:     *new([]harness_nights.Doubt),
		Fixed:        *new([]harness_nights.Fix),
		Absent:       *new([]harness_nights.Absence),
		Unsimulated:  *new([]harness_nights.Run),
		Threaded:     *new([]harness_nights.Run),
		LeftOut:      *new([]harness_nights.Run),
		Undecided:    *new([]harness_nights.Reason),
		Groups:       *new([]harness_nights.Group),
		Tested:       *new([]harness_nights.Tested),
		Coverage:     *new([]harness_nights.Coverage),
		Scores:       *new([]harness_nights.Score),
		Counts:       *new(harness_nights.Counts),
		Excused:      *new([]harness_nights.Reason),
	}
}
func _(v harness_nights.Observation) {
	_ = harness_nights.Observation{
		Identity:  *new(harness_nights.Identity),
		Anomaly:   *new(string),
		Guarantee: *new(harness.Guarantee),
		Cause:     *new(string),
		What:      *new(string),
		KnownBug:  *new(harness.BugReference),
		SymptomOf: *new(harness_nights.Identity),
		Formerly:  *new(harness_nights.Identity),
	}
}

var _ func(res harness.Results) []harness_nights.Observation = harness_nights.ObservationsOf

func _(v harness_nights.Outcome) {
	_ = harness_nights.Outcome{
		Target:  *new(string),
		Faults:  *new(string),
		Verdict: *new(harness.Validity),
		Anomaly: *new(string),
		Runs:    *new(int),
		Command: *new(string),
		Folders: *new([]string),
	}
}
func _(v harness_nights.PublishedBug) {
	_ = harness_nights.PublishedBug{
		Name:      *new(string),
		Link:      *new(string),
		Symptom:   *new(string),
		Target:    *new(string),
		Fixed:     *new(string),
		Anomalies: *new([]string),
		NotFound:  *new(string),
		File:      *new(string),
		FoundBy:   *new(string),
	}
	var _ func(fixed bool) string = v.CellName
	var _ func(findings []harness.Finding) bool = v.ShownBy
}
func _(v harness_nights.Queue) {
	_ = harness_nights.Queue{}
	var _ func(r harness_nights.Run) = v.End
	var _ func(cell string, seed uint64) bool = v.IsRepeat
	var _ func() (cell harness_nights.Cell, seed uint64, ok bool) = v.Next
	var _ func() (left int) = v.RunsLeft
}

var _ func(path string) ([]harness_nights.Run, error) = harness_nights.Read

func _(v harness_nights.Reason) {
	_ = harness_nights.Reason{
		Runs:      *new(int),
		What:      *new(string),
		Cells:     *new([]string),
		Folder:    *new(string),
		Cause:     *new(string),
		Seed:      *new(uint64),
		Command:   *new(string),
		Tolerated: *new(bool),
	}
}
func _(v harness_nights.Rise) {
	_ = harness_nights.Rise{
		Cell:      *new(string),
		Runs:      *new(int),
		Of:        *new(int),
		UsualRuns: *new(int),
		UsualOf:   *new(int),
	}
}
func _(v harness_nights.Row) {
	_ = harness_nights.Row{
		Target:  *new(string),
		Virtual: *new(bool),
		Cells:   *new([][]harness_nights.Tally),
	}
}
func _(v harness_nights.Run) {
	_ = harness_nights.Run{
		Night:         *new(string),
		Cell:          *new(string),
		Target:        *new(string),
		Faults:        *new(string),
		Seed:          *new(uint64),
		Virtual:       *new(bool),
		Bug:           *new(string),
		Verdict:       *new(harness.Validity),
		Slow:          *new(bool),
		Refused:       *new(bool),
		Failure:       *new(harness_nights.Fingerprint),
		What:          *new(string),
		Version:       *new(string),
		Folder:        *new(string),
		Command:       *new(string),
		Took:          *new(time.Duration),
		Runs:          *new(int),
		Checkout:      *new(harness.Checkout),
		LeftOut:       *new(string),
		Unsimulated:   *new(string),
		Threads:       *new(harness.ThreadLimit),
		Format:        *new(string),
		Unreported:    *new(bool),
		ReportedBy:    *new(string),
		ErrorKind:     *new(harness.ErrorKind),
		Observed:      *new(*[]harness_nights.Observation),
		Supplements:   *new(string),
		Anomalies:     *new(harness_nights.Names),
		Injected:      *new(harness_nights.Names),
		Selected:      *new(harness_nights.Names),
		After:         *new(time.Duration),
		Unrelated:     *new(bool),
		Undecided:     *new(bool),
		Cause:         *new(string),
		Operations:    *new(int),
		Strikes:       *new(int),
		Repeat:        *new(bool),
		LogsRead:      *new(bool),
		Warnings:      *new(harness_nights.Names),
		WarningHashes: *new(string),
		Available:     *new(harness_nights.Mean),
		P99:           *new(harness_nights.Mean),
	}
	var _ func(others []harness_nights.Run) bool = v.AddsTo
	var _ func() bool = v.Failed
	var _ func() bool = v.Found
	var _ func(history []harness_nights.Run) bool = v.IsWorthKeeping
	var _ func() bool = v.NoVerdict
	var _ func() []harness_nights.Observation = v.Observations
	var _ func(res harness.Results) = v.SetObservations
	var _ func(templates []string) = v.SetWarnings
	var _ func(res harness.Results) = v.SetWork
}
func _(v harness_nights.Score) {
	_ = harness_nights.Score{
		Bug:      *new(harness_nights.PublishedBug),
		Affected: *new(harness_nights.Attempts),
		Fixed:    *new(harness_nights.Attempts),
	}
}

var _ func(history []harness_nights.Run, tonight string) []harness_nights.Run = harness_nights.Shorten

func _(v harness_nights.Skipped) {
	_ = harness_nights.Skipped{
		Cell: *new(harness_nights.Cell),
		Last: *new(string),
	}
}
func _(v harness_nights.State) {
	_ = harness_nights.State{
		Name:        *new(string),
		Began:       *new(time.Time),
		Spent:       *new(time.Duration),
		Finished:    *new(bool),
		Shard:       *new(string),
		Missing:     *new([]string),
		Plan:        *new([]harness_nights.Cell),
		FailOn:      *new(string),
		Accepted:    *new(map[string]harness_nights.Accepted),
		Published:   *new([]harness_nights.PublishedBug),
		Host:        *new(string),
		PublishedOn: *new(string),
	}
}
func _(v harness_nights.Tally) {
	_ = harness_nights.Tally{
		Passed:    *new(int),
		New:       *new(int),
		Known:     *new(int),
		NoVerdict: *new(int),
		Unexcused: *new(int),
		Accepted:  *new(int),
	}
	var _ func() int = v.All
}
func _(v harness_nights.Tested) {
	_ = harness_nights.Tested{
		Target:     *new(string),
		Runs:       *new(int),
		Failed:     *new(int),
		Operations: *new(int),
		Strikes:    *new(int),
		Kinds:      *new(map[string]int),
		Bound:      *new(float64),
		Repeats:    *new(int),
		Recurred:   *new(int),
	}
}

var _ func(path string, runs []harness_nights.Run) error = harness_nights.Write
var _ func() string = harness_virtualtime.BuildID

func _(v harness_virtualtime.Child) {
	_ = harness_virtualtime.Child{
		Args:  *new([]string),
		Input: *new([]byte),
	}
}

var _ error = harness_virtualtime.ErrNoTrace

func _(v harness_virtualtime.Held) {
	_ = harness_virtualtime.Held{
		At:         *new(time.Duration),
		Simulation: *new(int),
		Node:       *new(int),
	}
}

var _ func() bool = harness_virtualtime.IsChild
var _ func(ctx context.Context, test harness.Test, child harness_virtualtime.Child, folder harness_store.Folder) (*harness_virtualtime.Replayer, harness.Recorded, error) = harness_virtualtime.NewReplayer
var _ func(t *testing.T, test harness.Test) = harness_virtualtime.Record
var _ func(args ...string) error = harness_virtualtime.Repeatable

func _(v harness_virtualtime.Replayer) {
	_ = harness_virtualtime.Replayer{}
	var _ = v.Replay
	var _ func() harness.Servers = v.Servers
}

var _ func(ctx context.Context, test harness.Test, child harness_virtualtime.Child) (harness.Results, error) = harness_virtualtime.Run
var _ func(name string, program func()) = harness_virtualtime.RunNode
var _ func(targets nemesis.Targets, command string) harness.Fault = nemesis.Admin
var _ func() []nemesis.Kind = nemesis.All
var _ nemesis.Targets = nemesis.AllNodes
var _ func(fault harness.Fault, sites ...string) harness.Fault = nemesis.AtSite
var _ nemesis.Shape = nemesis.Bridge
var _ func(fault harness.Fault, p harness.Prototype) error = nemesis.CheckPrototype
var _ func(fault harness.Fault, test harness.Test) error = nemesis.CheckRegions
var _ func(fault harness.Fault, about harness.About) error = nemesis.CheckTarget
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Clients
var _ func(targets nemesis.Targets) harness.Fault = nemesis.ClientsOneWay
var _ func(targets nemesis.Targets, by harness.ClockShift) harness.Fault = nemesis.Clock
var _ time.Duration = nemesis.DefaultFailover
var _ time.Duration = nemesis.DefaultInterval
var _ time.Duration = nemesis.DefaultOn
var _ int = nemesis.DiskLimit
var _ func(targets nemesis.Targets, op harness.DiskOperation) harness.Fault = nemesis.EIO
var _ func(interval time.Duration, faults ...harness.Fault) nemesis.Rotation = nemesis.Every
var _ func(strikes []harness_history.Strike) []nemesis.Line = nemesis.Exactly
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Fill
var _ func(targets nemesis.Targets, period time.Duration) harness.Fault = nemesis.Flap
var _ time.Duration = nemesis.FlapPeriod
var _ func(targets nemesis.Targets, pattern string) harness.Fault = nemesis.Flip
var _ func(groups ...[]string) nemesis.Shape = nemesis.Groups
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Hang
var _ func(role string, selector nemesis.Targets) nemesis.Targets = nemesis.InRole
var _ func(targets nemesis.Targets, command string, within time.Duration) harness.Fault = nemesis.Interrupt
var _ func(word string) bool = nemesis.IsKeyword
var _ func(fault harness.Fault) bool = nemesis.IsUpgrade
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Kill

func _(v nemesis.Kind) {
	_ = nemesis.Kind{
		Name:     *new(string),
		Doc:      *new(string),
		Examples: *new([]string),
		New:      *new(func(arg string) (harness.Fault, error)),
	}
}

var _ string = nemesis.Leader
var _ string = nemesis.LeaderOrOne
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Leave

func _(v nemesis.Line) {
	_ = nemesis.Line{
		At:       *new(time.Duration),
		When:     *new(string),
		For:      *new(time.Duration),
		Until:    *new(string),
		Fault:    *new(string),
		Lane:     *new(int),
		Seed:     *new(uint64),
		Optional: *new(bool),
		Paced:    *new(bool),
	}
}

var _ func(targets nemesis.Targets, share float64) harness.Fault = nemesis.Loss
var _ float64 = nemesis.LossShare
var _ nemesis.Shape = nemesis.MajoritiesRing
var _ string = nemesis.Majority
var _ string = nemesis.Minority
var _ nemesis.Shape = nemesis.Mixed
var _ func(test harness.Test) nemesis.Standard = nemesis.NewStandard
var _ func(fault harness.Fault, process string) harness.Fault = nemesis.OnProcess
var _ string = nemesis.One
var _ nemesis.Shape = nemesis.OneWay
var _ func(nodes ...string) nemesis.Targets = nemesis.Only
var _ func(kinds []nemesis.Kind, name string) (harness.Fault, error) = nemesis.Parse
var _ func(kinds []nemesis.Kind, spec string, interval time.Duration, on time.Duration) ([]harness.Nemesis, error) = nemesis.ParsePlan
var _ func(shape nemesis.Shape) harness.Fault = nemesis.Partition
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Pause
var _ func(kinds []nemesis.Kind, r io.Reader, name string) ([][]harness.Strike, error) = nemesis.ReadSchedule
var _ func(kinds []nemesis.Kind, strikes []harness_history.Strike, events []harness.Event) []nemesis.Line = nemesis.Recorded
var _ func(kinds []nemesis.Kind, roles harness.Roles, strikes []harness_history.Strike, events []harness.Event) []nemesis.Line = nemesis.RecordedWithRoles
var _ func(shape nemesis.Shape) harness.Fault = nemesis.Refuse
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Reset
var _ func(nodes int) harness.Nemesis = nemesis.RollingUpgrade

func _(v nemesis.Rotation) {
	_ = nemesis.Rotation{
		Interval: *new(time.Duration),
		On:       *new(time.Duration),
		Faults:   *new([]harness.Fault),
	}
	var _ func(rng *math_rand_v2.Rand, span time.Duration) []harness.Strike = v.Plan
}

var _ func(kinds []nemesis.Kind, lines []nemesis.Line) ([][]harness.Strike, error) = nemesis.ScheduleOf
var _ func(test harness.Test) harness.Test = nemesis.Search

func _(v nemesis.Shape) {
}

var _ func(targets nemesis.Targets, delay time.Duration) harness.Fault = nemesis.Slow
var _ time.Duration = nemesis.SlowDelay
var _ func(targets nemesis.Targets, left harness.Squeeze) harness.Fault = nemesis.Squeeze
var _ float64 = nemesis.SqueezeCPUs
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Stagger
var _ func(targets nemesis.Targets, longest time.Duration, sites ...string) harness.Fault = nemesis.Stall

func _(v nemesis.Standard) {
	_ = nemesis.Standard{}
	var _ func() time.Duration = v.ExpectedTime
	var _ func() []harness.Fault = v.Faults
	var _ func(rng *math_rand_v2.Rand, span time.Duration) []harness.Strike = v.Plan
	var _ func() time.Duration = v.TimeLimit
}

var _ string = nemesis.StandardName
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Stop
var _ func() []harness.Nemesis = nemesis.Swarm
var _ string = nemesis.SwarmName
var _ func() harness.Fault = nemesis.Swizzle

func _(v nemesis.Targets) {
}

var _ func(targets nemesis.Targets, bytesPerSecond int64) harness.Fault = nemesis.Throttle
var _ int = nemesis.ThrottleRate
var _ func(targets nemesis.Targets, pattern string) harness.Fault = nemesis.Truncate
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Unplug
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Upgrade
var _ func(targets nemesis.Targets) harness.Fault = nemesis.Wipe
var _ func(kinds []nemesis.Kind, roles harness.Roles) []nemesis.Kind = nemesis.WithRoles
var _ func(w io.Writer, schedule [][]harness.Strike) error = nemesis.WriteSchedule

func _(v harness_plans.Check) {
	_ = harness_plans.Check{
		Name:    *new(string),
		Service: *new(string),
		Text:    *new(string),
	}
}

var _ func(name string) error = harness_plans.CheckRoleName

func _(v harness_plans.Checks) {
	var _ func() (any, error) = v.MarshalYAML
}
func _(v harness_plans.Command) {
	var _ func() string = v.Name
	var _ func() string = v.String
}

var _ = harness_plans.Declarations
var _ string = harness_plans.DefaultFile
var _ string = harness_plans.DefaultTarget

func _(v harness_plans.Inspection) {
	_ = harness_plans.Inspection{
		Found:   *new(harness_plans.Plan),
		Summary: *new([]string),
	}
	var _ func(p harness_plans.Plan) harness_plans.Plan = v.ApplyTo
}

var _ func(word string) bool = harness_plans.IsFile
var _ func() (one []string, many []string) = harness_plans.Keys
var _ int = harness_plans.OtherSeeds
var _ func(text []byte, name string) (p harness_plans.Plan, err error) = harness_plans.Parse
var _ func(line string) (harness_plans.Command, error) = harness_plans.ParseCommand

func _(v harness_plans.Parts) {
	_ = harness_plans.Parts{
		Targets:   *new([]harness.Target),
		Workloads: *new([]harness.Workload),
		Faults:    *new([]nemesis.Kind),
		Program:   *new(func(harness_plans.Plan) (harness.Target, error)),
		Flags:     *new(bool),
	}
	var _ func(name string, canSimulate func() bool) ([]harness_plans.Repeated, error) = v.Broadest
	var _ func(g harness.Guarantee) []string = v.Checking
	var _ func(ctx context.Context, p harness_plans.Plan, progress func(string)) (harness_plans.Inspection, error) = v.Inspect
	var _ func(all []*harness_plans.Plan) error = v.OneWay
	var _ func(paths []string) ([]harness_plans.Repeated, error) = v.ReadMany
	var _ func(p harness_plans.Plan, res harness.Results) error = v.Record
	var _ func(p harness_plans.Plan) (test harness.Test, complete harness_plans.Plan, usual harness_plans.Plan, err error) = v.Resolve
	var _ func(given harness_plans.Plan, complete harness_plans.Plan) func(seed uint64) harness_plans.Plan = v.Seeds
	var _ func(target harness.Target) []string = v.ServedBy
	var _ func(test harness.Test) error = v.Serves
	var _ func(name string) (harness.Target, error) = v.Target
	var _ func(p harness_plans.Plan) (harness.Target, error) = v.TargetOf
	var _ func(name string) (harness.Workload, error) = v.Workload
}
func _(v harness_plans.Plan) {
	_ = harness_plans.Plan{
		Target:           *new(string),
		Options:          *new([]string),
		Build:            *new(string),
		Run:              *new(harness_plans.Command),
		Empty:            *new(string),
		Formed:           *new(string),
		Speaks:           *new(string),
		Client:           *new(harness_plans.Command),
		Port:             *new(int),
		Login:            *new(string),
		Promises:         *new(string),
		Show:             *new([]string),
		StopSignal:       *new(string),
		Failover:         *new(time.Duration),
		Calls:            *new([]string),
		Headers:          *new([]string),
		Protos:           *new([]string),
		TLS:              *new([]string),
		EmptyIf:          *new(string),
		MismatchIf:       *new(string),
		FailedIf:         *new(string),
		ElsewhereIf:      *new(string),
		Files:            *new([]string),
		Ready:            *new(string),
		Leader:           *new(string),
		Admin:            *new([]string),
		UpgradeTo:        *new(string),
		UpgradeFrom:      *new(string),
		NoContract:       *new(bool),
		Entrypoint:       *new(harness_plans.Command),
		Roles:            *new(harness_plans.Roles),
		Compose:          *new([]string),
		Omit:             *new([]string),
		Connect:          *new([]string),
		Members:          *new([]string),
		WaitFor:          *new([]string),
		ManualRecovery:   *new(string),
		Data:             *new([]string),
		Checks:           *new(harness_plans.Checks),
		Workload:         *new(string),
		Without:          *new([]string),
		Nemesis:          *new(string),
		Nodes:            *new(int),
		Regions:          *new(string),
		Concurrency:      *new(string),
		Rate:             *new(float64),
		Keys:             *new(int),
		TimeLimit:        *new(time.Duration),
		OpTimeout:        *new(time.Duration),
		Interval:         *new(time.Duration),
		FaultDuration:    *new(time.Duration),
		Seed:             *new(*uint64),
		FailFast:         *new(bool),
		Retention:        *new(bool),
		Precreate:        *new(bool),
		Readers:          *new(bool),
		Require:          *new(string),
		Runtime:          *new(string),
		Image:            *new(string),
		Env:              *new([]string),
		Tuning:           *new(string),
		StartTimeout:     *new(time.Duration),
		Schedule:         *new([]nemesis.Line),
		Expect:           *new(string),
		Accept:           *new(harness_nights.Accepted),
		Program:          *new(string),
		ScheduleFile:     *new(string),
		File:             *new(string),
		Given:            *new(map[string]bool),
		Inspected:        *new([]string),
		ResolvedWorkload: *new(*harness.Workload),
	}
	var _ func(res harness.Results) []harness_plans.Smaller = v.Boldest
	var _ func(servers harness.Servers) error = v.CheckProgram
	var _ func() int = v.Clients
	var _ func() (lines []string) = v.Commands
	var _ func() bool = v.IsCompose
	var _ func() bool = v.IsProgram
	var _ func() bool = v.IsSwarm
	var _ func() []string = v.KeysForRoles
	var _ func() bool = v.LeavesTimingOpen
	var _ = v.LoadCompose
	var _ func() bool = v.NeedsTrust
	var _ func(test harness.Test) (harness_plans.Plan, error) = v.Planned
	var _ func(folder harness_store.Folder, comment string) error = v.Save
	var _ func() harness_plans.Plan = v.Server
	var _ func() string = v.Size
	var _ func() []harness_plans.Smaller = v.Smaller
	var _ func() harness_plans.Plan = v.Speaking
	var _ func() []byte = v.Text
	var _ func(q harness_plans.Plan) harness_plans.Plan = v.Under
	var _ func(i int, fault string) harness_plans.Plan = v.WithFault
	var _ func(measured time.Duration) harness_plans.Plan = v.WithMeasuredFailover
	var _ func(servers harness.Servers) harness_plans.Plan = v.WithVersionsOf
	var _ func() string = v.WorkloadName
}
func _(v harness_plans.PublishedTest) {
	_ = harness_plans.PublishedTest{
		Bug:   *new(harness_nights.PublishedBug),
		Fixed: *new(bool),
		Runs:  *new(int),
	}
}

var _ func(path string) (harness_plans.Plan, error) = harness_plans.Read

func _(v harness_plans.Repeated) {
	_ = harness_plans.Repeated{
		Plan:      *new(harness_plans.Plan),
		Seldom:    *new(bool),
		Added:     *new(bool),
		Published: *new(*harness_plans.PublishedTest),
	}
	var _ func(res harness.Results) []harness_plans.Smaller = v.Boldest
	var _ func(servers harness.Servers) error = v.CheckProgram
	var _ func() int = v.Clients
	var _ func() (lines []string) = v.Commands
	var _ func() bool = v.IsCompose
	var _ func() bool = v.IsProgram
	var _ func() bool = v.IsSwarm
	var _ func() []string = v.KeysForRoles
	var _ func() bool = v.LeavesTimingOpen
	var _ = v.LoadCompose
	var _ func() bool = v.NeedsTrust
	var _ func(test harness.Test) (harness_plans.Plan, error) = v.Planned
	var _ func(folder harness_store.Folder, comment string) error = v.Save
	var _ func() harness_plans.Plan = v.Server
	var _ func() string = v.Size
	var _ func() []harness_plans.Smaller = v.Smaller
	var _ func() harness_plans.Plan = v.Speaking
	var _ func() []byte = v.Text
	var _ func(q harness_plans.Plan) harness_plans.Plan = v.Under
	var _ func(i int, fault string) harness_plans.Plan = v.WithFault
	var _ func(measured time.Duration) harness_plans.Plan = v.WithMeasuredFailover
	var _ func(servers harness.Servers) harness_plans.Plan = v.WithVersionsOf
	var _ func() string = v.WorkloadName
}
func _(v harness_plans.Role) {
	_ = harness_plans.Role{
		Name:   *new(string),
		Plan:   *new(harness_plans.Plan),
		Target: *new(harness.Target),
	}
	var _ func() bool = v.Speaks
}
func _(v harness_plans.Roles) {
	var _ func() (any, error) = v.MarshalYAML
}

var _ func(target harness.Target) []string = harness_plans.Runtimes
var _ func(d time.Duration) string = harness_plans.Short

func _(v harness_plans.Smaller) {
	_ = harness_plans.Smaller{
		Plan: *new(harness_plans.Plan),
		How:  *new(string),
	}
	var _ func(res harness.Results) []harness_plans.Smaller = v.Boldest
	var _ func(servers harness.Servers) error = v.CheckProgram
	var _ func() int = v.Clients
	var _ func() (lines []string) = v.Commands
	var _ func() bool = v.IsCompose
	var _ func() bool = v.IsProgram
	var _ func() bool = v.IsSwarm
	var _ func() []string = v.KeysForRoles
	var _ func() bool = v.LeavesTimingOpen
	var _ = v.LoadCompose
	var _ func() bool = v.NeedsTrust
	var _ func(test harness.Test) (harness_plans.Plan, error) = v.Planned
	var _ func(folder harness_store.Folder, comment string) error = v.Save
	var _ func() harness_plans.Plan = v.Server
	var _ func() string = v.Size
	var _ func() []harness_plans.Smaller = v.Smaller
	var _ func() harness_plans.Plan = v.Speaking
	var _ func() []byte = v.Text
	var _ func(q harness_plans.Plan) harness_plans.Plan = v.Under
	var _ func(i int, fault string) harness_plans.Plan = v.WithFault
	var _ func(measured time.Duration) harness_plans.Plan = v.WithMeasuredFailover
	var _ func(servers harness.Servers) harness_plans.Plan = v.WithVersionsOf
	var _ func() string = v.WorkloadName
}

var _ func(items []string) []string = harness_plans.SplitNames
var _ func(text string) string = harness_report.Advice
var _ string = harness_report.AllowCommand
var _ func(arguments string) string = harness_report.BisectCommand
var _ func(r harness.Results) string = harness_report.Brief

func _(v harness_report.Bug) {
	_ = harness_report.Bug{
		Title:      *new(string),
		Page:       *new(string),
		Guarantee:  *new(harness.Guarantee),
		Conditions: *new(string),
		Versions:   *new([]string),
		Realism:    *new(harness.Realism),
		Caveat:     *new(string),
	}
}
func _(v harness_report.Calls) {
	_ = harness_report.Calls{
		NoAnswer: *new(*float64),
		Failed:   *new(*float64),
		Answered: *new(harness.Sides),
		Wrong:    *new(harness.Sides),
	}
}
func _(v harness_report.Choice) {
	_ = harness_report.Choice{
		Product:     *new(string),
		Target:      *new(string),
		Text:        *new(string),
		Recommended: *new(bool),
	}
}

var _ harness_report.Trial = harness_report.ClockSkew

func _(v harness_report.Compared) {
	_ = harness_report.Compared{
		Target:          *new(string),
		Summary:         *new(string),
		Finding:         *new(string),
		NoAnswer:        *new(*float64),
		Wrong:           *new(*float64),
		Reads:           *new(harness_report.Calls),
		Writes:          *new(harness_report.Calls),
		Lost:            *new(int),
		AtLeast:         *new(bool),
		Acknowledged:    *new(int),
		BadRuns:         *new(int),
		LostWrites:      *new(int),
		Runs:            *new(int),
		Hollow:          *new([]string),
		WriteP50:        *new(float64),
		Needs:           *new(map[string]bool),
		Open:            *new([]string),
		Unpromised:      *new([]string),
		Untested:        *new([]string),
		Equal:           *new([]string),
		Errors:          *new([]string),
		Versions:        *new(map[string]string),
		Folders:         *new([]string),
		Shown:           *new(string),
		BrokePromise:    *new(bool),
		Source:          *new(string),
		Documented:      *new(map[string]string),
		CouldBeBad:      *new(float64),
		Cost:            *new(harness_report.Cost),
		Tradeoff:        *new(string),
		Available:       *new(*bool),
		Metrics:         *new(map[string]harness_report.Reading),
		Regions:         *new([]harness.RegionResult),
		Overrides:       *new([]harness.Override),
		Conditions:      *new(string),
		TrialFolders:    *new(map[harness_report.Trial]string),
		Product:         *new(string),
		Rung:            *new(int),
		Weaker:          *new(bool),
		Configuration:   *new([]harness.Snippet),
		KnownBugs:       *new([]harness.KnownBug),
		Bugs:            *new([]harness_report.Bug),
		KnownViolations: *new(map[harness.Guarantee]string),
		Search:          *new(*harness_report.Search),
		Correct:         *new(bool),
		Violated:        *new(bool),
		Simulated:       *new(bool),
	}
	var _ func(in harness_report.Input) = v.Add
	var _ func(in harness_report.Input) = v.AddFlatOut
	var _ func(in harness_report.Input) = v.AddPowerCut
	var _ func(kind harness_report.Trial, in harness_report.Input) = v.AddTrial
	var _ func(in harness_report.Input) = v.AddWrongClock
	var _ func() bool = v.NeedsIdleAfterHeal
	var _ func() bool = v.NeedsVendorTimeouts
	var _ func(kind harness_report.Trial, reason string) = v.SkipTrial
}
func _(v harness_report.Comparison) {
	_ = harness_report.Comparison{
		Targets:     *new([]*harness_report.Compared),
		Command:     *new(string),
		Setting:     *new(string),
		Require:     *new(string),
		For:         *new(string),
		MaxOutageMS: *new(float64),
		Answer:      *new(string),
		Choices:     *new([]harness_report.Choice),
		File:        *new(string),
		Page:        *new(string),
	}
	var _ func() = v.Finish
	var _ func(w io.Writer) error = v.HTML
	var _ func(w io.Writer) error = v.Markdown
	var _ func(w io.Writer, options harness_report.TextOptions) error = v.Text
	var _ func(w io.Writer, options harness_report.TextOptions) error = v.Tradeoffs
}
func _(v harness_report.Cost) {
	_ = harness_report.Cost{
		WriteP99:      *new(float64),
		ReadP99:       *new(float64),
		OthersWriteMS: *new(*float64),
		Recovery:      *new(harness.Recovery),
		LostOverMS:    *new(float64),
		Aborted:       *new(float64),
		Rate:          *new(float64),
		PowerCut:      *new(string),
		WrongClock:    *new(string),
		Restart:       *new(string),
	}
}

var _ string = harness_report.DiskFull
var _ func(r harness.Results, f harness.Finding) string = harness_report.Example
var _ func(w io.Writer, in harness_report.Input, means func(name string) string, options harness_report.TextOptions) error = harness_report.Explain
var _ func(r harness.Results) harness_report.Outcome = harness_report.Explained
var _ harness_report.Trial = harness_report.FlatOut
var _ func(res harness.Results) (harness_report.Input, error) = harness_report.Gather
var _ func(n harness_nights.Night, dir string) harness_nights.Night = harness_report.GatherNight
var _ func(w io.Writer, in harness_report.Input) error = harness_report.HTML
var _ harness_report.Trial = harness_report.HungDisk
var _ harness_report.Trial = harness_report.IdleAfterHeal

func _(v harness_report.Input) {
	_ = harness_report.Input{
		Info:       *new(harness.RunInfo),
		Results:    *new(harness.Results),
		History:    *new(harness_history.History),
		Events:     *new([]harness.Event),
		Logs:       *new(map[string][]byte),
		Folder:     *new(string),
		CheckFlags: *new(string),
	}
}

var _ func(w io.Writer, in harness_report.Input) error = harness_report.JUnit
var _ func(w io.Writer, in harness_report.Input) error = harness_report.Markdown
var _ func(w io.Writer, n harness_nights.Night) error = harness_report.NightHTML
var _ func(w io.Writer, n harness_nights.Night) error = harness_report.NightJUnit
var _ func(w io.Writer, n harness_nights.Night) error = harness_report.NightMarkdown
var _ func(w io.Writer, n harness_nights.Night) error = harness_report.NightScoreboard
var _ func(w io.Writer, n harness_nights.Night, page string, options harness_report.TextOptions) error = harness_report.NightText

func _(v harness_report.Outcome) {
	_ = harness_report.Outcome{
		Glyph:   *new(string),
		Word:    *new(string),
		Class:   *new(string),
		Exit:    *new(int),
		Meaning: *new(string),
	}
}

var _ func(r harness.Results) harness_report.Outcome = harness_report.OutcomeOf
var _ harness_report.Trial = harness_report.PartialPartition
var _ harness_report.Trial = harness_report.PowerLoss
var _ func(text string) string = harness_report.Printable
var _ func() string = harness_report.Program
var _ func(word string) string = harness_report.Quoted

func _(v harness_report.Reading) {
	_ = harness_report.Reading{
		Text:   *new(string),
		Detail: *new(string),
		Folder: *new(string),
	}
	var _ func() string = v.String
}

var _ string = harness_report.ReproCommand
var _ harness_report.Trial = harness_report.Restart

func _(v harness_report.Run) {
	_ = harness_report.Run{
		Seed:    *new(uint64),
		Results: *new(harness.Results),
		Exit:    *new(int),
		Err:     *new(error),
	}
}
func _(v harness_report.Runs) {
	_ = harness_report.Runs{
		Target:   *new(string),
		Wanted:   *new(int),
		Virtual:  *new(bool),
		Accepted: *new(harness_nights.Accepted),
	}
	var _ func(w io.Writer, options harness_report.TextOptions) error = v.AcceptedText
	var _ func(run harness_report.Run) (needless harness_report.Run) = v.Add
	var _ func() bool = v.Bad
	var _ func(exit int) (n int) = v.Count
	var _ func() int = v.Exit
	var _ func() bool = v.HasViolation
	var _ func() []harness_report.Run = v.Kept
	var _ func() bool = v.OnlyAccepted
	var _ func() string = v.String
	var _ func() harness.Results = v.Together
	var _ func() error = v.Write
}
func _(v harness_report.Search) {
	_ = harness_report.Search{
		Passed:          *new([]uint64),
		Violated:        *new([]uint64),
		Inconclusive:    *new([]uint64),
		OtherViolations: *new(int),
		Stopped:         *new(string),
		Command:         *new(string),
		Image:           *new(string),
	}
	var _ func(r harness.Results) (isEvidence bool) = v.Add
	var _ func() int = v.Lacks
	var _ func() int = v.Runs
}

var _ func(r harness.Results) string = harness_report.Short
var _ harness_report.Trial = harness_report.Swarm
var _ func(w io.Writer, in harness_report.Input, options harness_report.TextOptions) error = harness_report.Text

func _(v harness_report.TextOptions) {
	_ = harness_report.TextOptions{
		Width:   *new(int),
		Color:   *new(bool),
		Full:    *new(bool),
		Program: *new(string),
		Page:    *new(string),
		Runs:    *new(string),
		Wording: *new(harness_report.Wording),
	}
}
func _(v harness_report.Trial) {
	var _ func() bool = v.IsKnown
}

var _ harness_report.Trial = harness_report.VendorTimeouts

func _(v harness_report.Wording) {
	var _ harness_report.Wording = *new(interface{ Reword(advice string) string })
	var _ func(advice string) string = v.Reword
}

var _ func(exits []int) int = harness_report.WorstExit
var _ func(results harness.Results) error = harness_report.Write
var _ func(dir string, in harness_report.Input) error = harness_report.WriteFiles

func _(v targets_containers_agent_clock.Shift) {
	_ = targets_containers_agent_clock.Shift{
		Offset: *new(time.Duration),
		Drift:  *new(float64),
	}
}
func _(v targets_containers_agent_clock.Shifter) {
	_ = targets_containers_agent_clock.Shifter{}
	var _ func(by targets_containers_agent_clock.Shift) error = v.Shift
}

var _ func() string = targets_containers_agent_clock.Waiting
var _ func(folder string) (*targets_native_disk.Disk, error) = targets_native_disk.Dial

func _(v targets_native_disk.Disk) {
	_ = targets_native_disk.Disk{}
	var _ func() (int64, error) = v.Errors
	var _ func(failing targets_native_disk.Failures) error = v.Fail
	var _ func() (int64, error) = v.Forget
	var _ func() (int64, error) = v.RefusedWrites
	var _ func(mode targets_native_disk.Mode) (blocked int64, err error) = v.SetMode
	var _ func() error = v.Sync
}
func _(v targets_native_disk.Failures) {
	_ = targets_native_disk.Failures{
		Reads:  *new(bool),
		Writes: *new(bool),
		Syncs:  *new(bool),
	}
}

var _ string = targets_native_disk.Filler
var _ targets_native_disk.Mode = targets_native_disk.Hanging
var _ targets_native_disk.Mode = targets_native_disk.Killable

func _(v targets_native_disk.Mode) {
}

var _ func(at string, device string, process *os_exec.Cmd) (*targets_native_disk.Disk, error) = targets_native_disk.Mount
var _ func(context.Context, []string, func(string)) error = targets_native_disk.Serve
var _ func(ctx context.Context, args []string, _ func(string)) error = targets_native_disk.ServeShared
var _ string = targets_native_disk.Service
var _ string = targets_native_disk.SharedFiles
var _ string = targets_native_disk.SharedReady
var _ string = targets_native_disk.SharedService
var _ string = targets_native_disk.SharedSocket
var _ func(path string, start func()) = targets_native_disk.WithSync
var _ func(paths []string, start func()) = targets_native_disk.WithSyncOf
var _ targets_native_disk.Mode = targets_native_disk.Working
var _ string = targets_containers_agent_server.Addresses

func _(v targets_containers_agent_server.Answer) {
	_ = targets_containers_agent_server.Answer{
		Output: *new(encoding_json.RawMessage),
		Error:  *new(string),
	}
}

var _ string = targets_containers_agent_server.Apply
var _ string = targets_containers_agent_server.AwaitFullDisk

func _(v targets_containers_agent_server.Config) {
	_ = targets_containers_agent_server.Config{
		Peers:       *new(map[string]net_netip.Addr),
		Others:      *new(map[string][]net_netip.Addr),
		ClientPorts: *new([]int),
		Seed:        *new(uint64),
	}
}

var _ string = targets_containers_agent_server.Configure
var _ string = targets_containers_agent_server.Count

func _(v targets_containers_agent_server.Counters) {
	_ = targets_containers_agent_server.Counters{
		Peers:   *new(map[string]targets_containers_agent_server.Traffic),
		Clients: *new(targets_containers_agent_server.Traffic),
	}
}

var _ int = targets_containers_agent_server.CrashesFD

func _(v targets_containers_agent_server.Damage) {
	_ = targets_containers_agent_server.Damage{
		Dir: *new(string),
	}
}

var _ string = targets_containers_agent_server.DamageDisk
var _ string = targets_containers_agent_server.DamageService
var _ string = targets_containers_agent_server.DiskErrors
var _ string = targets_containers_agent_server.DiskSpace
var _ string = targets_containers_agent_server.EmptySharedMemory

func _(v targets_containers_agent_server.End) {
	_ = targets_containers_agent_server.End{
		Program: *new(string),
		Kill:    *new(bool),
	}
}

var _ string = targets_containers_agent_server.EndProgram

func _(v targets_containers_agent_server.Ended) {
	_ = targets_containers_agent_server.Ended{
		Program: *new(string),
		Code:    *new(int),
	}
}

var _ func(_ context.Context, args []string, _ func(string)) error = targets_containers_agent_server.Erase
var _ string = targets_containers_agent_server.EraseFolder
var _ string = targets_containers_agent_server.EraserService
var _ string = targets_containers_agent_server.FailDisk
var _ string = targets_containers_agent_server.FeatureClients
var _ string = targets_containers_agent_server.FeatureCut
var _ string = targets_containers_agent_server.FeatureDelay
var _ string = targets_containers_agent_server.FeatureLoss
var _ string = targets_containers_agent_server.FeatureRate
var _ string = targets_containers_agent_server.FeatureRefuse
var _ string = targets_containers_agent_server.FeatureReset
var _ string = targets_containers_agent_server.Features
var _ string = targets_containers_agent_server.Fence

func _(v targets_containers_agent_server.File) {
	_ = targets_containers_agent_server.File{
		Root: *new(string),
		Path: *new(string),
	}
}

var _ string = targets_containers_agent_server.FillDisk
var _ string = targets_containers_agent_server.ForgetSharedWrites
var _ string = targets_containers_agent_server.ForgetWrites
var _ string = targets_containers_agent_server.FreeDisk
var _ string = targets_containers_agent_server.IdleService

func _(v targets_containers_agent_server.Image) {
	_ = targets_containers_agent_server.Image{
		Generation: *new(int),
		Files:      *new(map[string]string),
	}
}
func _(v targets_containers_agent_server.Limit) {
	_ = targets_containers_agent_server.Limit{
		Program: *new(string),
		Cores:   *new(float64),
	}
}

var _ string = targets_containers_agent_server.LimitProgram
var _ string = targets_containers_agent_server.ListSockets

func _(v targets_containers_agent_server.LogPart) {
	_ = targets_containers_agent_server.LogPart{
		Program: *new(string),
		From:    *new(int64),
		Text:    *new([]byte),
		Summary: *new(bool),
		Omitted: *new([]byte),
		Size:    *new(int64),
	}
}
func _(v targets_containers_agent_server.Machine) {
	_ = targets_containers_agent_server.Machine{
		Launch:     *new(func(command []string, variables []string) *os_exec.Cmd),
		MountImage: *new(func(targets_containers_agent_server.Image) error),
		Disk: *new(interface {
			Forget() (bytes int64, err error)
			Sync() error
		}),
		SharedDisk: *new(string),
	}
}

var _ string = targets_containers_agent_server.MakeProgram
var _ int = targets_containers_agent_server.MaxMessage
var _ string = targets_containers_agent_server.MemoryEventsService
var _ string = targets_containers_agent_server.MountsService
var _ string = targets_containers_agent_server.PauseProgram
var _ string = targets_containers_agent_server.Probe
var _ string = targets_containers_agent_server.Probed

func _(v targets_containers_agent_server.Program) {
	_ = targets_containers_agent_server.Program{
		Name:    *new(string),
		Command: *new([]string),
		Env:     *new([]string),
		Files:   *new(map[string]string),
		Dir:     *new(string),
		Image:   *new(*targets_containers_agent_server.Image),
	}
}

var _ string = targets_containers_agent_server.ProgramEnds
var _ string = targets_containers_agent_server.ProgramLog
var _ string = targets_containers_agent_server.ProgramState
var _ string = targets_containers_agent_server.ReadFile
var _ string = targets_containers_agent_server.RefusedWrites

func _(v targets_containers_agent_server.Request) {
	_ = targets_containers_agent_server.Request{
		Command: *new(string),
		Input:   *new(encoding_json.RawMessage),
	}
}

var _ string = targets_containers_agent_server.Reset
var _ net_netip.Addr = targets_containers_agent_server.Resolver
var _ string = targets_containers_agent_server.ResumeProgram

func _(v targets_containers_agent_server.Running) {
	_ = targets_containers_agent_server.Running{
		Running:   *new(bool),
		Paused:    *new(bool),
		PID:       *new(int),
		ExitCode:  *new(int),
		Started:   *new(time.Time),
		Log:       *new(int64),
		Throttled: *new(time.Duration),
		Periods:   *new(int64),
	}
}

var _ func(ctx context.Context, args []string, ready func(address string)) error = targets_containers_agent_server.Serve
var _ func(ctx context.Context, listen string, token string, m targets_containers_agent_server.Machine, ready func(address string)) error = targets_containers_agent_server.ServeMachine
var _ string = targets_containers_agent_server.Service
var _ func() map[string]func(ctx context.Context, args []string, ready func(address string)) error = targets_containers_agent_server.Services
var _ string = targets_containers_agent_server.SetDiskMode

func _(v targets_containers_agent_server.Shaping) {
	_ = targets_containers_agent_server.Shaping{
		Delay:  *new(time.Duration),
		Jitter: *new(time.Duration),
		Loss:   *new(float64),
		Rate:   *new(int64),
		Reset:  *new(bool),
	}
}

var _ string = targets_containers_agent_server.SharedMemory
var _ string = targets_containers_agent_server.ShiftClock

func _(v targets_containers_agent_server.Signal) {
	_ = targets_containers_agent_server.Signal{
		Program: *new(string),
		Name:    *new(string),
		Signal:  *new(string),
	}
}

var _ string = targets_containers_agent_server.SignalChildren

func _(v targets_containers_agent_server.Sockets) {
	_ = targets_containers_agent_server.Sockets{
		Listeners: *new([]net_netip.AddrPort),
		Contacted: *new([]net_netip.Addr),
	}
}

var _ string = targets_containers_agent_server.StartProgram

func _(v targets_containers_agent_server.State) {
	_ = targets_containers_agent_server.State{
		Drop:         *new([]string),
		Refuse:       *new([]string),
		Shape:        *new(map[string]targets_containers_agent_server.Shaping),
		ClientsCut:   *new(bool),
		ResponsesCut: *new(bool),
		PoweredOff:   *new(bool),
	}
}
func _(v targets_containers_agent_server.Survey) {
	_ = targets_containers_agent_server.Survey{
		Container: *new(string),
	}
}

var _ string = targets_containers_agent_server.SurveyFiles
var _ string = targets_containers_agent_server.SurveyService
var _ string = targets_containers_agent_server.SyncDisk
var _ string = targets_containers_agent_server.SyncSharedDisk
var _ string = targets_containers_agent_server.TokenVariable

func _(v targets_containers_agent_server.Traffic) {
	_ = targets_containers_agent_server.Traffic{
		Passed:  *new(int64),
		Held:    *new(int64),
		Resets:  *new(int64),
		Delayed: *new(int64),
		Lost:    *new(int64),
	}
}

var _ string = targets_containers_agent_server.Tunnel
var _ string = targets_containers_agent_server.WaitsByClock
var _ string = targets_containers_agent_server.WrongToken
var _ func(index int) net_netip.Addr = targets_native_hub.Address
var _ int = targets_native_hub.AgentPort

func _(v targets_native_hub.Cluster) {
	_ = targets_native_hub.Cluster{
		Nodes:       *new([]targets_native_hub.Node),
		Files:       *new(map[string]string),
		Sockets:     *new([]string),
		DiskLimit:   *new(int64),
		TmpLimit:    *new(int64),
		DisksForget: *new(bool),
		Token:       *new(string),
		Network:     *new(net_netip.Prefix),
		Gateway:     *new(net_netip.Addr),
		IsProject:   *new(bool),
	}
}

var _ int = targets_native_hub.ControlFile
var _ string = targets_native_hub.Data

func _(v targets_native_hub.File) {
	_ = targets_native_hub.File{
		Path:    *new(string),
		Content: *new(string),
	}
}

var _ net_netip.Addr = targets_native_hub.Gateway
var _ []string = targets_native_hub.Hidden
var _ string = targets_native_hub.ImageDirVariable
var _ = targets_native_hub.ImageSite
var _ func(self string, all []targets_native_hub.Node) []targets_native_hub.File = targets_native_hub.NameFiles
var _ net_netip.Prefix = targets_native_hub.Network

func _(v targets_native_hub.Node) {
	_ = targets_native_hub.Node{
		Name:         *new(string),
		Address:      *new(net_netip.Addr),
		Hostname:     *new(string),
		RunsImage:    *new(bool),
		SharedMemory: *new(int64),
	}
}

var _ string = targets_native_hub.OpenStdinVariable
var _ string = targets_native_hub.Program
var _ int = targets_native_hub.ProgramFile
var _ string = targets_native_hub.Ready
var _ func(from *net.UnixConn) (text string, file *os.File, err error) = targets_native_hub.Receive
var _ func(to *net.UnixConn, text string, file syscall.Conn) error = targets_native_hub.Send
var _ string = targets_native_hub.Service
var _ func() map[string]func(ctx context.Context, args []string, ready func(string)) error = targets_native_hub.Services
var _ string = targets_native_hub.SharedMemory
var _ string = targets_native_hub.StopSignalVariable
var _ string = targets_native_hub.Tmp
var _ int = targets_nodes_router.ControlPort
var _ int = targets_nodes_router.Port

func _(v targets_nodes_router.Router) {
	_ = targets_nodes_router.Router{
		Refuse: *new(func(client net.Conn, why error)),
		Dial:   *new(func(ctx context.Context, network string, address string) (net.Conn, error)),
		Log:    *new(io.Writer),
	}
	var _ func(address string) = v.Follow
	var _ func(ctx context.Context, clients net.Listener) error = v.Forward
	var _ func(ctx context.Context, clients net.Listener, control net.Listener, args []string) error = v.Run
}

var _ func(ctx context.Context, args []string, ready func(address string)) error = targets_nodes_router.Serve
var _ string = targets_nodes_router.Service
var _ func(ctx context.Context, conn net.Conn, leader string) error = targets_nodes_router.Tell
var _ func(ctx context.Context, conn net.Conn, node string) error = targets_nodes_router.Tunnel
var _ time.Duration = targets_program_spawner.ExitGrace
var _ int = targets_program_spawner.Port
var _ func(ctx context.Context, command []string, ready func(address string)) error = targets_program_spawner.Serve
var _ string = targets_program_spawner.Service

func _(v targets_containers_agent.Client) {
	_ = targets_containers_agent.Client{}
	var _ func(ctx context.Context) ([]net_netip.Addr, error) = v.Addresses
	var _ func(ctx context.Context, state targets_containers_agent.State) error = v.Apply
	var _ func(ctx context.Context, dirs []string) (full string, err error) = v.AwaitFullDisk
	var _ func() error = v.Close
	var _ func(ctx context.Context, config targets_containers_agent.Config) error = v.Configure
	var _ func(ctx context.Context) (targets_containers_agent.Counters, error) = v.Counters
	var _ = v.DamageDisk
	var _ func(ctx context.Context) (count int64, err error) = v.DiskErrors
	var _ func(ctx context.Context, folder string) (int64, error) = v.DiskSpace
	var _ func(ctx context.Context) error = v.EmptySharedMemory
	var _ func(ctx context.Context, name string, kill bool) error = v.EndProgram
	var _ func(ctx context.Context, folder string) error = v.Erase
	var _ func(ctx context.Context, failing targets_native_disk.Failures) error = v.FailDisk
	var _ func(ctx context.Context) (map[string]string, error) = v.Features
	var _ func(ctx context.Context, peers []net_netip.Addr) error = v.Fence
	var _ func(ctx context.Context, folder string) error = v.FillDisk
	var _ func(ctx context.Context) (bytes int64, err error) = v.ForgetSharedWrites
	var _ func(ctx context.Context) (bytes int64, err error) = v.ForgetWrites
	var _ func(ctx context.Context, folder string) error = v.FreeDisk
	var _ func(ctx context.Context, name string, cores float64) error = v.LimitProgram
	var _ func(ctx context.Context, p targets_containers_agent.Program) error = v.MakeProgram
	var _ func(ctx context.Context, name string) error = v.PauseProgram
	var _ func(ctx context.Context, nonce uint64) error = v.Probe
	var _ func(ctx context.Context, nonce uint64) ([]string, error) = v.Probed
	var _ func(ctx context.Context) (*targets_containers_agent_server.Ended, error) = v.ProgramEnd
	var _ func(ctx context.Context, to io.Writer, name string, from int64) error = v.ProgramLog
	var _ func(ctx context.Context, to io.Writer, name string, from int64) error = v.ProgramLogSummary
	var _ func(ctx context.Context, name string) (targets_containers_agent_server.Running, error) = v.ProgramState
	var _ func(ctx context.Context, f targets_containers_agent_server.File) (content []byte, err error) = v.ReadFile
	var _ func(ctx context.Context) (count int64, err error) = v.RefusedWrites
	var _ func(ctx context.Context, peers []string) (int, error) = v.ResetConnections
	var _ func(ctx context.Context, name string) error = v.ResumeProgram
	var _ func(ctx context.Context, mode targets_native_disk.Mode) (blocked int64, err error) = v.SetDiskMode
	var _ func(ctx context.Context, by targets_containers_agent_clock.Shift) error = v.ShiftClock
	var _ func(ctx context.Context, program string, name string, signal string) (oldest targets_containers_agent_server.Running, err error) = v.SignalChildren
	var _ func(ctx context.Context) (found targets_containers_agent_server.Sockets, err error) = v.Sockets
	var _ func(ctx context.Context, name string) error = v.StartProgram
	var _ = v.SurveyFiles
	var _ func(ctx context.Context) error = v.SyncDisk
	var _ func(ctx context.Context) error = v.SyncSharedDisk
	var _ func(ctx context.Context, to net_netip.AddrPort) (net.Conn, error) = v.Tunnel
	var _ func(ctx context.Context) (thread string, err error) = v.WaitsByClock
}
func _(v targets_containers_agent.Config) {
	_ = targets_containers_agent.Config{
		Peers:       *new(map[string]net_netip.Addr),
		Others:      *new(map[string][]net_netip.Addr),
		ClientPorts: *new([]int),
		Seed:        *new(uint64),
	}
}
func _(v targets_containers_agent.Counters) {
	_ = targets_containers_agent.Counters{
		Peers:   *new(map[string]harness.Traffic),
		Clients: *new(harness.Traffic),
	}
}

var _ func(address string, token string) *targets_containers_agent.Client = targets_containers_agent.Dial
var _ func(dial func(ctx context.Context, address string) (net.Conn, error), address string, token string) *targets_containers_agent.Client = targets_containers_agent.DialBy
var _ error = targets_containers_agent.ErrUnauthorized
var _ string = targets_containers_agent.FeatureClients
var _ string = targets_containers_agent.FeatureCut
var _ string = targets_containers_agent.FeatureDelay
var _ string = targets_containers_agent.FeatureLoss
var _ string = targets_containers_agent.FeatureRate
var _ string = targets_containers_agent.FeatureRefuse
var _ string = targets_containers_agent.FeatureReset

func _(v targets_containers_agent.Program) {
	_ = targets_containers_agent.Program{
		Name:    *new(string),
		Command: *new([]string),
		Env:     *new([]string),
		Files:   *new(map[string]string),
		Dir:     *new(string),
		Image:   *new(*targets_containers_agent_server.Image),
	}
}

var _ func(ctx context.Context, args []string, ready func(address string)) error = targets_containers_agent.Serve
var _ string = targets_containers_agent.Service

func _(v targets_containers_agent.State) {
	_ = targets_containers_agent.State{
		Drop:         *new([]string),
		Refuse:       *new([]string),
		Shape:        *new(map[string]harness.Shaping),
		ClientsCut:   *new(bool),
		ResponsesCut: *new(bool),
		PoweredOff:   *new(bool),
	}
}

var _ string = targets_containers_agent.TokenVariable
var _ targets_containers_engine.Kind = targets_containers_engine.Absent
var _ targets_containers_engine.Kind = targets_containers_engine.Dead
var _ targets_containers_engine.Kind = targets_containers_engine.Denied
var _ targets_containers_engine.Kind = targets_containers_engine.Elsewhere

func _(v targets_containers_engine.Engine) {
	_ = targets_containers_engine.Engine{
		Client:        *new(*github_com_moby_moby_client.Client),
		Host:          *new(string),
		Version:       *new(string),
		API:           *new(string),
		OS:            *new(string),
		Arch:          *new(string),
		Memory:        *new(int64),
		CPUs:          *new(int),
		KernelVersion: *new(string),
		CgroupVersion: *new(string),
		StorageDriver: *new(string),
		LimitsCPU:     *new(bool),
		LimitsMemory:  *new(bool),
		Freezes:       *new(bool),
		Container:     *new(string),
	}
	var _ func(ctx context.Context, opts github_com_moby_moby_client.BuildCachePruneOptions) (github_com_moby_moby_client.BuildCachePruneResult, error) = v.BuildCachePrune
	var _ func(ctx context.Context, id string, _ github_com_moby_moby_client.BuildCancelOptions) (github_com_moby_moby_client.BuildCancelResult, error) = v.BuildCancel
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.CheckpointCreateOptions) (github_com_moby_moby_client.CheckpointCreateResult, error) = v.CheckpointCreate
	var _ func(ctx context.Context, container string, options github_com_moby_moby_client.CheckpointListOptions) (github_com_moby_moby_client.CheckpointListResult, error) = v.CheckpointList
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.CheckpointRemoveOptions) (github_com_moby_moby_client.CheckpointRemoveResult, error) = v.CheckpointRemove
	var _ func() string = v.ClientVersion
	var _ func() error = v.Close
	var _ func(ctx context.Context, options github_com_moby_moby_client.ConfigCreateOptions) (github_com_moby_moby_client.ConfigCreateResult, error) = v.ConfigCreate
	var _ func(ctx context.Context, id string, options github_com_moby_moby_client.ConfigInspectOptions) (github_com_moby_moby_client.ConfigInspectResult, error) = v.ConfigInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.ConfigListOptions) (github_com_moby_moby_client.ConfigListResult, error) = v.ConfigList
	var _ func(ctx context.Context, id string, options github_com_moby_moby_client.ConfigRemoveOptions) (github_com_moby_moby_client.ConfigRemoveResult, error) = v.ConfigRemove
	var _ func(ctx context.Context, id string, options github_com_moby_moby_client.ConfigUpdateOptions) (github_com_moby_moby_client.ConfigUpdateResult, error) = v.ConfigUpdate
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerAttachOptions) (github_com_moby_moby_client.ContainerAttachResult, error) = v.ContainerAttach
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerCommitOptions) (github_com_moby_moby_client.ContainerCommitResult, error) = v.ContainerCommit
	var _ func(ctx context.Context, options github_com_moby_moby_client.ContainerCreateOptions) (github_com_moby_moby_client.ContainerCreateResult, error) = v.ContainerCreate
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerDiffOptions) (github_com_moby_moby_client.ContainerDiffResult, error) = v.ContainerDiff
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerExportOptions) (github_com_moby_moby_client.ContainerExportResult, error) = v.ContainerExport
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerInspectOptions) (github_com_moby_moby_client.ContainerInspectResult, error) = v.ContainerInspect
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerKillOptions) (github_com_moby_moby_client.ContainerKillResult, error) = v.ContainerKill
	var _ func(ctx context.Context, options github_com_moby_moby_client.ContainerListOptions) (github_com_moby_moby_client.ContainerListResult, error) = v.ContainerList
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerLogsOptions) (github_com_moby_moby_client.ContainerLogsResult, error) = v.ContainerLogs
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerPauseOptions) (github_com_moby_moby_client.ContainerPauseResult, error) = v.ContainerPause
	var _ func(ctx context.Context, opts github_com_moby_moby_client.ContainerPruneOptions) (github_com_moby_moby_client.ContainerPruneResult, error) = v.ContainerPrune
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerRemoveOptions) (github_com_moby_moby_client.ContainerRemoveResult, error) = v.ContainerRemove
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerRenameOptions) (github_com_moby_moby_client.ContainerRenameResult, error) = v.ContainerRename
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerResizeOptions) (github_com_moby_moby_client.ContainerResizeResult, error) = v.ContainerResize
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerRestartOptions) (github_com_moby_moby_client.ContainerRestartResult, error) = v.ContainerRestart
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerStartOptions) (github_com_moby_moby_client.ContainerStartResult, error) = v.ContainerStart
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerStatPathOptions) (github_com_moby_moby_client.ContainerStatPathResult, error) = v.ContainerStatPath
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerStatsOptions) (github_com_moby_moby_client.ContainerStatsResult, error) = v.ContainerStats
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerStopOptions) (github_com_moby_moby_client.ContainerStopResult, error) = v.ContainerStop
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerTopOptions) (github_com_moby_moby_client.ContainerTopResult, error) = v.ContainerTop
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerUnpauseOptions) (github_com_moby_moby_client.ContainerUnpauseResult, error) = v.ContainerUnpause
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerUpdateOptions) (github_com_moby_moby_client.ContainerUpdateResult, error) = v.ContainerUpdate
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ContainerWaitOptions) github_com_moby_moby_client.ContainerWaitResult = v.ContainerWait
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.CopyFromContainerOptions) (github_com_moby_moby_client.CopyFromContainerResult, error) = v.CopyFromContainer
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.CopyToContainerOptions) (github_com_moby_moby_client.CopyToContainerResult, error) = v.CopyToContainer
	var _ func() string = v.DaemonHost
	var _ func(ctx context.Context, url string, proto string, meta map[string][]string) (net.Conn, error) = v.DialHijack
	var _ func() func(context.Context) (net.Conn, error) = v.Dialer
	var _ func(ctx context.Context, options github_com_moby_moby_client.DiskUsageOptions) (github_com_moby_moby_client.DiskUsageResult, error) = v.DiskUsage
	var _ func(ctx context.Context, imageRef string, options github_com_moby_moby_client.DistributionInspectOptions) (github_com_moby_moby_client.DistributionInspectResult, error) = v.DistributionInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.EventsListOptions) github_com_moby_moby_client.EventsResult = v.Events
	var _ func(ctx context.Context, execID string, options github_com_moby_moby_client.ExecAttachOptions) (github_com_moby_moby_client.ExecAttachResult, error) = v.ExecAttach
	var _ func(ctx context.Context, containerID string, options github_com_moby_moby_client.ExecCreateOptions) (github_com_moby_moby_client.ExecCreateResult, error) = v.ExecCreate
	var _ func(ctx context.Context, execID string, options github_com_moby_moby_client.ExecInspectOptions) (github_com_moby_moby_client.ExecInspectResult, error) = v.ExecInspect
	var _ func(ctx context.Context, execID string, options github_com_moby_moby_client.ExecResizeOptions) (github_com_moby_moby_client.ExecResizeResult, error) = v.ExecResize
	var _ func(ctx context.Context, execID string, options github_com_moby_moby_client.ExecStartOptions) (github_com_moby_moby_client.ExecStartResult, error) = v.ExecStart
	var _ func(ctx context.Context, imageID string, opts ...github_com_moby_moby_client.ImageAttestationsOption) (github_com_moby_moby_client.ImageAttestationsResult, error) = v.ImageAttestations
	var _ func(ctx context.Context, buildContext io.Reader, options github_com_moby_moby_client.ImageBuildOptions) (github_com_moby_moby_client.ImageBuildResult, error) = v.ImageBuild
	var _ func(ctx context.Context, imageID string, historyOpts ...github_com_moby_moby_client.ImageHistoryOption) (github_com_moby_moby_client.ImageHistoryResult, error) = v.ImageHistory
	var _ func(ctx context.Context, source github_com_moby_moby_client.ImageImportSource, ref string, options github_com_moby_moby_client.ImageImportOptions) (github_com_moby_moby_client.ImageImportResult, error) = v.ImageImport
	var _ func(ctx context.Context, imageID string, inspectOpts ...github_com_moby_moby_client.ImageInspectOption) (github_com_moby_moby_client.ImageInspectResult, error) = v.ImageInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.ImageListOptions) (github_com_moby_moby_client.ImageListResult, error) = v.ImageList
	var _ func(ctx context.Context, input io.Reader, loadOpts ...github_com_moby_moby_client.ImageLoadOption) (github_com_moby_moby_client.ImageLoadResult, error) = v.ImageLoad
	var _ func(ctx context.Context, opts github_com_moby_moby_client.ImagePruneOptions) (github_com_moby_moby_client.ImagePruneResult, error) = v.ImagePrune
	var _ func(ctx context.Context, refStr string, options github_com_moby_moby_client.ImagePullOptions) (github_com_moby_moby_client.ImagePullResponse, error) = v.ImagePull
	var _ func(ctx context.Context, image string, options github_com_moby_moby_client.ImagePushOptions) (github_com_moby_moby_client.ImagePushResponse, error) = v.ImagePush
	var _ func(ctx context.Context, imageID string, options github_com_moby_moby_client.ImageRemoveOptions) (github_com_moby_moby_client.ImageRemoveResult, error) = v.ImageRemove
	var _ func(ctx context.Context, imageIDs []string, saveOpts ...github_com_moby_moby_client.ImageSaveOption) (github_com_moby_moby_client.ImageSaveResult, error) = v.ImageSave
	var _ func(ctx context.Context, term string, options github_com_moby_moby_client.ImageSearchOptions) (github_com_moby_moby_client.ImageSearchResult, error) = v.ImageSearch
	var _ func(ctx context.Context, options github_com_moby_moby_client.ImageTagOptions) (github_com_moby_moby_client.ImageTagResult, error) = v.ImageTag
	var _ func(ctx context.Context, options github_com_moby_moby_client.InfoOptions) (github_com_moby_moby_client.SystemInfoResult, error) = v.Info
	var _ func(ctx context.Context, networkID string, options github_com_moby_moby_client.NetworkConnectOptions) (github_com_moby_moby_client.NetworkConnectResult, error) = v.NetworkConnect
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.NetworkCreateOptions) (github_com_moby_moby_client.NetworkCreateResult, error) = v.NetworkCreate
	var _ func(ctx context.Context, networkID string, options github_com_moby_moby_client.NetworkDisconnectOptions) (github_com_moby_moby_client.NetworkDisconnectResult, error) = v.NetworkDisconnect
	var _ func(ctx context.Context, networkID string, options github_com_moby_moby_client.NetworkInspectOptions) (github_com_moby_moby_client.NetworkInspectResult, error) = v.NetworkInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.NetworkListOptions) (github_com_moby_moby_client.NetworkListResult, error) = v.NetworkList
	var _ func(ctx context.Context, opts github_com_moby_moby_client.NetworkPruneOptions) (github_com_moby_moby_client.NetworkPruneResult, error) = v.NetworkPrune
	var _ func(ctx context.Context, networkID string, options github_com_moby_moby_client.NetworkRemoveOptions) (github_com_moby_moby_client.NetworkRemoveResult, error) = v.NetworkRemove
	var _ func(ctx context.Context, nodeID string, options github_com_moby_moby_client.NodeInspectOptions) (github_com_moby_moby_client.NodeInspectResult, error) = v.NodeInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.NodeListOptions) (github_com_moby_moby_client.NodeListResult, error) = v.NodeList
	var _ func(ctx context.Context, nodeID string, options github_com_moby_moby_client.NodeRemoveOptions) (github_com_moby_moby_client.NodeRemoveResult, error) = v.NodeRemove
	var _ func(ctx context.Context, nodeID string, options github_com_moby_moby_client.NodeUpdateOptions) (github_com_moby_moby_client.NodeUpdateResult, error) = v.NodeUpdate
	var _ func(ctx context.Context, options github_com_moby_moby_client.PingOptions) (github_com_moby_moby_client.PingResult, error) = v.Ping
	var _ func(ctx context.Context, createContext io.Reader, createOptions github_com_moby_moby_client.PluginCreateOptions) (github_com_moby_moby_client.PluginCreateResult, error) = v.PluginCreate
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginDisableOptions) (github_com_moby_moby_client.PluginDisableResult, error) = v.PluginDisable
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginEnableOptions) (github_com_moby_moby_client.PluginEnableResult, error) = v.PluginEnable
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginInspectOptions) (github_com_moby_moby_client.PluginInspectResult, error) = v.PluginInspect
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginInstallOptions) (_ github_com_moby_moby_client.PluginInstallResult, retErr error) = v.PluginInstall
	var _ func(ctx context.Context, options github_com_moby_moby_client.PluginListOptions) (github_com_moby_moby_client.PluginListResult, error) = v.PluginList
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginPushOptions) (github_com_moby_moby_client.PluginPushResult, error) = v.PluginPush
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginRemoveOptions) (github_com_moby_moby_client.PluginRemoveResult, error) = v.PluginRemove
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginSetOptions) (github_com_moby_moby_client.PluginSetResult, error) = v.PluginSet
	var _ func(ctx context.Context, name string, options github_com_moby_moby_client.PluginUpgradeOptions) (github_com_moby_moby_client.PluginUpgradeResult, error) = v.PluginUpgrade
	var _ func(ctx context.Context, options github_com_moby_moby_client.RegistryLoginOptions) (github_com_moby_moby_client.RegistryLoginResult, error) = v.RegistryLogin
	var _ func(ctx context.Context, options github_com_moby_moby_client.SecretCreateOptions) (github_com_moby_moby_client.SecretCreateResult, error) = v.SecretCreate
	var _ func(ctx context.Context, id string, options github_com_moby_moby_client.SecretInspectOptions) (github_com_moby_moby_client.SecretInspectResult, error) = v.SecretInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.SecretListOptions) (github_com_moby_moby_client.SecretListResult, error) = v.SecretList
	var _ func(ctx context.Context, id string, options github_com_moby_moby_client.SecretRemoveOptions) (github_com_moby_moby_client.SecretRemoveResult, error) = v.SecretRemove
	var _ func(ctx context.Context, id string, options github_com_moby_moby_client.SecretUpdateOptions) (github_com_moby_moby_client.SecretUpdateResult, error) = v.SecretUpdate
	var _ func(ctx context.Context, _ github_com_moby_moby_client.ServerVersionOptions) (github_com_moby_moby_client.ServerVersionResult, error) = v.ServerVersion
	var _ func(ctx context.Context, options github_com_moby_moby_client.ServiceCreateOptions) (github_com_moby_moby_client.ServiceCreateResult, error) = v.ServiceCreate
	var _ func(ctx context.Context, serviceID string, options github_com_moby_moby_client.ServiceInspectOptions) (github_com_moby_moby_client.ServiceInspectResult, error) = v.ServiceInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.ServiceListOptions) (github_com_moby_moby_client.ServiceListResult, error) = v.ServiceList
	var _ func(ctx context.Context, serviceID string, options github_com_moby_moby_client.ServiceLogsOptions) (github_com_moby_moby_client.ServiceLogsResult, error) = v.ServiceLogs
	var _ func(ctx context.Context, serviceID string, options github_com_moby_moby_client.ServiceRemoveOptions) (github_com_moby_moby_client.ServiceRemoveResult, error) = v.ServiceRemove
	var _ func(ctx context.Context, serviceID string, options github_com_moby_moby_client.ServiceUpdateOptions) (github_com_moby_moby_client.ServiceUpdateResult, error) = v.ServiceUpdate
	var _ func(ctx context.Context) (github_com_moby_moby_client.SwarmGetUnlockKeyResult, error) = v.SwarmGetUnlockKey
	var _ func(ctx context.Context, options github_com_moby_moby_client.SwarmInitOptions) (github_com_moby_moby_client.SwarmInitResult, error) = v.SwarmInit
	var _ func(ctx context.Context, options github_com_moby_moby_client.SwarmInspectOptions) (github_com_moby_moby_client.SwarmInspectResult, error) = v.SwarmInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.SwarmJoinOptions) (github_com_moby_moby_client.SwarmJoinResult, error) = v.SwarmJoin
	var _ func(ctx context.Context, options github_com_moby_moby_client.SwarmLeaveOptions) (github_com_moby_moby_client.SwarmLeaveResult, error) = v.SwarmLeave
	var _ func(ctx context.Context, options github_com_moby_moby_client.SwarmUnlockOptions) (github_com_moby_moby_client.SwarmUnlockResult, error) = v.SwarmUnlock
	var _ func(ctx context.Context, options github_com_moby_moby_client.SwarmUpdateOptions) (github_com_moby_moby_client.SwarmUpdateResult, error) = v.SwarmUpdate
	var _ func(ctx context.Context, taskID string, options github_com_moby_moby_client.TaskInspectOptions) (github_com_moby_moby_client.TaskInspectResult, error) = v.TaskInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.TaskListOptions) (github_com_moby_moby_client.TaskListResult, error) = v.TaskList
	var _ func(ctx context.Context, taskID string, options github_com_moby_moby_client.TaskLogsOptions) (github_com_moby_moby_client.TaskLogsResult, error) = v.TaskLogs
	var _ func(ctx context.Context, options github_com_moby_moby_client.VolumeCreateOptions) (github_com_moby_moby_client.VolumeCreateResult, error) = v.VolumeCreate
	var _ func(ctx context.Context, volumeID string, options github_com_moby_moby_client.VolumeInspectOptions) (github_com_moby_moby_client.VolumeInspectResult, error) = v.VolumeInspect
	var _ func(ctx context.Context, options github_com_moby_moby_client.VolumeListOptions) (github_com_moby_moby_client.VolumeListResult, error) = v.VolumeList
	var _ func(ctx context.Context, options github_com_moby_moby_client.VolumePruneOptions) (github_com_moby_moby_client.VolumePruneResult, error) = v.VolumePrune
	var _ func(ctx context.Context, volumeID string, options github_com_moby_moby_client.VolumeRemoveOptions) (github_com_moby_moby_client.VolumeRemoveResult, error) = v.VolumeRemove
	var _ func(ctx context.Context, volumeID string, options github_com_moby_moby_client.VolumeUpdateOptions) (github_com_moby_moby_client.VolumeUpdateResult, error) = v.VolumeUpdate
}

var _ targets_containers_engine.Kind = targets_containers_engine.Hung

func _(v targets_containers_engine.Kind) {
}

var _ func(ctx context.Context) (*targets_containers_engine.Engine, error) = targets_containers_engine.Open
var _ targets_containers_engine.Kind = targets_containers_engine.Other
var _ targets_containers_engine.Kind = targets_containers_engine.TooOld

func _(v targets_containers_engine.Try) {
	_ = targets_containers_engine.Try{
		Where: *new(string),
		What:  *new(string),
		Kind:  *new(targets_containers_engine.Kind),
	}
}
func _(v targets_containers_engine.Unreachable) {
	_ = targets_containers_engine.Unreachable{
		Tried: *new([]targets_containers_engine.Try),
	}
	var _ func() string = v.Error
	var _ func() targets_containers_engine.Kind = v.Kind
	var _ = v.Parts
}

var _ func(ctx context.Context, e *targets_containers_engine.Engine, name string, dockerfile string, progress func(string)) error = targets_containers_images.Build
var _ func(ctx context.Context, e *targets_containers_engine.Engine, image string) (found targets_containers_images.Resolved, ok bool, err error) = targets_containers_images.Find
var _ func(image string) string = targets_containers_images.FullName
var _ func(arch string) ([]byte, error) = targets_containers_images.NodeProgram

func _(v targets_containers_images.NotFoundError) {
	_ = targets_containers_images.NotFoundError{
		Image: *new(string),
	}
	var _ func() string = v.Error
}

var _ func(ctx context.Context, e *targets_containers_engine.Engine, image string, override string, progress func(string)) (targets_containers_images.Resolved, error) = targets_containers_images.Resolve

func _(v targets_containers_images.Resolved) {
	_ = targets_containers_images.Resolved{
		Ref:     *new(string),
		Name:    *new(string),
		Digest:  *new(string),
		StandIn: *new(bool),
	}
}

var _ func(ctx context.Context, e *targets_containers_engine.Engine, progress func(string)) (ref string, err error) = targets_containers_images.Sandbox
var _ func(ctx context.Context, e *targets_containers_engine.Engine, progress func(string)) (ref string, err error) = targets_containers_images.Self

func _(v targets_nodes.Access) {
	_ = targets_nodes.Access{
		Port:     *new(int),
		User:     *new(string),
		Password: *new(string),
		Database: *new(string),
		Prefix:   *new(string),
	}
}
func _(v targets_nodes.AdminCommand) {
	_ = targets_nodes.AdminCommand{
		Name:       *new(string),
		Doc:        *new(string),
		Discards:   *new(bool),
		NeedsPeers: *new(bool),
		Run:        *new(func(ctx context.Context, n *targets_nodes.Node) (did string, err error)),
	}
}
func _(v targets_nodes.Cluster) {
	_ = targets_nodes.Cluster{}
	var _ func(ctx context.Context, links []harness.Link) error = v.Admit
	var _ func(ctx context.Context) error = v.AwaitReady
	var _ func() bool = v.AwaitsReplicas
	var _ func(s harness.Shaping) error = v.CanShape
	var _ func(ctx context.Context) (map[string]harness.Traffic, error) = v.ClientTraffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Cut
	var _ func(ctx context.Context, nodes []string) error = v.CutClients
	var _ func(ctx context.Context, nodes []string) error = v.CutResponses
	var _ func(ctx context.Context, _ string, address string) (net.Conn, error) = v.DialContext
	var _ func(ctx context.Context) (descriptions []string) = v.FailedServices
	var _ func() string = v.ID
	var _ func(ctx context.Context, node string) (string, error) = v.LogSummary
	var _ func(ctx context.Context, node string) (io.ReadCloser, error) = v.Logs
	var _ func() []*targets_nodes.Node = v.Members
	var _ func(ctx context.Context, links []harness.Link) error = v.Mend
	var _ func(ctx context.Context, nodes []string) error = v.MendClients
	var _ func(ctx context.Context, nodes []string) error = v.MendResponses
	var _ func(host string) string = v.NameOf
	var _ func(name string) *targets_nodes.Node = v.Node
	var _ func() []harness.Node = v.Nodes
	var _ func() []int = v.Ports
	var _ func(ctx context.Context) (map[harness.Link]bool, error) = v.Probe
	var _ = v.Project
	var _ func(ctx context.Context) error = v.Recovered
	var _ func(ctx context.Context, links []harness.Link) error = v.Refuse
	var _ func(text string) = v.ReportOmitted
	var _ func(text string, differedFor time.Duration) = v.ReportRepair
	var _ func(name string) (all []*targets_nodes.Node) = v.Service
	var _ func(ctx context.Context, links []harness.Link, s harness.Shaping) error = v.Shape
	var _ func(ctx context.Context) error = v.Stop
	var _ func(ctx context.Context, readAgain func(context.Context)) = v.SurveyAfterFaults
	var _ func(ctx context.Context) = v.SurveyBeforeFaults
	var _ func(ctx context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Unshape
	var _ func() map[string]string = v.Versions
	var _ func() harness.Workload = v.Workload
}
func _(v targets_nodes.CommandError) {
	_ = targets_nodes.CommandError{
		Code: *new(int),
	}
	var _ func() string = v.Error
}

var _ func(ctx context.Context, dial targets_nodes.Dialer, path string) (time.Time, error) = targets_nodes.DateOf
var _ int = targets_nodes.DefaultNodes

func _(v targets_nodes.Dialer) {
}

var _ error = targets_nodes.ErrUnreachable

func _(v targets_nodes.Examination) {
	_ = targets_nodes.Examination{
		Start:     *new(time.Duration),
		Network:   *new(map[string]string),
		Processes: *new(map[string]string),
	}
}

var _ func(ctx context.Context, h targets_nodes.Host, env harness.Env) (found targets_nodes.Examination, err error) = targets_nodes.Examine

func _(v targets_nodes.Exit) {
	_ = targets_nodes.Exit{
		Node:    *new(string),
		Process: *new(string),
		ID:      *new(string),
		Code:    *new(int),
	}
}

var _ func(ctx context.Context, dial targets_nodes.Dialer, path string) (net_http.Header, []byte, error) = targets_nodes.Get

func _(v targets_nodes.Host) {
	var _ targets_nodes.Host = *new(interface {
		CanForget() error
		CanPause() error
		CanSqueeze(s harness.Squeeze) error
		Close(ctx context.Context) error
		CopyLog(ctx context.Context, to io.Writer, id string, since time.Time, tail int) error
		Dial(ctx context.Context, address string) (net.Conn, error)
		End(ctx context.Context, id string, signal string) error
		Erase(ctx context.Context, node string) error
		Explain(ctx context.Context, err error) error
		Limit(ctx context.Context, id string, s harness.Squeeze) error
		MakeNode(ctx context.Context, node string) (targets_nodes.Place, error)
		MakeProcess(ctx context.Context, node string, p targets_nodes.Process) (id string, err error)
		Open(ctx context.Context, j targets_nodes.Job) (versions map[string]string, err error)
		Pause(ctx context.Context, id string) error
		Pressure(ctx context.Context, id string) (harness.Pressure, error)
		RemoveProcess(ctx context.Context, id string) error
		Resume(ctx context.Context, id string) error
		SignalChildren(ctx context.Context, id string, name string, signal string) (targets_nodes.State, error)
		Start(ctx context.Context, id string) error
		State(ctx context.Context, id string) (targets_nodes.State, error)
		Watch(ctx context.Context, ended func(targets_nodes.Exit)) error
	})
	var _ func() error = v.CanForget
	var _ func() error = v.CanPause
	var _ func(s harness.Squeeze) error = v.CanSqueeze
	var _ func(ctx context.Context) error = v.Close
	var _ func(ctx context.Context, to io.Writer, id string, since time.Time, tail int) error = v.CopyLog
	var _ func(ctx context.Context, address string) (net.Conn, error) = v.Dial
	var _ func(ctx context.Context, id string, signal string) error = v.End
	var _ func(ctx context.Context, node string) error = v.Erase
	var _ func(ctx context.Context, err error) error = v.Explain
	var _ func(ctx context.Context, id string, s harness.Squeeze) error = v.Limit
	var _ func(ctx context.Context, node string) (targets_nodes.Place, error) = v.MakeNode
	var _ func(ctx context.Context, node string, p targets_nodes.Process) (id string, err error) = v.MakeProcess
	var _ func(ctx context.Context, j targets_nodes.Job) (versions map[string]string, err error) = v.Open
	var _ func(ctx context.Context, id string) error = v.Pause
	var _ func(ctx context.Context, id string) (harness.Pressure, error) = v.Pressure
	var _ func(ctx context.Context, id string) error = v.RemoveProcess
	var _ func(ctx context.Context, id string) error = v.Resume
	var _ func(ctx context.Context, id string, name string, signal string) (targets_nodes.State, error) = v.SignalChildren
	var _ func(ctx context.Context, id string) error = v.Start
	var _ func(ctx context.Context, id string) (targets_nodes.State, error) = v.State
	var _ func(ctx context.Context, ended func(targets_nodes.Exit)) error = v.Watch
}
func _(v targets_nodes.Job) {
	_ = targets_nodes.Job{
		ID:    *new(string),
		Names: *new([]string),
		Roles: *new([]targets_nodes.Role),
		Spec:  *new(targets_nodes.Spec),
		Env:   *new(harness.Env),
	}
	var _ func(node string) []int = v.PortsOf
	var _ func(node string) targets_nodes.Role = v.RoleOf
	var _ func() []string = v.Shown
}
func _(v targets_nodes.LeaderError) {
	_ = targets_nodes.LeaderError{
		Err: *new(error),
	}
	var _ func() string = v.Error
	var _ func() error = v.Unwrap
}
func _(v targets_nodes.Member) {
	_ = targets_nodes.Member{
		Name:        *new(string),
		Names:       *new([]string),
		Offset:      *new(int),
		Cluster:     *new(string),
		Joining:     *new(bool),
		Joined:      *new(int),
		Upgraded:    *new(bool),
		IsSimulated: *new(bool),
		Tuning:      *new(harness.Tuning),
		Version:     *new(string),
		Options:     *new(harness.Options),
	}
	var _ func(format string) []string = v.Each
}

var _ func(nodes int) []string = targets_nodes.Names

func _(v targets_nodes.Node) {
	_ = targets_nodes.Node{}
	var _ func(port int) string = v.Address
	var _ func() []string = v.AdminCommands
	var _ func(ctx context.Context, command string) (did string, err error) = v.Administer
	var _ func(format string) []string = v.AndOthers
	var _ func() error = v.CanDamage
	var _ func() error = v.CanFailDisk
	var _ func() error = v.CanForget
	var _ func() error = v.CanHangDisk
	var _ func() error = v.CanPause
	var _ func() error = v.CanShiftClock
	var _ func(s harness.Squeeze) error = v.CanSqueeze
	var _ func() error = v.CanWipe
	var _ func(ctx context.Context) (ahead time.Duration, within time.Duration, err error) = v.ClockError
	var _ func() *targets_nodes.Cluster = v.Cluster
	var _ func(ctx context.Context, d harness.Damage) (did string, err error) = v.DamageDisk
	var _ func() bool = v.Damaged
	var _ func(ctx context.Context) (harness.Client, error) = v.Dial
	var _ func(ctx context.Context, _ string, address string) (net.Conn, error) = v.DialContext
	var _ func(ctx context.Context) (net.Conn, error) = v.DialLeader
	var _ func(ctx context.Context, peer string) (net.Conn, error) = v.DialPeer
	var _ func(ctx context.Context, port int) (net.Conn, error) = v.DialPort
	var _ func(command string) bool = v.Discards
	var _ func(ctx context.Context) (int64, error) = v.DiskErrors
	var _ func(ctx context.Context) (int64, error) = v.DiskSpace
	var _ func(ctx context.Context, command ...string) (output string, code int, err error) = v.Exec
	var _ func(port int) bool = v.ExpectsTLS
	var _ func(ctx context.Context, err error) error = v.Explain
	var _ func(ctx context.Context, op harness.DiskOperation) error = v.FailDisk
	var _ func(ctx context.Context) error = v.FillDisk
	var _ func(ctx context.Context) (bytes int64, err error) = v.Forget
	var _ func(ctx context.Context) error = v.FreeDisk
	var _ func(ctx context.Context) error = v.HangDisk
	var _ func(ctx context.Context) (int64, error) = v.HeldWrites
	var _ func() net_netip.Addr = v.IP
	var _ func() bool = v.IsFounder
	var _ func() int = v.Joined
	var _ func(name string, open func() (io.Closer, error)) (io.Closer, error) = v.Keep
	var _ func(ctx context.Context) error = v.Kill
	var _ func(ctx context.Context) ([]net_netip.AddrPort, error) = v.Listeners
	var _ func() targets_nodes.Member = v.Member
	var _ func() string = v.Name
	var _ func() (version string, upgraded bool) = v.NextVersion
	var _ func(text string) = v.Note
	var _ = v.Observe
	var _ func(ctx context.Context) error = v.Pause
	var _ func(port int) targets_nodes.Dialer = v.Port
	var _ func(ctx context.Context) error = v.PowerOff
	var _ func(ctx context.Context) (harness.Pressure, error) = v.Pressure
	var _ func(name string) (harness.Node, error) = v.Process
	var _ func(ctx context.Context) (harness.ProcessState, error) = v.ProcessState
	var _ func(ctx context.Context) (int64, error) = v.RefusedWrites
	var _ func(ctx context.Context) error = v.Release
	var _ func(ctx context.Context, op harness.DiskOperation) error = v.RepairDisk
	var _ func(ctx context.Context) error = v.Restart
	var _ func(ctx context.Context) error = v.Resume
	var _ func(ctx context.Context) error = v.ReviveDisk
	var _ func() harness.Role = v.Role
	var _ func(ctx context.Context, p targets_nodes.Process) error = v.Run
	var _ func(dial targets_nodes.Dialer, protocols ...string) targets_nodes.Dialer = v.Secure
	var _ func(port int, protocols ...string) targets_nodes.Dialer = v.SecurePort
	var _ func() targets_nodes.Process = v.Server
	var _ func(ctx context.Context) (version string, err error) = v.Serving
	var _ func(ctx context.Context, script string, env map[string]string) (string, error) = v.Shell
	var _ func(ctx context.Context, by harness.ClockShift) error = v.ShiftClock
	var _ func(ctx context.Context, s harness.Squeeze) error = v.Squeeze
	var _ func() *crypto_tls.Config = v.TLS
	var _ func(ctx context.Context) error = v.Terminate
	var _ func(ctx context.Context, port int) (net.Conn, error) = v.Tunnel
	var _ func(ctx context.Context, request func(context.Context, *targets_nodes.Node) error) error = v.Until
	var _ func(ctx context.Context) error = v.Upgrade
	var _ func(ctx context.Context) error = v.Wipe
}
func _(v targets_nodes.Place) {
	_ = targets_nodes.Place{
		Sandbox:   *new(string),
		Address:   *new(net_netip.Addr),
		Addresses: *new(map[int]string),
		Agent:     *new(*targets_containers_agent.Client),
		Disk:      *new(string),
	}
}
func _(v targets_nodes.Process) {
	_ = targets_nodes.Process{
		Name:       *new(string),
		Image:      *new(string),
		Command:    *new([]string),
		Args:       *new([]string),
		Env:        *new(map[string]string),
		Files:      *new(map[string]string),
		User:       *new(string),
		Executable: *new(string),
		Root:       *new(string),
		Wrapper:    *new([]string),
		FileMode:   *new(io_fs.FileMode),
		Runs:       *new([]string),
		Initialize: *new([]string),
		Children:   *new([]string),
		StopSignal: *new(string),
		Upgraded:   *new(bool),
	}
}

var _ string = targets_nodes.Program

func _(v targets_nodes.Protocol) {
	_ = targets_nodes.Protocol{
		Name:   *new(string),
		Port:   *new(int),
		Client: *new(harness.Client),
		Spec:   *new(func(targets_nodes.Access) targets_nodes.Spec),
	}
}
func _(v targets_nodes.Role) {
	_ = targets_nodes.Role{
		Name:          *new(string),
		Nodes:         *new([]string),
		Spec:          *new(targets_nodes.Spec),
		ServesClients: *new(bool),
		Image:         *new(string),
	}
}
func _(v targets_nodes.RoleError) {
	_ = targets_nodes.RoleError{
		Role: *new(string),
		Err:  *new(error),
	}
	var _ func() string = v.Error
	var _ func() error = v.Unwrap
}

var _ func(role string, count int) []string = targets_nodes.RoleNodes
var _ string = targets_nodes.Sandbox
var _ func(name string, service string, args ...string) targets_nodes.Process = targets_nodes.SandboxProcess
var _ string = targets_nodes.Self
var _ func(name string, service string, args ...string) targets_nodes.Process = targets_nodes.SelfProcess

func _(v targets_nodes.Spec) {
	_ = targets_nodes.Spec{
		Image:            *new(string),
		Build:            *new(string),
		Dockerfile:       *new(string),
		Processes:        *new(func(m targets_nodes.Member) []targets_nodes.Process),
		Ports:            *new([]int),
		Data:             *new(string),
		CannotWipe:       *new(string),
		Nodes:            *new(int),
		MinNodes:         *new(int),
		Memory:           *new(int64),
		Volumes:          *new([]string),
		DataPlaceholder:  *new(string),
		Routed:           *new(int),
		PortTimeout:      *new(time.Duration),
		TLS:              *new(*crypto_tls.Config),
		LeaderOptional:   *new(bool),
		Shown:            *new([]string),
		CheckOption:      *new(func(name string, value string) error),
		Options:          *new(harness.Options),
		SelectedVersion:  *new(string),
		Redact:           *new(func(string) string),
		Form:             *new(func(ctx context.Context, c *targets_nodes.Cluster) error),
		Admit:            *new(func(ctx context.Context, n *targets_nodes.Node) error),
		GaveUpJoining:    *new(func(log string) bool),
		Ready:            *new(func(ctx context.Context, n *targets_nodes.Node) error),
		ExplainUnready:   *new(func(ctx context.Context, n *targets_nodes.Node) error),
		Leader:           *new(func(ctx context.Context, n *targets_nodes.Node) (string, error)),
		Leaders:          *new(func(ctx context.Context, n *targets_nodes.Node) ([]string, error)),
		Current:          *new(func(ctx context.Context, c *targets_nodes.Cluster) error),
		CurrentTimeout:   *new(time.Duration),
		CurrentUnderLoad: *new(bool),
		InSync:           *new(func(ctx context.Context, n *targets_nodes.Node) ([]string, error)),
		Rejoined:         *new(func(ctx context.Context, c *targets_nodes.Cluster) error),
		Dial:             *new(func(ctx context.Context, n *targets_nodes.Node) (harness.Client, error)),
		Version:          *new(func(ctx context.Context, n *targets_nodes.Node) (name string, version string, err error)),
		Clock:            *new(func(ctx context.Context, n *targets_nodes.Node) (time.Time, error)),
		Remove:           *new(func(ctx context.Context, c *targets_nodes.Cluster, node string) error),
		Add:              *new(func(ctx context.Context, c *targets_nodes.Cluster, node string) error),
		Listed:           *new(func(ctx context.Context, c *targets_nodes.Cluster) ([]string, error)),
		Harmless:         *new([]string),
		Admin:            *new([]targets_nodes.AdminCommand),
		UpgradeTo:        *new(string),
		UpgradeImage:     *new(string),
	}
	var _ func() []string = v.AdminCommands
	var _ func(runtime string) harness.Prototype = v.Prototype
	var _ func(path string) targets_nodes.Spec = v.WithImage
	var _ func(path string) targets_nodes.Spec = v.WithServer
	var _ func(supervision harness.Supervision) targets_nodes.Spec = v.WithSupervision
	var _ func(version string, next targets_nodes.Spec) targets_nodes.Spec = v.WithUpgrade
}

var _ func(ctx context.Context, h targets_nodes.Host, env harness.Env, spec targets_nodes.Spec) (harness.Cluster, error) = targets_nodes.Start
var _ func(ctx context.Context, h targets_nodes.Host, env harness.Env, roles []targets_nodes.Role) (harness.Cluster, error) = targets_nodes.StartRoles

func _(v targets_nodes.State) {
	_ = targets_nodes.State{
		Running:      *new(bool),
		Paused:       *new(bool),
		PID:          *new(int),
		Started:      *new(time.Time),
		HealthOutput: *new(string),
		ExitCode:     *new(int),
		OutOfMemory:  *new(bool),
		Error:        *new(string),
	}
}

var _ func(answer string, err error) (time.Time, error) = targets_nodes.UnixMilli

func _(v targets_local.Cluster) {
	_ = targets_local.Cluster{}
	var _ func(s harness.Shaping) error = v.CanShape
	var _ func(_ context.Context, links []harness.Link) error = v.Cut
	var _ func() string = v.ID
	var _ func(_ context.Context, node string) (io.ReadCloser, error) = v.Logs
	var _ func() []*targets_local.Node = v.Members
	var _ func(_ context.Context, links []harness.Link) error = v.Mend
	var _ func() []harness.Node = v.Nodes
	var _ func(_ context.Context, links []harness.Link, s harness.Shaping) error = v.Shape
	var _ func(ctx context.Context) error = v.Stop
	var _ func(context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
	var _ func(_ context.Context, links []harness.Link) error = v.Unshape
}

var _ func() bool = targets_local.IsChild
var _ func(services map[string]targets_local.Service) = targets_local.Main

func _(v targets_local.Membership) {
	_ = targets_local.Membership{
		Cluster: *new(string),
		Node:    *new(string),
		Data:    *new(string),
		Listen:  *new(string),
		Peers:   *new(map[string]string),
	}
	var _ func() []string = v.Args
	var _ func(flags *flag.FlagSet) = v.Flags
	var _ func() error = v.Validate
}
func _(v targets_local.Node) {
	_ = targets_local.Node{}
	var _ func() (string, error) = v.Address
	var _ func(ctx context.Context) (harness.Client, error) = v.Dial
	var _ func(ctx context.Context) error = v.Kill
	var _ func() string = v.Name
	var _ func(ctx context.Context) error = v.Pause
	var _ func(context.Context) (harness.ProcessState, error) = v.ProcessState
	var _ func(context.Context) error = v.Restart
	var _ func(context.Context) error = v.Resume
}
func _(v targets_local.Reaper) {
	_ = targets_local.Reaper{}
	var _ func() error = v.Dismiss
	var _ func(service string, args ...string) = v.Finally
}

var _ func(term uint64) = targets_local.ReportLeader

func _(v targets_local.Service) {
}
func _(v targets_local.Spec) {
	_ = targets_local.Spec{
		Service: *new(string),
		Args:    *new([]string),
		Dial:    *new(func(ctx context.Context, node *targets_local.Node) (harness.Client, error)),
	}
}

var _ func(ctx context.Context, env harness.Env, spec targets_local.Spec) (*targets_local.Cluster, error) = targets_local.Start
var _ func() (*targets_local.Reaper, error) = targets_local.StartReaper
var _ func() error = targets_native.Allowed
var _ func(spec targets_nodes.Spec) error = targets_native.Installed
var _ func() targets_nodes.Host = targets_native.New
var _ func(ctx context.Context, id string) (targets_containers.Removed, error) = targets_containers.Clean
var _ string = targets_containers.CleanService

func _(v targets_containers.Cluster) {
	_ = targets_containers.Cluster{}
	var _ func(ctx context.Context, links []harness.Link) error = v.Admit
	var _ func(ctx context.Context) error = v.AwaitReady
	var _ func() bool = v.AwaitsReplicas
	var _ func(s harness.Shaping) error = v.CanShape
	var _ func(ctx context.Context) (map[string]harness.Traffic, error) = v.ClientTraffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Cut
	var _ func(ctx context.Context, nodes []string) error = v.CutClients
	var _ func(ctx context.Context, nodes []string) error = v.CutResponses
	var _ func(ctx context.Context, _ string, address string) (net.Conn, error) = v.DialContext
	var _ func(ctx context.Context) (descriptions []string) = v.FailedServices
	var _ func() string = v.ID
	var _ func(ctx context.Context, node string) (string, error) = v.LogSummary
	var _ func(ctx context.Context, node string) (io.ReadCloser, error) = v.Logs
	var _ func() []*targets_nodes.Node = v.Members
	var _ func(ctx context.Context, links []harness.Link) error = v.Mend
	var _ func(ctx context.Context, nodes []string) error = v.MendClients
	var _ func(ctx context.Context, nodes []string) error = v.MendResponses
	var _ func(host string) string = v.NameOf
	var _ func(name string) *targets_nodes.Node = v.Node
	var _ func() []harness.Node = v.Nodes
	var _ func() []int = v.Ports
	var _ func(ctx context.Context) (map[harness.Link]bool, error) = v.Probe
	var _ = v.Project
	var _ func(ctx context.Context) error = v.Recovered
	var _ func(ctx context.Context, links []harness.Link) error = v.Refuse
	var _ func(text string) = v.ReportOmitted
	var _ func(text string, differedFor time.Duration) = v.ReportRepair
	var _ func(name string) (all []*targets_nodes.Node) = v.Service
	var _ func(ctx context.Context, links []harness.Link, s harness.Shaping) error = v.Shape
	var _ func(ctx context.Context) error = v.Stop
	var _ func(ctx context.Context, readAgain func(context.Context)) = v.SurveyAfterFaults
	var _ func(ctx context.Context) = v.SurveyBeforeFaults
	var _ func(ctx context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Unshape
	var _ func() map[string]string = v.Versions
	var _ func() harness.Workload = v.Workload
}

var _ int = targets_containers.DefaultNodes
var _ string = targets_containers.EraserService

func _(v targets_containers.Examination) {
	_ = targets_containers.Examination{
		Engine:         *new(*targets_containers_engine.Engine),
		Sandbox:        *new(time.Duration),
		Network:        *new(map[string]string),
		Processes:      *new(map[string]string),
		BackoffLimited: *new(bool),
	}
}

var _ func(ctx context.Context, env harness.Env) (found targets_containers.Examination, err error) = targets_containers.Examine
var _ string = targets_containers.IdleService

func _(v targets_containers.Leftover) {
	_ = targets_containers.Leftover{
		ID:        *new(string),
		Run:       *new(string),
		Host:      *new(string),
		PID:       *new(int),
		Created:   *new(time.Time),
		Alive:     *new(bool),
		Elsewhere: *new(bool),
	}
}

var _ func(ctx context.Context) ([]targets_containers.Leftover, error) = targets_containers.Leftovers

func _(v targets_containers.Member) {
	_ = targets_containers.Member{
		Name:        *new(string),
		Names:       *new([]string),
		Offset:      *new(int),
		Cluster:     *new(string),
		Joining:     *new(bool),
		Joined:      *new(int),
		Upgraded:    *new(bool),
		IsSimulated: *new(bool),
		Tuning:      *new(harness.Tuning),
		Version:     *new(string),
		Options:     *new(harness.Options),
	}
	var _ func(format string) []string = v.Each
}

var _ func() targets_nodes.Host = targets_containers.NewHost

func _(v targets_containers.Node) {
	_ = targets_containers.Node{}
	var _ func(port int) string = v.Address
	var _ func() []string = v.AdminCommands
	var _ func(ctx context.Context, command string) (did string, err error) = v.Administer
	var _ func(format string) []string = v.AndOthers
	var _ func() error = v.CanDamage
	var _ func() error = v.CanFailDisk
	var _ func() error = v.CanForget
	var _ func() error = v.CanHangDisk
	var _ func() error = v.CanPause
	var _ func() error = v.CanShiftClock
	var _ func(s harness.Squeeze) error = v.CanSqueeze
	var _ func() error = v.CanWipe
	var _ func(ctx context.Context) (ahead time.Duration, within time.Duration, err error) = v.ClockError
	var _ func() *targets_nodes.Cluster = v.Cluster
	var _ func(ctx context.Context, d harness.Damage) (did string, err error) = v.DamageDisk
	var _ func() bool = v.Damaged
	var _ func(ctx context.Context) (harness.Client, error) = v.Dial
	var _ func(ctx context.Context, _ string, address string) (net.Conn, error) = v.DialContext
	var _ func(ctx context.Context) (net.Conn, error) = v.DialLeader
	var _ func(ctx context.Context, peer string) (net.Conn, error) = v.DialPeer
	var _ func(ctx context.Context, port int) (net.Conn, error) = v.DialPort
	var _ func(command string) bool = v.Discards
	var _ func(ctx context.Context) (int64, error) = v.DiskErrors
	var _ func(ctx context.Context) (int64, error) = v.DiskSpace
	var _ func(ctx context.Context, command ...string) (output string, code int, err error) = v.Exec
	var _ func(port int) bool = v.ExpectsTLS
	var _ func(ctx context.Context, err error) error = v.Explain
	var _ func(ctx context.Context, op harness.DiskOperation) error = v.FailDisk
	var _ func(ctx context.Context) error = v.FillDisk
	var _ func(ctx context.Context) (bytes int64, err error) = v.Forget
	var _ func(ctx context.Context) error = v.FreeDisk
	var _ func(ctx context.Context) error = v.HangDisk
	var _ func(ctx context.Context) (int64, error) = v.HeldWrites
	var _ func() net_netip.Addr = v.IP
	var _ func() bool = v.IsFounder
	var _ func() int = v.Joined
	var _ func(name string, open func() (io.Closer, error)) (io.Closer, error) = v.Keep
	var _ func(ctx context.Context) error = v.Kill
	var _ func(ctx context.Context) ([]net_netip.AddrPort, error) = v.Listeners
	var _ func() targets_nodes.Member = v.Member
	var _ func() string = v.Name
	var _ func() (version string, upgraded bool) = v.NextVersion
	var _ func(text string) = v.Note
	var _ = v.Observe
	var _ func(ctx context.Context) error = v.Pause
	var _ func(port int) targets_nodes.Dialer = v.Port
	var _ func(ctx context.Context) error = v.PowerOff
	var _ func(ctx context.Context) (harness.Pressure, error) = v.Pressure
	var _ func(name string) (harness.Node, error) = v.Process
	var _ func(ctx context.Context) (harness.ProcessState, error) = v.ProcessState
	var _ func(ctx context.Context) (int64, error) = v.RefusedWrites
	var _ func(ctx context.Context) error = v.Release
	var _ func(ctx context.Context, op harness.DiskOperation) error = v.RepairDisk
	var _ func(ctx context.Context) error = v.Restart
	var _ func(ctx context.Context) error = v.Resume
	var _ func(ctx context.Context) error = v.ReviveDisk
	var _ func() harness.Role = v.Role
	var _ func(ctx context.Context, p targets_nodes.Process) error = v.Run
	var _ func(dial targets_nodes.Dialer, protocols ...string) targets_nodes.Dialer = v.Secure
	var _ func(port int, protocols ...string) targets_nodes.Dialer = v.SecurePort
	var _ func() targets_nodes.Process = v.Server
	var _ func(ctx context.Context) (version string, err error) = v.Serving
	var _ func(ctx context.Context, script string, env map[string]string) (string, error) = v.Shell
	var _ func(ctx context.Context, by harness.ClockShift) error = v.ShiftClock
	var _ func(ctx context.Context, s harness.Squeeze) error = v.Squeeze
	var _ func() *crypto_tls.Config = v.TLS
	var _ func(ctx context.Context) error = v.Terminate
	var _ func(ctx context.Context, port int) (net.Conn, error) = v.Tunnel
	var _ func(ctx context.Context, request func(context.Context, *targets_nodes.Node) error) error = v.Until
	var _ func(ctx context.Context) error = v.Upgrade
	var _ func(ctx context.Context) error = v.Wipe
}
func _(v targets_containers.Process) {
	_ = targets_containers.Process{
		Name:       *new(string),
		Image:      *new(string),
		Command:    *new([]string),
		Args:       *new([]string),
		Env:        *new(map[string]string),
		Files:      *new(map[string]string),
		User:       *new(string),
		Executable: *new(string),
		Root:       *new(string),
		Wrapper:    *new([]string),
		FileMode:   *new(io_fs.FileMode),
		Runs:       *new([]string),
		Initialize: *new([]string),
		Children:   *new([]string),
		StopSignal: *new(string),
		Upgraded:   *new(bool),
	}
}

var _ string = targets_containers.Program
var _ = targets_containers.PruneImages

func _(v targets_containers.Removed) {
	_ = targets_containers.Removed{
		Containers: *new(int),
		Networks:   *new(int),
		Volumes:    *new(int),
	}
	var _ func() bool = v.None
	var _ func() string = v.String
}

var _ string = targets_containers.Sandbox
var _ func(name string, service string, args ...string) targets_nodes.Process = targets_containers.SandboxProcess
var _ string = targets_containers.Self
var _ func(name string, service string, args ...string) targets_nodes.Process = targets_containers.SelfProcess
var _ func(ctx context.Context, args []string, _ func(string)) error = targets_containers.ServeClean
var _ func(ctx context.Context, args []string, ready func(string)) error = targets_containers.ServeEraser
var _ func() map[string]targets_local.Service = targets_containers.Services

func _(v targets_containers.Spec) {
	_ = targets_containers.Spec{
		Image:            *new(string),
		Build:            *new(string),
		Dockerfile:       *new(string),
		Processes:        *new(func(m targets_nodes.Member) []targets_nodes.Process),
		Ports:            *new([]int),
		Data:             *new(string),
		CannotWipe:       *new(string),
		Nodes:            *new(int),
		MinNodes:         *new(int),
		Memory:           *new(int64),
		Volumes:          *new([]string),
		DataPlaceholder:  *new(string),
		Routed:           *new(int),
		PortTimeout:      *new(time.Duration),
		TLS:              *new(*crypto_tls.Config),
		LeaderOptional:   *new(bool),
		Shown:            *new([]string),
		CheckOption:      *new(func(name string, value string) error),
		Options:          *new(harness.Options),
		SelectedVersion:  *new(string),
		Redact:           *new(func(string) string),
		Form:             *new(func(ctx context.Context, c *targets_nodes.Cluster) error),
		Admit:            *new(func(ctx context.Context, n *targets_nodes.Node) error),
		GaveUpJoining:    *new(func(log string) bool),
		Ready:            *new(func(ctx context.Context, n *targets_nodes.Node) error),
		ExplainUnready:   *new(func(ctx context.Context, n *targets_nodes.Node) error),
		Leader:           *new(func(ctx context.Context, n *targets_nodes.Node) (string, error)),
		Leaders:          *new(func(ctx context.Context, n *targets_nodes.Node) ([]string, error)),
		Current:          *new(func(ctx context.Context, c *targets_nodes.Cluster) error),
		CurrentTimeout:   *new(time.Duration),
		CurrentUnderLoad: *new(bool),
		InSync:           *new(func(ctx context.Context, n *targets_nodes.Node) ([]string, error)),
		Rejoined:         *new(func(ctx context.Context, c *targets_nodes.Cluster) error),
		Dial:             *new(func(ctx context.Context, n *targets_nodes.Node) (harness.Client, error)),
		Version:          *new(func(ctx context.Context, n *targets_nodes.Node) (name string, version string, err error)),
		Clock:            *new(func(ctx context.Context, n *targets_nodes.Node) (time.Time, error)),
		Remove:           *new(func(ctx context.Context, c *targets_nodes.Cluster, node string) error),
		Add:              *new(func(ctx context.Context, c *targets_nodes.Cluster, node string) error),
		Listed:           *new(func(ctx context.Context, c *targets_nodes.Cluster) ([]string, error)),
		Harmless:         *new([]string),
		Admin:            *new([]targets_nodes.AdminCommand),
		UpgradeTo:        *new(string),
		UpgradeImage:     *new(string),
	}
	var _ func() []string = v.AdminCommands
	var _ func(runtime string) harness.Prototype = v.Prototype
	var _ func(path string) targets_nodes.Spec = v.WithImage
	var _ func(path string) targets_nodes.Spec = v.WithServer
	var _ func(supervision harness.Supervision) targets_nodes.Spec = v.WithSupervision
	var _ func(version string, next targets_nodes.Spec) targets_nodes.Spec = v.WithUpgrade
}

var _ func(ctx context.Context, env harness.Env, spec targets_nodes.Spec) (harness.Cluster, error) = targets_containers.Start

func _(v targets_containers.Target) {
	_ = targets_containers.Target{
		Title:    *new(string),
		Doc:      *new(harness.About),
		Spec:     *new(targets_nodes.Spec),
		Native:   *new(bool),
		Virtual:  *new(bool),
		Package:  *new(string),
		Failover: *new(func(harness.Options) time.Duration),
		Syntax:   *new(func(overrides []harness.Override, nodes int) []harness.Snippet),
	}
	var _ func() harness.About = v.About
	var _ func(version string) (harness.Target, error) = v.AtVersion
	var _ func(ctx context.Context, runtime string, progress func(string)) (harness.Servers, error) = v.Build
	var _ func(ctx context.Context, image string, runtime string, progress func(string)) (harness.Servers, error) = v.BuildImage
	var _ func() error = v.Installed
	var _ func() string = v.Name
	var _ func(name string, nodeNames []string, env harness.Env) (targets_nodes.Role, error) = v.Role
	var _ func(ctx context.Context, env harness.Env) (harness.Cluster, error) = v.Start
	var _ func(options harness.Options) (harness.Target, error) = v.WithOptions
	var _ func(version string) (harness.Target, error) = v.WithUpgrade
}

var _ func() targets_nodes.Protocol = targets_cassandra.Protocol
var _ func() []harness.Target = targets_cassandra.Targets

func _(v targets_etcd.Client) {
	_ = targets_etcd.Client{}
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func(ctx context.Context) (balances [][2]int64, err error) = v.Balances
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.DeleteRecord
	var _ func(ctx context.Context, key string) error = v.EndLease
	var _ func(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) = v.Lease
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, _ string, _ time.Duration) error = v.RenewLease
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
	var _ func(ctx context.Context, ops []any) ([]any, error) = v.Transact
	var _ func(ctx context.Context, from int64, to int64, amount int64) error = v.Transfer
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func(m targets_nodes.Member) targets_nodes.Process = targets_etcd.Process
var _ func() targets_nodes.Protocol = targets_etcd.Protocol
var _ func() []harness.Target = targets_etcd.Targets

func _(v targets_kafka.Client) {
	_ = targets_kafka.Client{}
	var _ func(ctx context.Context, keys []string, values []int64) (offsets []int64, err error) = v.AppendAll
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, next int64) error = v.Commit
	var _ func(ctx context.Context, keys []string) error = v.JoinGroup
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, limit int) (key string, records [][2]int64, err error) = v.PollGroup
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
}

var _ func() targets_nodes.Protocol = targets_kafka.Protocol
var _ func() []harness.Target = targets_kafka.Targets

func _(v targets_sqlclient.Client) {
	_ = targets_sqlclient.Client{
		Dialect: *new(targets_sqlclient.Dialect),
		Connect: *new(func(context.Context) (targets_sqlclient.Conn, error)),
	}
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func(ctx context.Context) (balances [][2]int64, err error) = v.Balances
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) (value int64, revision int64, err error) = v.Counter
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Dequeue
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Enqueue
	var _ func(ctx context.Context, key string, delta int64) (revision int64, err error) = v.Increment
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context) error = v.MakeTables
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, format string, values ...any) (all []int64, err error) = v.Numbers
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, steps []any) (done []any, err error) = v.Transact
	var _ func(ctx context.Context, from int64, to int64, amount int64) error = v.Transfer
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}
func _(v targets_sqlclient.Conn) {
	var _ targets_sqlclient.Conn = *new(interface {
		Close() error
		Query(ctx context.Context, statement string) (rows [][]string, err error)
	})
	var _ func() error = v.Close
	var _ func(ctx context.Context, statement string) (rows [][]string, err error) = v.Query
}
func _(v targets_sqlclient.Dialect) {
	_ = targets_sqlclient.Dialect{
		Begin:  *new(string),
		Upsert: *new(string),
	}
}

var _ func() targets_nodes.Protocol = targets_mariadb.Protocol
var _ func() []harness.Target = targets_mariadb.Targets

func _(v targets_mongodb.Client) {
	_ = targets_mongodb.Client{}
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func(ctx context.Context) (balances [][2]int64, err error) = v.Balances
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) (value int64, revision int64, err error) = v.Counter
	var _ func(ctx context.Context, key string, delta int64) (revision int64, err error) = v.Increment
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, steps []any) ([]any, error) = v.Transact
	var _ func(ctx context.Context, from int64, to int64, amount int64) error = v.Transfer
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func() targets_nodes.Protocol = targets_mongodb.Protocol
var _ func() []harness.Target = targets_mongodb.Targets

func _(v targets_nats.Client) {
	_ = targets_nats.Client{}
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) error = v.EndLease
	var _ func(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) = v.Lease
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, key string, length time.Duration) (err error) = v.RenewLease
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func() targets_nodes.Protocol = targets_nats.Protocol

func _(v targets_nats.QueueClient) {
	_ = targets_nats.QueueClient{}
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string) error = v.CreateQueue
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Dequeue
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Enqueue
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
}

var _ func() []harness.Target = targets_nats.Targets
var _ func() targets_nodes.Protocol = targets_postgres.Protocol
var _ func() []harness.Target = targets_postgres.Targets

func _(v targets_rabbitmq.Client) {
	_ = targets_rabbitmq.Client{}
	var _ func() error = v.Close
	var _ func(ctx context.Context, queue string) error = v.CreateQueue
	var _ func(ctx context.Context, queue string) (value int64, found bool, revision int64, err error) = v.Dequeue
	var _ func(ctx context.Context, queue string, value int64) (revision int64, err error) = v.Enqueue
}

var _ func() targets_nodes.Protocol = targets_rabbitmq.Protocol
var _ func() []harness.Target = targets_rabbitmq.Targets

func _(v targets_redis.Client) {
	_ = targets_redis.Client{}
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) (value int64, revision int64, err error) = v.Counter
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Dequeue
	var _ func(ctx context.Context, key string) error = v.EndLease
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Enqueue
	var _ func(ctx context.Context, key string, delta int64) (revision int64, err error) = v.Increment
	var _ func() (request string, response string) = v.LastExchange
	var _ func(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) = v.Lease
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func() targets_nodes.Protocol = targets_redis.Protocol
var _ func(ctx context.Context, args []string, ready func(address string)) error = targets_redis.Route
var _ string = targets_redis.Router
var _ func() []harness.Target = targets_redis.Targets

func _(v targets_zookeeper.Client) {
	_ = targets_zookeeper.Client{}
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) error = v.EndLease
	var _ func(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) = v.Lease
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func() targets_nodes.Protocol = targets_zookeeper.Protocol
var _ func() []harness.Target = targets_zookeeper.Targets
var _ func(ctx context.Context) (goVersion string, err error) = targets_program.CanSimulate
var _ func() error = targets_program.CanSimulateAny
var _ func(ctx context.Context, p harness_plans.Plan, progress func(string)) (targets_program.Discovery, error) = targets_program.Discover

func _(v targets_program.Discovery) {
	_ = targets_program.Discovery{
		Plan:       *new(harness_plans.Plan),
		Found:      *new([]string),
		Unknown:    *new([]string),
		Flags:      *new([]string),
		Nodes:      *new(int),
		Listens:    *new(bool),
		IsComplete: *new(bool),
	}
}

var _ func(ctx context.Context, test harness.Test, tell func(sentence string, broken error)) error = targets_program.Examine
var _ func(ctx context.Context, test harness.Test, tell func(targets_program.RuleResult)) (err error) = targets_program.ExamineRules

func _(v targets_program.Exchange) {
	_ = targets_program.Exchange{
		Node:     *new(string),
		Request:  *new(string),
		Response: *new(string),
	}
}

var _ func() []string = targets_program.Protocols

func _(v targets_program.RuleResult) {
	_ = targets_program.RuleResult{
		Rule:      *new(string),
		Broken:    *new(error),
		Exchanges: *new([]targets_program.Exchange),
	}
}

var _ func(p harness_plans.Plan) (harness.Target, error) = targets_program.Target

func _(v cmd_cli.Catalogue) {
	_ = cmd_cli.Catalogue{
		Targets:   *new([]harness.Target),
		Workloads: *new([]harness.Workload),
		Faults:    *new([]nemesis.Kind),
		Models:    *new([]checkers.Model),
	}
	var _ func() harness_plans.Parts = v.Parts
}

var _ int = cmd_cli.ExitAllowed
var _ int = cmd_cli.ExitEnvironment
var _ int = cmd_cli.ExitInterrupted
var _ int = cmd_cli.ExitTooSlow
var _ int = cmd_cli.ExitUnknown
var _ int = cmd_cli.ExitUsage
var _ int = cmd_cli.ExitValid
var _ int = cmd_cli.ExitViolation
var _ func(ctx context.Context, catalogue cmd_cli.Catalogue, args []string) int = cmd_cli.Main
var _ string = cmd_cli.Version

func _(v targets_virtual.Cluster) {
	_ = targets_virtual.Cluster{}
	var _ func(ctx context.Context, links []harness.Link) error = v.Admit
	var _ func(harness.Shaping) error = v.CanShape
	var _ func(ctx context.Context) (map[string]harness.Traffic, error) = v.ClientTraffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Cut
	var _ func(ctx context.Context, nodes []string) error = v.CutClients
	var _ func(ctx context.Context, nodes []string) error = v.CutResponses
	var _ func() string = v.Leader
	var _ func(_ context.Context, node string) (io.ReadCloser, error) = v.Logs
	var _ func() []*targets_virtual.Node = v.Members
	var _ func(ctx context.Context, links []harness.Link) error = v.Mend
	var _ func(ctx context.Context, nodes []string) error = v.MendClients
	var _ func(ctx context.Context, nodes []string) error = v.MendResponses
	var _ func() []harness.Node = v.Nodes
	var _ func(ctx context.Context) (map[harness.Link]bool, error) = v.Probe
	var _ func(ctx context.Context, links []harness.Link) error = v.Refuse
	var _ func(ctx context.Context, links []harness.Link, s harness.Shaping) error = v.Shape
	var _ func(ctx context.Context) error = v.Stop
	var _ func(ctx context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
	var _ func(ctx context.Context, links []harness.Link) error = v.Unshape
}

var _ int = targets_virtual.DefaultNodes

func _(v targets_virtual.Disk) {
	_ = targets_virtual.Disk{}
	var _ func(name string) (*targets_virtual.File, error) = v.Open
	var _ func(name string) error = v.Remove
	var _ func(from string, to string) error = v.Rename
}
func _(v targets_virtual.File) {
	_ = targets_virtual.File{}
	var _ func() error = v.Close
	var _ func(p []byte) (int, error) = v.Read
	var _ func() error = v.Sync
	var _ func(size int64) error = v.Truncate
	var _ func(p []byte) (int, error) = v.Write
}

var _ func(name string, t harness.Target) harness.Target = targets_virtual.InProcess

func _(v targets_virtual.Machine) {
	_ = targets_virtual.Machine{}
	var _ func(index uint64, entry []byte) = v.Applied
	var _ func(ctx context.Context, _ string, address string) (net.Conn, error) = v.DialContext
	var _ func() *targets_virtual.Disk = v.Disk
	var _ func(why error) = v.Exit
	var _ func(_ string, address string) (net.Listener, error) = v.Listen
	var _ func() *os.File = v.Log
	var _ func() string = v.Name
	var _ func() time.Time = v.Now
	var _ func() []string = v.Peers
	var _ func(place string) = v.Reached
	var _ func(index uint64) = v.Removed
	var _ func(term uint64) = v.ReportLeader
	var _ func(index uint64) = v.Restored
	var _ func() time.Time = v.WallClock
}
func _(v targets_virtual.Node) {
	_ = targets_virtual.Node{}
	var _ func() error = v.CanHangDisk
	var _ func() error = v.CanShiftClock
	var _ func() error = v.CanWipe
	var _ func(context.Context) (ahead time.Duration, within time.Duration, err error) = v.ClockError
	var _ func(ctx context.Context) (harness.Client, error) = v.Dial
	var _ func(ctx context.Context, _ string, address string) (net.Conn, error) = v.DialContext
	var _ func(context.Context) (int64, error) = v.DiskSpace
	var _ func(context.Context) error = v.FillDisk
	var _ func(context.Context) error = v.FreeDisk
	var _ func(context.Context) error = v.HangDisk
	var _ func(context.Context) (int64, error) = v.HeldWrites
	var _ func(context.Context) error = v.Kill
	var _ func() string = v.Name
	var _ func(context.Context) error = v.Pause
	var _ func(context.Context) (harness.ProcessState, error) = v.ProcessState
	var _ func(context.Context) (int64, error) = v.RefusedWrites
	var _ func(context.Context) error = v.Restart
	var _ func(context.Context) error = v.Resume
	var _ func(context.Context) error = v.ReviveDisk
	var _ func(_ context.Context, by harness.ClockShift) error = v.ShiftClock
	var _ func(ctx context.Context) error = v.Terminate
	var _ func(context.Context) error = v.Wipe
}
func _(v targets_virtual.Spec) {
	_ = targets_virtual.Spec{
		Serve:    *new(func(ctx context.Context, m *targets_virtual.Machine) error),
		Dial:     *new(func(ctx context.Context, n *targets_virtual.Node) (harness.Client, error)),
		SyncTime: *new(time.Duration),
	}
}

var _ func(ctx context.Context, env harness.Env, spec targets_virtual.Spec) (*targets_virtual.Cluster, error) = targets_virtual.Start
var _ func(ctx context.Context, args []string, ready func(address string)) error = targets_lww.Serve
var _ string = targets_lww.Service
var _ func() []harness.Target = targets_lww.Targets

func _(v targets_raft.Answer) {
	_ = targets_raft.Answer{
		Error:           *new(string),
		ConditionFailed: *new(bool),
		Revision:        *new(uint64),
		Found:           *new(bool),
		Value:           *new(int64),
		Elements:        *new([]int64),
	}
}
func _(v targets_raft.Call) {
	_ = targets_raft.Call{
		Op:       *new(string),
		Key:      *new(string),
		Value:    *new(int64),
		Old:      *new(int64),
		From:     *new(int64),
		To:       *new(int64),
		Elements: *new([]int64),
		Client:   *new(uint64),
		Term:     *new(uint64),
		Commit:   *new(uint64),
		TTL:      *new(time.Duration),
		Hop:      *new(bool),
	}
}
func _(v targets_raft.Client) {
	_ = targets_raft.Client{}
	var _ func(ctx context.Context, key string) (token int64, acquired bool, revision int64, err error) = v.Acquire
	var _ func(ctx context.Context, key string, element int64) (added bool, revision int64, err error) = v.AddElement
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, node string) error = v.AddVoter
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func(ctx context.Context) (balances [][2]int64, err error) = v.Balances
	var _ func() error = v.Close
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context) error = v.Connect
	var _ func(ctx context.Context, key string, element int64) (present bool, revision int64, err error) = v.Contains
	var _ func(ctx context.Context, key string) (value int64, revision int64, err error) = v.Counter
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.DeleteRecord
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Dequeue
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Enqueue
	var _ func(ctx context.Context, key string, delta int64) (revision int64, err error) = v.Increment
	var _ func(ctx context.Context) (leader string, voters []string, err error) = v.Leader
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
	var _ func(ctx context.Context, limit int) (records [][2]int64, err error) = v.Poll
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, key string) (revision int64, err error) = v.Release
	var _ func(ctx context.Context, key string, element int64) (removed bool, revision int64, err error) = v.RemoveElement
	var _ func(ctx context.Context, node string) error = v.RemoveVoter
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
	var _ func(ctx context.Context, ops []any) ([]any, error) = v.Transact
	var _ func(ctx context.Context, from int64, to int64, amount int64) error = v.Transfer
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}
func _(v targets_raft.Cluster) {
	_ = targets_raft.Cluster{
		Cluster: *new(*targets_local.Cluster),
	}
	var _ func(s harness.Shaping) error = v.CanShape
	var _ func(_ context.Context, links []harness.Link) error = v.Cut
	var _ func() string = v.ID
	var _ func(ctx context.Context) ([]string, error) = v.Leaders
	var _ func(_ context.Context, node string) (io.ReadCloser, error) = v.Logs
	var _ func() []*targets_local.Node = v.Members
	var _ func(_ context.Context, links []harness.Link) error = v.Mend
	var _ func() []harness.Node = v.Nodes
	var _ func(ctx context.Context) error = v.Recovered
	var _ func(_ context.Context, links []harness.Link, s harness.Shaping) error = v.Shape
	var _ func(ctx context.Context) error = v.Stop
	var _ func(context.Context) (map[harness.Link]harness.Traffic, error) = v.Traffic
	var _ func(_ context.Context, links []harness.Link) error = v.Unshape
}

var _ targets_raft.Reads = targets_raft.Consensus
var _ func(name string, joined int) string = targets_raft.Identity
var _ targets_raft.Reads = targets_raft.LeaderReads
var _ targets_raft.Reads = targets_raft.LocalReads
var _ func(cluster string, node string, dial func(context.Context) (net.Conn, error)) *targets_raft.Client = targets_raft.NewClient

func _(v targets_raft.Reads) {
}

var _ func(ctx context.Context, clients []*targets_raft.Client, change func(*targets_raft.Client, context.Context, string) error, node string) error = targets_raft.Reconfigure
var _ func(ctx context.Context, clients []*targets_raft.Client) error = targets_raft.Recovered
var _ func(ctx context.Context, args []string, ready func(address string)) error = targets_raft.Serve
var _ string = targets_raft.Service
var _ func() []harness.Target = targets_raft.Targets
var _ func(ctx context.Context, clients []*targets_raft.Client) ([]string, error) = targets_raft.Voters
var _ func() []harness.Target = targets_raft_raftcontainers.Targets
var _ func() []harness.Target = targets.All
var _ func(name string) (harness.Target, error) = targets.ByName
var _ func() map[string]targets_local.Service = targets.Services
var _ func(of func(worker int) harness.Generator) harness.Generator = harness_gen.Each

func _(v harness_gen.Func) {
	var _ func(ask harness.Ask) (harness.Call, bool) = v.Next
}

var _ func(n int, g harness.Generator) harness.Generator = harness_gen.Limit
var _ func(generators ...harness.Generator) harness.Generator = harness_gen.Mix
var _ func(calls ...harness.Call) harness.Generator = harness_gen.Of
var _ func(call harness.Call) harness.Generator = harness_gen.Repeat
var _ func(generators ...harness.Generator) harness.Generator = harness_gen.Seq
var _ func(weight int, g harness.Generator) harness_gen.Weighted = harness_gen.Weight

func _(v harness_gen.Weighted) {
	_ = harness_gen.Weighted{
		Weight:    *new(int),
		Generator: *new(harness.Generator),
	}
	var _ func(harness.Ask) (harness.Call, bool) = v.Next
}

var _ func() []harness.Workload = workloads.All
var _ func() harness.Workload = workloads.Append
var _ func() harness.Workload = workloads.Bank

func _(v workloads.BankClient) {
	var _ workloads.BankClient = *new(interface {
		Balances(ctx context.Context) (balances [][2]int64, err error)
		Transfer(ctx context.Context, from int64, to int64, amount int64) error
	})
	var _ func(ctx context.Context) (balances [][2]int64, err error) = v.Balances
	var _ func(ctx context.Context, from int64, to int64, amount int64) error = v.Transfer
}

var _ func() harness.Workload = workloads.Broadcast

func _(v workloads.BroadcastClient) {
	var _ workloads.BroadcastClient = *new(interface {
		Broadcast(ctx context.Context, message int64) error
		Messages(ctx context.Context) ([]int64, error)
	})
	var _ func(ctx context.Context, message int64) error = v.Broadcast
	var _ func(ctx context.Context) ([]int64, error) = v.Messages
}

var _ func(name string) (harness.Workload, error) = workloads.ByName
var _ func() harness.Workload = workloads.ConsumerGroup
var _ func() harness.Workload = workloads.Counter

func _(v workloads.CounterClient) {
	var _ workloads.CounterClient = *new(interface {
		Counter(ctx context.Context, key string) (value int64, revision int64, err error)
		Increment(ctx context.Context, key string, delta int64) (revision int64, err error)
	})
	var _ func(ctx context.Context, key string) (value int64, revision int64, err error) = v.Counter
	var _ func(ctx context.Context, key string, delta int64) (revision int64, err error) = v.Increment
}
func _(v workloads.DeleteClient) {
	var _ workloads.DeleteClient = *new(interface {
		Delete(ctx context.Context, key string) (revision int64, err error)
		workloads.RegisterClient
	})
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) (revision int64, err error) = v.Delete
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func() harness.Workload = workloads.FencedLock
var _ func() harness.Workload = workloads.GCounter

func _(v workloads.GCounterClient) {
	var _ workloads.GCounterClient = *new(interface {
		AddDelta(ctx context.Context, delta int64) error
		Total(ctx context.Context) (int64, error)
	})
	var _ func(ctx context.Context, delta int64) error = v.AddDelta
	var _ func(ctx context.Context) (int64, error) = v.Total
}

var _ func() harness.Workload = workloads.GSet

func _(v workloads.GSetClient) {
	var _ workloads.GSetClient = *new(interface {
		Elements(ctx context.Context) ([]int64, error)
		Insert(ctx context.Context, element int64) error
	})
	var _ func(ctx context.Context) ([]int64, error) = v.Elements
	var _ func(ctx context.Context, element int64) error = v.Insert
}
func _(v workloads.GroupClient) {
	var _ workloads.GroupClient = *new(interface {
		AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error)
		Commit(ctx context.Context, key string, next int64) error
		JoinGroup(ctx context.Context, keys []string) error
		PollGroup(ctx context.Context, limit int) (key string, records [][2]int64, err error)
	})
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func(ctx context.Context, key string, next int64) error = v.Commit
	var _ func(ctx context.Context, keys []string) error = v.JoinGroup
	var _ func(ctx context.Context, limit int) (key string, records [][2]int64, err error) = v.PollGroup
}
func _(v workloads.IDClient) {
	var _ workloads.IDClient = *new(interface {
		GenerateID(ctx context.Context) (id any, err error)
	})
	var _ func(ctx context.Context) (id any, err error) = v.GenerateID
}

var _ func() harness.Workload = workloads.Lease

func _(v workloads.LeaseClient) {
	var _ workloads.LeaseClient = *new(interface {
		EndLease(ctx context.Context, key string) error
		Lease(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error)
	})
	var _ func(ctx context.Context, key string) error = v.EndLease
	var _ func(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) = v.Lease
}

var _ func() harness.Workload = workloads.ListAppend

func _(v workloads.ListClient) {
	var _ workloads.ListClient = *new(interface {
		Append(ctx context.Context, key string, element int64) (revision int64, err error)
		List(ctx context.Context, key string) (elements []int64, revision int64, err error)
	})
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.Append
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.List
}

var _ func() harness.Workload = workloads.Lock

func _(v workloads.LockClient) {
	var _ workloads.LockClient = *new(interface {
		Acquire(ctx context.Context, key string) (token int64, acquired bool, revision int64, err error)
		Release(ctx context.Context, key string) (revision int64, err error)
	})
	var _ func(ctx context.Context, key string) (token int64, acquired bool, revision int64, err error) = v.Acquire
	var _ func(ctx context.Context, key string) (revision int64, err error) = v.Release
}

var _ func() harness.Workload = workloads.Log

func _(v workloads.LogClient) {
	var _ workloads.LogClient = *new(interface {
		AppendRecord(ctx context.Context, key string, value int64) (offset int64, err error)
		Poll(ctx context.Context, limit int) ([][2]int64, error)
		Subscribe(ctx context.Context, key string, from int64) (start int64, err error)
	})
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
}
func _(v workloads.LogTransactionClient) {
	var _ workloads.LogTransactionClient = *new(interface {
		AppendAll(ctx context.Context, keys []string, values []int64) (offsets []int64, err error)
		workloads.LogClient
	})
	var _ func(ctx context.Context, keys []string, values []int64) (offsets []int64, err error) = v.AppendAll
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
}

var _ func() harness.Workload = workloads.LogTransactions
var _ func() harness.Workload = workloads.LongFork
var _ func() harness.Workload = workloads.MemberSet

func _(v workloads.MemberSetClient) {
	var _ workloads.MemberSetClient = *new(interface {
		AddElement(ctx context.Context, key string, element int64) (added bool, revision int64, err error)
		Contains(ctx context.Context, key string, element int64) (present bool, revision int64, err error)
		RemoveElement(ctx context.Context, key string, element int64) (removed bool, revision int64, err error)
	})
	var _ func(ctx context.Context, key string, element int64) (added bool, revision int64, err error) = v.AddElement
	var _ func(ctx context.Context, key string, element int64) (present bool, revision int64, err error) = v.Contains
	var _ func(ctx context.Context, key string, element int64) (removed bool, revision int64, err error) = v.RemoveElement
}

var _ func() []checkers.Model = workloads.Models
var _ int = workloads.Progress
var _ func() harness.Workload = workloads.Queue

func _(v workloads.QueueClient) {
	var _ workloads.QueueClient = *new(interface {
		Dequeue(ctx context.Context, key string) (value int64, found bool, revision int64, err error)
		Enqueue(ctx context.Context, key string, value int64) (revision int64, err error)
	})
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Dequeue
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Enqueue
}
func _(v workloads.QueueCreator) {
	var _ workloads.QueueCreator = *new(interface {
		CreateQueue(ctx context.Context, key string) error
	})
	var _ func(ctx context.Context, key string) error = v.CreateQueue
}

var _ func() harness.Workload = workloads.RWRegister
var _ func() harness.Workload = workloads.Register

func _(v workloads.RegisterClient) {
	var _ workloads.RegisterClient = *new(interface {
		CompareAndSet(ctx context.Context, key string, old int64, new int64) (revision int64, err error)
		Read(ctx context.Context, key string) (value int64, found bool, revision int64, err error)
		Write(ctx context.Context, key string, value int64) (revision int64, err error)
	})
	var _ func(ctx context.Context, key string, old int64, new int64) (revision int64, err error) = v.CompareAndSet
	var _ func(ctx context.Context, key string) (value int64, found bool, revision int64, err error) = v.Read
	var _ func(ctx context.Context, key string, value int64) (revision int64, err error) = v.Write
}

var _ func() harness.Workload = workloads.RegisterDeletes
var _ func() harness.Workload = workloads.RegisterOnce
var _ func() harness.Workload = workloads.RenewedLease

func _(v workloads.RenewingClient) {
	var _ workloads.RenewingClient = *new(interface {
		RenewLease(ctx context.Context, key string, length time.Duration) error
		workloads.LeaseClient
	})
	var _ func(ctx context.Context, key string) error = v.EndLease
	var _ func(ctx context.Context, key string, length time.Duration) (token int64, acquired bool, err error) = v.Lease
	var _ func(ctx context.Context, key string, length time.Duration) error = v.RenewLease
}

var _ func() harness.Workload = workloads.Requests
var _ func() harness.Workload = workloads.Set

func _(v workloads.SetClient) {
	var _ workloads.SetClient = *new(interface {
		AddMember(ctx context.Context, key string, element int64) (revision int64, err error)
		Members(ctx context.Context, key string) (elements []int64, revision int64, err error)
	})
	var _ func(ctx context.Context, key string, element int64) (revision int64, err error) = v.AddMember
	var _ func(ctx context.Context, key string) (elements []int64, revision int64, err error) = v.Members
}
func _(v workloads.TxnClient) {
	var _ workloads.TxnClient = *new(interface {
		Transact(ctx context.Context, ops []any) ([]any, error)
	})
	var _ func(ctx context.Context, ops []any) ([]any, error) = v.Transact
}

var _ func() harness.Workload = workloads.UniqueIDs
var _ func() harness.Workload = workloads.UnorderedQueue
var _ func() harness.Workload = workloads.Watch

func _(v workloads.WatchClient) {
	var _ workloads.WatchClient = *new(interface {
		DeleteRecord(ctx context.Context, key string, value int64) (offset int64, err error)
		workloads.LogClient
	})
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.AppendRecord
	var _ func(ctx context.Context, key string, value int64) (offset int64, err error) = v.DeleteRecord
	var _ func(ctx context.Context, limit int) ([][2]int64, error) = v.Poll
	var _ func(ctx context.Context, key string, from int64) (start int64, err error) = v.Subscribe
}
func _(v harness_harnesstest.CheckerCases) {
	_ = harness_harnesstest.CheckerCases{
		Valid:   *new([]harness_history.History),
		Invalid: *new([]harness_history.History),
		Vacuous: *new([]harness_history.History),
	}
}
func _(v harness_harnesstest.FaultKit) {
	_ = harness_harnesstest.FaultKit{
		Nodes:    *new(int),
		Patience: *new(time.Duration),
		Answer:   *new(time.Duration),
		Hold:     *new(time.Duration),
	}
	var _ func(t testing.TB, fault harness.Fault, target harness.Target) = v.Test
}

var _ func(t testing.TB, test harness.Test) harness.Results = harness_harnesstest.Run
var _ func(t testing.TB, plan string, parts harness_plans.Parts) harness.Results = harness_harnesstest.RunPlan
var _ func(t testing.TB, seeds int, plan string, parts harness_plans.Parts) harness.Results = harness_harnesstest.RunPlanSeeds
var _ func(t testing.TB, seeds int, test harness.Test) harness.Results = harness_harnesstest.RunSeeds
var _ func(t testing.TB, seeds int, test harness.Test) harness.Results = harness_harnesstest.Search

func _(v harness_harnesstest.TargetKit) {
	_ = harness_harnesstest.TargetKit{
		Nodes:     *new(int),
		Patience:  *new(time.Duration),
		Answer:    *new(time.Duration),
		Forgetful: *new(bool),
		Idle:      *new(bool),
	}
	var _ func(t testing.TB, target harness.Target) = v.Test
}

var _ func(t testing.TB, checker harness.Checker, cases harness_harnesstest.CheckerCases) = harness_harnesstest.TestChecker
var _ func(t testing.TB, fault harness.Fault, target harness.Target) = harness_harnesstest.TestFault
var _ func(t testing.TB, target harness.Target) = harness_harnesstest.TestTarget
var _ func(cluster harness.Cluster, one harness.Node) []harness.Link = targets_containers_containerstest.Around

func _[C harness.Client]() {
	var _ func(t testing.TB, n harness.Node) C = targets_containers_containerstest.Dial[C]
}
func _[C harness.Client]() {
	var _ func(t testing.TB, setting harness.Target, n harness.Node) C = targets_containers_containerstest.DialAs[C]
}

var _ error = targets_containers_containerstest.ErrAny
var _ func(t testing.TB, call func(context.Context) error) = targets_containers_containerstest.Eventually
var _ func(t testing.TB, cluster harness.Cluster) (leader harness.Node, others []harness.Node) = targets_containers_containerstest.Leader
var _ func(t testing.TB, serve func(net.Conn)) net.Listener = targets_containers_containerstest.Listen
var _ func(t testing.TB, targets ...harness.Target) = targets_containers_containerstest.Need
var _ func(t testing.TB, n harness.DiskForgetter) = targets_containers_containerstest.NeedUnplug
var _ func(t testing.TB, err error, want error) = targets_containers_containerstest.Outcome
var _ string = targets_containers_containerstest.Required
var _ func(t testing.TB, target harness.Target) harness.Cluster = targets_containers_containerstest.Start
var _ func(t testing.TB) string = targets_containers_containerstest.UnusedAddress
var _ func(t testing.TB, limit time.Duration) context.Context = targets_containers_containerstest.Within
var _ func(t testing.TB, programs ...string) = targets_native_nativetest.Need
var _ func(t testing.TB) = targets_native_nativetest.NeedUnplug
var _ string = targets_native_nativetest.Required
var _ func(ctx context.Context, c *net_http.Client, method string, url string, elements []int64) (set []int64, err error) = targets_virtual_quorum.Ask

func _(v targets_virtual_quorum.Log) {
	var _ targets_virtual_quorum.Log = *new(interface {
		Sync() error
		io.ReadWriter
	})
	var _ func(p []byte) (n int, err error) = v.Read
	var _ func() error = v.Sync
	var _ func(p []byte) (n int, err error) = v.Write
}
func _(v targets_virtual_quorum.Store) {
	_ = targets_virtual_quorum.Store{
		Nodes:     *new([]string),
		Client:    *new(net_http.Client),
		WriteBack: *new(bool),
	}
	var _ func(log targets_virtual_quorum.Log) error = v.Open
	var _ func(w net_http.ResponseWriter, r *net_http.Request) = v.ServeHTTP
}
