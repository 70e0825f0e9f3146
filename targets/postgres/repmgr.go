package postgres

import (
	"cmp"
	"context"
	"maps"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/capsize-dev/capsize/internal/datastore/product"
)

// hasRepmgr reports whether the server has loaded the library that repmgrd needs. A login that may not read that setting still sees
// repmgr's sessions, or the database that it usually has.
func (c conn) hasRepmgr(ctx context.Context) (bool, error) {
	found, err := c.optionalValue(ctx, `SELECT COALESCE(
		(SELECT setting LIKE '%repmgr%' FROM pg_settings WHERE name = 'shared_preload_libraries'),
		'repmgr' IN (SELECT application_name FROM pg_stat_activity UNION SELECT datname::text FROM pg_database))`)
	return found == "t", err
}

// repmgrFailover returns how long repmgrd takes to replace a primary that does not respond, or 0 if it leaves that to an operator.
func repmgrFailover(l product.Launch) time.Duration {
	settings := repmgrSettings(l)
	if settings["failover"] != "automatic" {
		return 0
	}
	number := func(name string) time.Duration {
		value, _ := strconv.ParseUint(settings[name], 10, 16) // repmgrd does not start with an invalid one
		return time.Duration(value)
	}

	const promotion = 10 * time.Second
	detection := number("monitor_interval_secs") + number("connect_timeout")
	retries := number("reconnect_attempts") * (number("reconnect_interval") + number("connect_timeout"))
	return (detection+retries)*time.Second + promotion
}

var (
	repmgrComment = regexp.MustCompile(`#.*`)
	// repmgrSetting also matches the parts of conninfo, such as connect_timeout.
	repmgrSetting = regexp.MustCompile(`(\w+) *= *'?(\w+)(?:[\s']|$)`)
)

// repmgrSettings returns the settings that follow from how a server was started, because repmgrd does not report them.
func repmgrSettings(l product.Launch) map[string]string {
	settings := map[string]string{
		"failover": "automatic", "monitor_interval_secs": "2", "connect_timeout": "2", "reconnect_attempts": "6", "reconnect_interval": "10",
	}
	if file := mountedRepmgrFile(l); file != "" {
		settings["failover"] = "manual" // repmgr's own default
		for _, match := range repmgrSetting.FindAllStringSubmatch(repmgrComment.ReplaceAllString(file, ""), -1) {
			settings[match[1]] = match[2]
		}
		return settings
	}

	if l.Env["BITNAMI_APP_NAME"] != "" {
		maps.Copy(settings, map[string]string{"connect_timeout": "5", "reconnect_attempts": "3", "reconnect_interval": "5"})
	}
	for name, value := range settings {
		settings[name] = cmp.Or(l.Env["REPMGR_"+strings.ToUpper(name)], value)
	}
	return settings
}

// mountedRepmgrFile returns the content of the repmgr.conf that the project mounts, or "".
func mountedRepmgrFile(l product.Launch) string {
	usual := []string{"/etc/repmgr.conf", "/etc/repmgr/repmgr.conf", "/bitnami/repmgr/conf/repmgr.conf"}
	for _, file := range append(l.Words(), usual...) {
		if path.Base(file) != "repmgr.conf" {
			continue
		}
		if content := l.ReadFile(file); content != "" {
			return content
		}
	}
	return ""
}
