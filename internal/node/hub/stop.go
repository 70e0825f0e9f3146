package hub

// StopSignalVariable names, in the environment of a program, the signal that stops it instead of SIGTERM, such as SIGINT.
// The program itself does not see the variable.
const StopSignalVariable = "CAPSIZE_STOP_SIGNAL"
