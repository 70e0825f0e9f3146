#include "textflag.h"

// block is the patch for arm64: everything in one function, because the assembler's addresses of other functions do not
// survive a copy. The places that others need are at fixed offsets.
TEXT block<>(SB),NOSPLIT|NOFRAME,$0
	JMP	gettime // +0: clock_gettime, R0 is the clock, R1 where the time goes
	JMP	timeofday // +4: gettimeofday, R0 is where the time goes, R1 the time zone
	WORD	$0
	WORD	$0
state: // +16: bytes to the values in force, two sets of base, rate, offset, and the mark
	DWORD	$8
	DWORD	$0
	DWORD	$0
	DWORD	$0
	DWORD	$0
	DWORD	$0
	DWORD	$0
	DWORD	$0x2e657a6973706163
original: // +80: replaced by the two first instructions of the vDSO's function, and a jump to its rest
	MOVD	$113, R8
	SVC
	RET
	WORD	$0
gettime:
	CBZW	R0, wall // CLOCK_REALTIME
	CMPW	$5, R0 // CLOCK_REALTIME_COARSE
	BNE	original
wall:
	STP.W	(R1, R30), -16(RSP)
	BL	original
	LDP.P	16(RSP), (R1, R30)
	CBNZW	R0, done
	LDP	(R1), (R2, R3)
	MOVD	$1000000000, R4
	MADD	R4, R3, R2, R2 // nanoseconds
	ADR	state, R5
	MOVD	(R5), R6
	ADD	R6, R5
	MOVD	0(R5), R6
	SUB	R6, R2, R6 // since base
	MOVD	8(R5), R7
	MUL	R7, R6, R8
	SMULH	R7, R6, R9
	EXTR	$32, R8, R9, R8 // times the rate, which has 32 binary places
	ADD	R8, R2
	MOVD	16(R5), R8
	ADD	R8, R2
	UDIV	R4, R2, R3
	MSUB	R4, R2, R3, R4
	STP	(R3, R4), (R1)
	MOVD	$0, R0
done:
	RET
timeofday:
	CBZ	R0, zone
	STP.W	(R0, R30), -32(RSP)
	MOVD	R1, 16(RSP)
	MOVD	R0, R1
	MOVD	$0, R0
	BL	gettime
	LDP	(RSP), (R0, R30)
	MOVD	16(RSP), R1
	ADD	$32, RSP
	MOVD	8(R0), R2
	MOVD	$1000, R3
	UDIV	R3, R2, R2
	MOVD	R2, 8(R0)
	CBZ	R1, fine
zone:
	MOVD	$0, R0
	MOVD	$169, R8 // the system call
	SVC
fine:
	MOVD	$0, R0
	RET

TEXT end<>(SB),NOSPLIT|NOFRAME,$0
	RET

DATA	·places+0(SB)/8, $block<>(SB)
DATA	·places+8(SB)/8, $end<>(SB)
GLOBL	·places(SB), RODATA|NOPTR, $16
