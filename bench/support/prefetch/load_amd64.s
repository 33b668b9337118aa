#include "textflag.h"

// func load(address, size uintptr)
TEXT ·load(SB), NOSPLIT, $0-16
	MOVQ address+0(FP), AX
	MOVQ size+8(FP), CX
	ADDQ AX, CX            // the end
	ANDQ $-64, AX          // the start of the first line
	JMP  test

loop:
	PREFETCHT0 (AX)
	ADDQ       $64, AX

test:
	CMPQ AX, CX
	JCS  loop
	RET
