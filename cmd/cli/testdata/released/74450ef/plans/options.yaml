# A built-in target with server options and regions.
target: etcd/serializable,snapshot-count=100
options: {heartbeat-interval: 50}
runtime: containers
regions: 2+2+1:70ms
workload: watch
retention: true
nemesis: partition:region
