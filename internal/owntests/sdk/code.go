package sdk

import "github.com/capsize-dev/capsize/internal/contract/project"

// This file has the library's machine code, with one instruction on each line. Go's assembler cannot supply it, because an executable of
// capsize needs the code of both architectures. It makes system calls directly, so it works with any C library.

// routine identifies a part of the code. Its number times [routineSize] is its address.
type routine int

const (
	// appendLine appends an array of iovec to the file at output. It takes the second and the third argument of writev.
	appendLine routine = iota
	// writeMessage appends its arguments, a pointer and a length, and then the newline of suffix.
	writeMessage
	// returnRandom asks the kernel, whose random numbers follow the seed in a simulation.
	returnRandom
	returnZero
	// stopFaults is the entry point of the executable. It appends prefix, the first argument and suffix.
	stopFaults
	routineCount
)

const routineSize = 0x80

// The code relies on the lengths of these texts, which follow the last routine in this order.
const (
	prefix = `{"` + stopFaultsKey + `":"`
	suffix = "\"}\n"
	output = project.SDKLibraryOutput + "\x00"
)

// machineCode has the instructions of each routine in hexadecimal.
type machineCode [routineCount][]string

var amd64Code = machineCode{
	appendLine: {
		"4989f0",         // mov r8, rsi
		"4989d1",         // mov r9, rdx
		"488d3d8e020000", // lea rdi, [rip+output]
		"be41040800",     // mov esi, 0x80441 (O_WRONLY|O_CREAT|O_APPEND|O_CLOEXEC)
		"bab6010000",     // mov edx, 0666
		"b802000000",     // mov eax, 2 (open)
		"0f05",           // syscall
		"89c7",           // mov edi, eax
		"4c89c6",         // mov rsi, r8
		"4c89ca",         // mov rdx, r9
		"b814000000",     // mov eax, 20 (writev)
		"0f05",           // syscall
		"b803000000",     // mov eax, 3 (close)
		"0f05",           // syscall
		"c3",             // ret
	},
	writeMessage: {
		"488d0513020000", // lea rax, [rip+suffix+2]
		"6a01",           // push 1
		"50",             // push rax
		"56",             // push rsi
		"57",             // push rdi
		"4889e6",         // mov rsi, rsp
		"ba02000000",     // mov edx, 2
		"e867ffffff",     // call appendLine
		"4883c420",       // add rsp, 32
		"c3",             // ret
	},
	returnRandom: {
		"50",         // push rax
		"4889e7",     // mov rdi, rsp
		"be08000000", // mov esi, 8
		"31d2",       // xor edx, edx
		"b83e010000", // mov eax, 318 (getrandom)
		"0f05",       // syscall
		"58",         // pop rax
		"c3",         // ret
	},
	returnZero: {
		"31c0", // xor eax, eax
		"c3",   // ret
	},
	stopFaults: {
		"488b742410",     // mov rsi, [rsp+16] (argv[1])
		"31d2",           // xor edx, edx
		"4885f6",         // test rsi, rsi
		"740a",           // jz done
		"803c1600",       // next: cmp byte ptr [rsi+rdx], 0
		"7404",           // jz done
		"ffc2",           // inc edx
		"ebf6",           // jmp next
		"488d057b000000", // done: lea rax, [rip+suffix]
		"6a03",           // push 3
		"50",             // push rax
		"52",             // push rdx
		"56",             // push rsi
		"488d0557000000", // lea rax, [rip+prefix]
		"6a18",           // push 24
		"50",             // push rax
		"4889e6",         // mov rsi, rsp
		"ba03000000",     // mov edx, 3
		"e8c7fdffff",     // call appendLine
		"31ff",           // xor edi, edi
		"b8e7000000",     // mov eax, 231 (exit_group)
		"0f05",           // syscall
	},
}

var arm64Code = machineCode{
	appendLine: {
		"e40301aa", // mov x4, x1
		"e50302aa", // mov x5, x2
		"600c8092", // mov x0, #-100 (AT_FDCWD)
		"61140070", // adr x1, output
		"228880d2", // mov x2, #0x441
		"0201a0f2", // movk x2, #8, lsl #16 (O_WRONLY|O_CREAT|O_APPEND|O_CLOEXEC)
		"c33680d2", // mov x3, #0666
		"080780d2", // mov x8, #56 (openat)
		"010000d4", // svc #0
		"e60300aa", // mov x6, x0
		"e10304aa", // mov x1, x4
		"e20305aa", // mov x2, x5
		"480880d2", // mov x8, #66 (writev)
		"010000d4", // svc #0
		"e00306aa", // mov x0, x6
		"280780d2", // mov x8, #57 (close)
		"010000d4", // svc #0
		"c0035fd6", // ret
	},
	writeMessage: {
		"e007bea9", // stp x0, x1, [sp, #-32]!
		"a0100050", // adr x0, suffix+2
		"210080d2", // mov x1, #1
		"e00701a9", // stp x0, x1, [sp, #16]
		"e1030091", // mov x1, sp
		"420080d2", // mov x2, #2
		"e7031eaa", // mov x7, x30
		"d9ffff97", // bl appendLine
		"ff830091", // add sp, sp, #32
		"e0005fd6", // ret x7
	},
	returnRandom: {
		"ff4300d1", // sub sp, sp, #16
		"e0030091", // mov x0, sp
		"010180d2", // mov x1, #8
		"020080d2", // mov x2, #0
		"c82280d2", // mov x8, #278 (getrandom)
		"010000d4", // svc #0
		"e00741f8", // ldr x0, [sp], #16
		"c0035fd6", // ret
	},
	returnZero: {
		"000080d2", // mov x0, #0
		"c0035fd6", // ret
	},
	stopFaults: {
		"e00b40f9", // ldr x0, [sp, #16] (argv[1])
		"010080d2", // mov x1, #0
		"a00000b4", // cbz x0, done
		"02686138", // next: ldrb w2, [x0, x1]
		"62000034", // cbz w2, done
		"21040091", // add x1, x1, #1
		"fdffff17", // b next
		"e2030010", // done: adr x2, suffix
		"630080d2", // mov x3, #3
		"e20fbfa9", // stp x2, x3, [sp, #-16]!
		"e007bfa9", // stp x0, x1, [sp, #-16]!
		"a2020010", // adr x2, prefix
		"030380d2", // mov x3, #24
		"e20fbfa9", // stp x2, x3, [sp, #-16]!
		"e1030091", // mov x1, sp
		"620080d2", // mov x2, #3
		"70ffff97", // bl appendLine
		"000080d2", // mov x0, #0
		"c80b80d2", // mov x8, #94 (exit_group)
		"010000d4", // svc #0
	},
}
