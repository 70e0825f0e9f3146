# Runs every transactional workload on every SQL target:
#   capsize nightly results/plans/datastores.yaml results/plans/queues.yaml
targets:
  - postgres
  - postgres/repeatable-read
  - postgres/read-committed
  - postgres/async
  - postgres/sync
  - postgres/patroni
  - postgres/patroni-sync
  - postgres/driver
  - mariadb
  - mariadb/sync-wait
workloads: [list-append, rw-register, bank]
