# Olric (https://github.com/olric-data/olric) uses the Redis protocol with commands of its own. This plan injects no faults, because Olric
# loses increments of a counter even without them. Save this plan beside the server's executable.
run: ./olric-server -c olric.yaml
files:
  olric.yaml: "{server: {bindAddr: {ip}, bindPort: 6379}, memberlist: {environment: lan, bindAddr: {ip}, bindPort: 3322, peers: [{others:{name}:3322}]}}"
speaks: redis
calls: {read: "DM.GET m {key}", counter.add: "DM.INCR m {key} {value}"}
empty_if: KEYNOTFOUND
nemesis: none
keys: 1
