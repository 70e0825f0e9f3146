# capsize's commands for Delve's terminal. NODE, SHARED, ORIGIN and RULES are defined before this text.

LABEL = "capsize-node"

def goroutine_of_a_node():
    """Returns the ID of a goroutine inside the simulation, whose clock is the simulated one."""
    by_label = 5  # api.GoroutineLabel
    return goroutines(Filters = [{"Kind": by_label, "Arg": LABEL}]).Goroutines[0].ID

def command_now(args):
    """Prints the simulated time, as in the run's report.

	now"""
    if SHARED:
        now = eval({"GoroutineID": goroutine_of_a_node()}, "runtime.curg.bubble.now").Variable.Value
    else:
        now = eval(None, "runtime.faketime").Variable.Value
    micros = (now - ORIGIN) // 1000
    print("%d.%s s" % (micros // 1000000, str(1000000 + micros % 1000000)[1:]))

def command_nodebreak(args):
    """Sets a breakpoint at which only the node selected with --node stops.

	nodebreak <location>"""
    if not SHARED:
        dlv_command("break " + args)
        return
    labels = '(*"runtime/pprof.labelMap")(runtime.curg.labels).Set.List'
    dlv_command('break %s if runtime.curg.labels != nil && %s[0].Value == "%s"' % (args, labels, NODE))

def main():
    for rule in RULES:
        dlv_command('config substitute-path "%s" "%s"' % rule)
    if SHARED:
        print('All nodes run in this process. "nodebreak LOCATION" stops only in %s, and' % NODE)
        print('"goroutines -with label %s=%s" lists its goroutines.' % (LABEL, NODE))
    else:
        print('This is the process of %s. Set breakpoints, and then type "continue".' % NODE)
    print('"now" prints the simulated time. When you quit, answer "n" to finish the run.')
