<<wrap "# " "# " (print "This file tells capsize how to test the services of " .File ". It does not follow later changes to that file.")>>
#   capsize run --allow-command        run one test
#   capsize nightly --allow-command    run the test with many seeds
<<- if .Setup>>
#
# Before that, run:
<<- range .Setup>>
#   <<line .>>
<<- end>>
<<- end>>
<<- range .Notes>>
#
<<wrap "# NOTE " "#      " .>>
<<- end>>

# A shell command that builds the images in this directory. With it, a nightly
# report can bisect a failure to the commit that introduced it.
<<key "build" .Flags.Build "docker compose build">>

# Roles start in this order. A role with one node has the role's name as its
# host name; several nodes are numbered, as in app1 and app2. {env:NAME} is an
# environment variable, which is redacted in reports.
roles:
<<- range $i, $role := .Roles>>
<<- if $i>>
<<end>>
<<- range .Notes>>
<<wrap "  # NOTE " "  #      " .>>
<<- end>>
  <<name .Name>>:
<<- with .Plan>>
<<- field "image" .Image>>
<<- field "nodes" .Nodes>>
<<- field "entrypoint" .Entrypoint>>
<<- field "run" .Run>>
<<- field "port" .Port>>
<<- field "env" .Env>>
<<- field "ready" .Ready>>
<<- field "formed" .Formed>>
<<- field "leader" .Leader>>
<<- field "stop_signal" .StopSignal>>
<<- if .Speaks>>
    # Clients connect to the role that speaks a protocol.
<<- field "speaks" .Speaks>>
<<- field "login" .Login>>
<<- field "calls" .Calls>>
<<- if and (eq .Speaks "http") (not .Calls)>>
    # Describe the requests of your service. "->" picks the result out of JSON.
    # calls:
    #   read: GET /items/{key} -> .value
    #   write: 'PUT /items/{key} {"value": {value}}'
<<- end>>
<<- field "headers" .Headers>>
<<- field "empty_if" .EmptyIf>>
<<- field "mismatch_if" .MismatchIf>>
<<- field "failed_if" .FailedIf>>
<<- end>>
<<- field "files" .Files>>
<<- otherFields .>>
<<- end>>
<<- end>>

# The guarantees that the application promises (see capsize list guarantees). By
# default, capsize assumes the strongest guarantee.
<<key "promises" .Flags.Promises "linearizable">>
<<- otherKeys .Flags>>

# Test parameters (see capsize list workloads and capsize list faults).
# workload: register
<<- $first := (index .Roles 0).Name>>
# nemesis: pause:<<$first>>,kill:<<$first>>.all<<if ne $first .Speaker.Name>>,partition:<<.Speaker.Name>>|<<$first>><<end>>
# time_limit: 30s
