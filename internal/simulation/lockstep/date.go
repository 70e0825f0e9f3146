//go:build linux && (amd64 || arm64)

package lockstep

import (
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// defaultDate is when a simulation starts, unless the user or a certificate asks for another date. It cannot be today's, because a
// seed must give the same run tomorrow.
var defaultDate = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

// startDate returns the date on the nodes' clocks: the one that the user has set, or else one at which the certificates among the
// shown files are valid.
func startDate(setting string, shown []string) time.Time {
	if date, err := time.Parse(time.DateOnly, setting); err == nil {
		return date
	}

	certificates := readCertificates(shown)
	if len(certificates) == 0 {
		return defaultDate
	}
	newest := slices.MaxFunc(certificates, func(a, b *x509.Certificate) int { return a.NotBefore.Compare(b.NotBefore) })
	validFrom := newest.NotBefore
	validUntil := newest.NotAfter
	for _, c := range certificates {
		if c.NotAfter.After(validFrom) && c.NotAfter.Before(validUntil) { // a bundle may hold expired certificates
			validUntil = c.NotAfter
		}
	}

	// The margin keeps the certificates valid under clock skew.
	margin := min(24*time.Hour, validUntil.Sub(validFrom)/2)
	if defaultDate.After(validFrom.Add(margin)) && defaultDate.Before(validUntil.Add(-margin)) {
		return defaultDate
	}

	// Reports assume that a simulation starts at midnight when they place log lines on the timeline.
	start := validFrom.Add(margin)
	if midnight := start.Truncate(24 * time.Hour).Add(24 * time.Hour); midnight.Before(validUntil.Add(-margin)) {
		return midnight
	}
	return start
}

// certificateExtensions are those of the files that are read in a shown directory.
var certificateExtensions = []string{".pem", ".crt", ".cert"}

// readCertificates returns the PEM certificates in the files, and in the files directly inside the directories.
func readCertificates(paths []string) []*x509.Certificate {
	var all []*x509.Certificate
	for _, path := range slices.Compact(slices.Sorted(slices.Values(paths))) {
		all = append(all, certificatesIn(path)...)

		entries, _ := os.ReadDir(path) // there are none in a file
		for _, entry := range entries {
			if slices.Contains(certificateExtensions, filepath.Ext(entry.Name())) {
				all = append(all, certificatesIn(filepath.Join(path, entry.Name()))...)
			}
		}
	}
	return all
}

func certificatesIn(path string) []*x509.Certificate {
	const maxSize = 1 << 20
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxSize {
		return nil
	}
	text, _ := os.ReadFile(path) // the server reports a file that cannot be read

	var all []*x509.Certificate
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, certificate)
		}
	}
	return all
}
