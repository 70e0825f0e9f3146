#include "textflag.h"

#define SYS_PRCTL 157
#define PR_SET_TSC 26
#define PR_TSC_ENABLE 1
#define PR_TSC_SIGSEGV 2

#define SET_TSC(mode) \
	MOVL $SYS_PRCTL, AX \
	MOVL $PR_SET_TSC, DI \
	MOVL $mode, SI \
	SYSCALL

// The thread repeats the instruction when this returns. So a fault that has another cause recurs, and then reaches the runtime.
TEXT handler<>(SB), NOSPLIT|NOFRAME, $0
	CMPB ·isCounterTrapped(SB), $0
	JEQ  forward
	SET_TSC(PR_TSC_ENABLE)
	MOVB $0, ·isCounterTrapped(SB)
	RET

forward:
	MOVQ ·runtimeHandler(SB), AX
	JMP  AX

// func counterHandler() uintptr
TEXT ·counterHandler(SB), NOSPLIT, $0-8
	LEAQ handler<>(SB), AX
	MOVQ AX, ret+0(FP)
	RET

// func trapCounter()
TEXT ·trapCounter(SB), NOSPLIT, $0-0
	SET_TSC(PR_TSC_SIGSEGV)
	MOVB $1, ·isCounterTrapped(SB)
	RET
