# How capsize tests this server: "capsize run" once, "capsize nightly" for hours.
# Each flag of "capsize run --help" is also a key, such as nemesis or time_limit.
compose: compose.yaml
# Add the requests that matter to your users, as in:
# calls:
#   browse: GET /products
#   order: |
#     POST /orders {"item": {value}}
#     until GET /orders/{previous:.id} -> /shipped/
# Add rules for your data, as SQL queries that must return no rows,
# or as commands that must exit with 0:
# checks:
#   no order ships twice:
#     SERVICE: ./check-shipments
