# This file tells capsize how to test the services of compose.yaml. It does not
# follow later changes to that file.
#   capsize run --allow-command        run one test
#   capsize nightly --allow-command    run the test with many seeds
#
# Before that, run:
#   docker compose build
#
# NOTE networks: all nodes share one network, which has no route to the outside

# A shell command that builds the images in this directory. With it, a nightly
# report can bisect a failure to the commit that introduced it.
# build: docker compose build

# Roles start in this order. A role with one node has the role's name as its
# host name; several nodes are numbered, as in app1 and app2. {env:NAME} is an
# environment variable, which is redacted in reports.
roles:
  redis-master:
    image: capsize-standin/redis
    run: redis-server --protected-mode no --appendonly yes --dir /data --repl-diskless-sync-delay 0
    port: 6379
    # Clients connect to the role that speaks a protocol.
    speaks: redis

  redis-replica-1:
    image: capsize-standin/redis
    run: redis-server --protected-mode no --appendonly yes --dir /data --repl-diskless-sync-delay 0 --replicaof redis-master 6379

  redis-replica-2:
    image: capsize-standin/redis
    run: redis-server --protected-mode no --appendonly yes --dir /data --repl-diskless-sync-delay 0 --replicaof redis-master 6379

  # NOTE build: capsize does not build images; build compose6/sentinel with
  #      Compose first, and again after each change
  sentinel-1:
    image: compose6/sentinel

  # NOTE build: capsize does not build images; build compose6/sentinel with
  #      Compose first, and again after each change
  sentinel-2:
    image: compose6/sentinel

  # NOTE build: capsize does not build images; build compose6/sentinel with
  #      Compose first, and again after each change
  sentinel-3:
    image: compose6/sentinel

# The guarantees that the application promises (see capsize list guarantees). By
# default, capsize assumes the strongest guarantee.
# promises: linearizable

# Test parameters (see capsize list workloads and capsize list faults).
# workload: register
# nemesis: pause:redis-master,kill:redis-master.all
# time_limit: 30s
