package secret

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
)

// RedactFiles rewrites the regular files below a directory, which need not exist. A file that cannot be rewritten is
// removed, because it may still have a secret.
//
// Some logs, such as those of datastores and of simulated nodes, are redacted only in this way, after they have been written. They may
// therefore keep their secrets if capsize is killed.
func (r *Redactor) RedactFiles(dir string) error {
	if r.IsEmpty() {
		return nil
	}
	var failures []error
	_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			if err = r.redactFile(path); err != nil {
				err = errors.Join(err, os.Remove(path))
			}
		}
		if !errors.Is(err, fs.ErrNotExist) {
			failures = append(failures, err)
		}
		return nil
	})
	return errors.Join(failures...)
}

func (r *Redactor) redactFile(path string) error {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	redacted := path + ".redacted"
	out, err := os.Create(redacted)
	if err != nil {
		return errors.Join(err, in.Close())
	}

	if err := errors.Join(r.copyLines(out, in), in.Close(), out.Close()); err != nil {
		return errors.Join(err, os.Remove(redacted))
	}
	return os.Rename(redacted, path)
}

func (r *Redactor) copyLines(to io.Writer, from io.Reader) error {
	in, out := bufio.NewReader(from), bufio.NewWriter(to)
	for {
		line, err := in.ReadString('\n')
		_, _ = out.WriteString(r.RedactLog(line)) // Flush returns the error
		if errors.Is(err, io.EOF) {
			return out.Flush()
		}
		if err != nil {
			return err
		}
	}
}

// Logger returns a logger that redacts messages and attributes before it passes them on, also of the secrets that are learned later.
func (r *Redactor) Logger(log *slog.Logger) *slog.Logger {
	if log == nil {
		return nil
	}
	return slog.New(handler{log.Handler(), r})
}

type handler struct {
	slog.Handler
	secrets *Redactor
}

func (h handler) Handle(ctx context.Context, record slog.Record) error {
	if h.secrets.IsEmpty() {
		return h.Handler.Handle(ctx, record)
	}
	redacted := slog.NewRecord(record.Time, record.Level, h.secrets.Redact(record.Message), record.PC)
	for attr := range record.Attrs {
		redacted.AddAttrs(h.redact(attr))
	}
	return h.Handler.Handle(ctx, redacted)
}

func (h handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	if h.secrets.IsEmpty() {
		return handler{h.Handler.WithAttrs(attrs), h.secrets}
	}
	redacted := make([]slog.Attr, len(attrs))
	for i, attr := range attrs {
		redacted[i] = h.redact(attr)
	}
	return handler{h.Handler.WithAttrs(redacted), h.secrets}
}

func (h handler) WithGroup(name string) slog.Handler {
	return handler{h.Handler.WithGroup(name), h.secrets}
}

func (h handler) redact(attr slog.Attr) slog.Attr {
	text := fmt.Sprint(attr.Value.Resolve().Any())
	if redacted := h.secrets.Redact(text); redacted != text {
		return slog.String(attr.Key, redacted)
	}
	return attr
}
