#include "textflag.h"

// These functions are never called here. They are copied as one block into the unused end of another process's vDSO, so
// they may refer to each other, and to nothing else.

// state has the number of bytes to the values in force, and room for two sets of values: base, rate, offset.
TEXT state<>(SB),NOSPLIT|NOFRAME,$0
	QUAD	$8
	QUAD	$0
	QUAD	$0
	QUAD	$0
	QUAD	$0
	QUAD	$0
	QUAD	$0
	QUAD	$0x2e657a6973706163 // the mark

// clockGettime: DI is the clock, SI where the time goes. Only the wall clock is shifted.
TEXT clockGettime<>(SB),NOSPLIT|NOFRAME,$0
	TESTL	DI, DI // CLOCK_REALTIME
	JEQ	wall
	CMPL	DI, $5 // CLOCK_REALTIME_COARSE
	JEQ	wall
	JMP	original<>(SB)
wall:
	PUSHQ	SI
	CALL	original<>(SB)
	POPQ	SI
	TESTL	AX, AX
	JNE	done
	MOVQ	0(SI), R8
	IMULQ	$1000000000, R8
	ADDQ	8(SI), R8 // nanoseconds
	LEAQ	state<>(SB), R9
	ADDQ	(R9), R9
	MOVQ	R8, AX
	SUBQ	0(R9), AX
	IMULQ	8(R9) // since base, times the rate, which has 32 binary places
	SHRQ	$32, DX, AX
	ADDQ	R8, AX
	ADDQ	16(R9), AX
	XORL	DX, DX
	MOVL	$1000000000, CX
	DIVQ	CX
	MOVQ	AX, 0(SI)
	MOVQ	DX, 8(SI)
	XORL	AX, AX
done:
	RET

// gettimeofday: DI is where the time goes, SI the time zone.
TEXT gettimeofday<>(SB),NOSPLIT|NOFRAME,$0
	PUSHQ	DI
	TESTQ	SI, SI
	JEQ	noZone
	XORL	DI, DI
	MOVL	$96, AX // the system call
	SYSCALL
	MOVQ	(SP), DI
noZone:
	TESTQ	DI, DI
	JEQ	out
	MOVQ	DI, SI
	XORL	DI, DI
	CALL	clockGettime<>(SB)
	MOVQ	(SP), DI
	MOVQ	8(DI), AX
	XORL	DX, DX
	MOVL	$1000, CX
	DIVQ	CX
	MOVQ	AX, 8(DI)
out:
	POPQ	DI
	XORL	AX, AX
	RET

// seconds is time: DI is where a copy of the result goes.
TEXT seconds<>(SB),NOSPLIT|NOFRAME,$0
	PUSHQ	DI
	PUSHQ	$0
	PUSHQ	$0
	MOVQ	SP, SI
	MOVL	$5, DI
	CALL	clockGettime<>(SB)
	POPQ	AX
	POPQ	DI
	POPQ	DI
	TESTQ	DI, DI
	JEQ	noCopy
	MOVQ	AX, (DI)
noCopy:
	RET

// original is replaced by the beginning of the vDSO's clock_gettime and a jump to its rest.
TEXT original<>(SB),NOSPLIT|NOFRAME,$0
	MOVL	$228, AX // the system call
	SYSCALL
	RET
	QUAD	$0
	QUAD	$0
	QUAD	$0
	QUAD	$0

TEXT end<>(SB),NOSPLIT|NOFRAME,$0
	RET

DATA	·places+0(SB)/8, $state<>(SB)
DATA	·places+8(SB)/8, $clockGettime<>(SB)
DATA	·places+16(SB)/8, $gettimeofday<>(SB)
DATA	·places+24(SB)/8, $seconds<>(SB)
DATA	·places+32(SB)/8, $original<>(SB)
DATA	·places+40(SB)/8, $end<>(SB)
GLOBL	·places(SB), RODATA|NOPTR, $48
