package project

import (
	"path"
	"slices"
	"strings"
)

// These words in the name of a service, an image or a program suggest what a service is for. They are only hints.
var (
	// ToolProducts name the services that only watch or maintain a cluster, or show it to people.
	ToolProducts = strings.Fields(`
		adminer akhq alertmanager autoheal cadvisor diun dozzle exporter filebeat flower grafana jaeger kafdrop kibana loki mailcatcher
		maildev mailhog mailpit metricbeat netdata otel pgadmin phpmyadmin portainer prometheus promtail pushgateway redisinsight
		telegraf watchtower zipkin zoonavigator`)
	// ProxyProducts name the programs that pass requests on.
	ProxyProducts = strings.Fields(`caddy envoy haproxy maxscale nginx pgbouncer pgcat pgpool proxysql traefik`)
	// ProxyWords suggest such a program too, but an application may also have them in its name.
	ProxyWords = strings.Fields(`balancer lb loadbalancer proxy`)
)

// ImageWords returns the words in the name of an image, without its registry, its owner and its tag.
func ImageWords(image string) []string {
	name, _, _ := strings.Cut(path.Base(image), ":")
	return Words(name)
}

// HasAny reports whether some words include one of the wanted ones.
func HasAny(words, wanted []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(wanted, word) })
}
