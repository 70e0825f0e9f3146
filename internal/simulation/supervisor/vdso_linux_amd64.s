#include "go_asm.h"
#include "textflag.h"

// These functions never run in this process. They are copied into the vDSO of supervised programs, and follow the C calling convention.

// ENTER points R8 to the shared page, or jumps to slow if the thread has used up its readings.
#define ENTER \
	MOVQ $const_pageAddress, R8 \
	DECQ sharedPage_readingsLeft(R8) \
	JS   slow

// READ leaves the seconds of a clock in AX, and the nanoseconds in DX.
#define READ(clock) \
	INCQ sharedPage_readings(R8)(clock*8) \
	ADDQ $const_readingCost, sharedPage_now(R8) \
	MOVQ sharedPage_now(R8), AX \
	ADDQ sharedPage_offsets(R8)(clock*8), AX \
	XORL DX, DX \
	MOVL $1000000000, CX \
	DIVQ CX

TEXT clockGettime<>(SB), NOSPLIT|NOFRAME, $0
	MOVL DI, DI
	CMPL DI, $const_clockCount
	JAE  slow
	ENTER
	READ(DI)
	MOVQ AX, (SI)
	MOVQ DX, 8(SI)
	XORL AX, AX
	RET

slow:
	MOVL $228, AX
	SYSCALL
	RET

TEXT gettimeofday<>(SB), NOSPLIT|NOFRAME, $0
	TESTQ SI, SI
	JZ    zoneDone
	MOVQ  $0, (SI)

zoneDone:
	TESTQ DI, DI
	JZ    done
	ENTER
	XORL  R9, R9
	READ(R9)
	MOVQ  AX, (DI)
	MOVL  DX, AX
	XORL  DX, DX
	MOVL  $1000, CX
	DIVL  CX
	MOVQ  AX, 8(DI)

done:
	XORL AX, AX
	RET

slow:
	MOVL $96, AX
	SYSCALL
	RET

TEXT time<>(SB), NOSPLIT|NOFRAME, $0
	ENTER
	XORL  R9, R9
	READ(R9)
	TESTQ DI, DI
	JZ    done
	MOVQ  AX, (DI)

done:
	RET

slow:
	MOVL $201, AX
	SYSCALL
	RET

TEXT getcpu<>(SB), NOSPLIT|NOFRAME, $0
	TESTQ DI, DI
	JZ    cpuDone
	MOVL  $0, (DI)

cpuDone:
	TESTQ SI, SI
	JZ    done
	MOVL  $0, (SI)

done:
	XORL AX, AX
	RET

// The filter lets the first call through, and stops the thread at the second, with the result as its argument.
TEXT injector<>(SB), NOSPLIT|NOFRAME, $0
	SYSCALL
	MOVQ AX, DI
	MOVL $162, AX
	SYSCALL

// func vdsoCode(to *[functionCount]*[functionSize]byte)
TEXT ·vdsoCode(SB), NOSPLIT, $0-8
	MOVQ to+0(FP), DI
	LEAQ injector<>(SB), AX
	MOVQ AX, (DI)
	LEAQ clockGettime<>(SB), AX
	MOVQ AX, 8(DI)
	LEAQ gettimeofday<>(SB), AX
	MOVQ AX, 16(DI)
	LEAQ time<>(SB), AX
	MOVQ AX, 24(DI)
	LEAQ getcpu<>(SB), AX
	MOVQ AX, 32(DI)
	RET
