# The requirement names a call that capsize has to find.
compose: memory.compose.yaml
require: home survives db
nemesis: pause:db
time_limit: 10s
