# How capsize tests this server: "capsize run" once, "capsize nightly" for hours.
# Each flag of "capsize run --help" is also a key, such as nemesis or time_limit.
promises: durable
compose: compose.yaml
omit:
- dashboard
connect:
- primary
- replica
