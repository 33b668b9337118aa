#include "textflag.h"

// The method is that of V. Gopal et al., "Fast CRC Computation for Generic Polynomials Using
// PCLMULQDQ Instruction", Intel 2009: what was read so far stays congruent, modulo the polynomial,
// to a few 128-bit remainders. To move a remainder D bits on, its halves are multiplied by
// x^(D+32) and x^(D-32) mod P; the constants are these, reflected and shifted left by one.

DATA by256<>+0(SB)/8, $0x0dcb17aa4
DATA by256<>+8(SB)/8, $0x0b9e02b86
GLOBL by256<>(SB), RODATA|NOPTR, $16

DATA by64<>+0(SB)/8, $0x0740eef02
DATA by64<>+8(SB)/8, $0x09e4addf8
GLOBL by64<>(SB), RODATA|NOPTR, $16

DATA by16<>+0(SB)/8, $0x0f20c0dfe
DATA by16<>+8(SB)/8, $0x14cd00bd6
GLOBL by16<>(SB), RODATA|NOPTR, $16

// FOLD moves the remainders in acc on by what k says, and adds next.
#define FOLD(acc, k, next, tmp) \
	VPCLMULQDQ $0x11, k, acc, tmp   \
	VPCLMULQDQ $0x00, k, acc, acc   \
	VPTERNLOGD $0x96, next, tmp, acc

// func fold(crc uint32, dst *byte, data []byte) uint32
//
// It takes steps of 256, 64, 8 and 1 bytes. BX is the offset of the next step, and CX is the number
// of bytes that are left.
TEXT ·fold(SB), NOSPLIT, $0-44
	MOVL crc+0(FP), AX
	MOVQ dst+8(FP), DI
	MOVQ data_base+16(FP), SI
	MOVQ data_len+24(FP), CX
	NOTL AX
	XORL BX, BX
	CMPQ CX, $128
	JLT  by8

	// Z0 holds four remainders. The checksum so far is added to the first bytes.
	VMOVDQU64       (SI), Z10
	VMOVD           AX, X0
	VPXORQ          Z10, Z0, Z0
	VBROADCASTI32X4 by64<>(SB), Z9
	CMPQ            CX, $512
	JLT             store64

	// Long inputs use twelve more remainders, in Z1 to Z3.
	VBROADCASTI32X4 by256<>(SB), Z8
	VMOVDQU64       64(SI), Z11
	VMOVDQU64       128(SI), Z12
	VMOVDQU64       192(SI), Z13
	VMOVDQA64       Z11, Z1
	VMOVDQA64       Z12, Z2
	VMOVDQA64       Z13, Z3
	JMP             store256

step256:
	VMOVDQU64 (SI)(BX*1), Z10
	VMOVDQU64 64(SI)(BX*1), Z11
	VMOVDQU64 128(SI)(BX*1), Z12
	VMOVDQU64 192(SI)(BX*1), Z13
	FOLD(Z0, Z8, Z10, Z4)
	FOLD(Z1, Z8, Z11, Z5)
	FOLD(Z2, Z8, Z12, Z6)
	FOLD(Z3, Z8, Z13, Z7)

store256:
	TESTQ     DI, DI
	JEQ       next256
	VMOVDQU64 Z10, (DI)(BX*1)
	VMOVDQU64 Z11, 64(DI)(BX*1)
	VMOVDQU64 Z12, 128(DI)(BX*1)
	VMOVDQU64 Z13, 192(DI)(BX*1)

next256:
	ADDQ $256, BX
	SUBQ $256, CX
	CMPQ CX, $256
	JGE  step256
	FOLD(Z0, Z9, Z1, Z4)
	FOLD(Z0, Z9, Z2, Z4)
	FOLD(Z0, Z9, Z3, Z4)
	CMPQ CX, $64
	JLT  reduce

step64:
	VMOVDQU64 (SI)(BX*1), Z10
	FOLD(Z0, Z9, Z10, Z4)

store64:
	TESTQ     DI, DI
	JEQ       next64
	VMOVDQU64 Z10, (DI)(BX*1)

next64:
	ADDQ $64, BX
	SUBQ $64, CX
	CMPQ CX, $64
	JGE  step64

reduce:
	VMOVDQU       by16<>(SB), X8
	VEXTRACTI32X4 $1, Z0, X1
	VEXTRACTI32X4 $2, Z0, X2
	VEXTRACTI32X4 $3, Z0, X3
	FOLD(X0, X8, X1, X4)
	FOLD(X0, X8, X2, X4)
	FOLD(X0, X8, X3, X4)

	// The checksum of the last remainder equals that of all bytes so far.
	VMOVQ   X0, DX
	VPEXTRQ $1, X0, R8
	VZEROUPPER
	XORL    AX, AX
	CRC32Q  DX, AX
	CRC32Q  R8, AX

by8:
	CMPQ CX, $8
	JLT  by1

step8:
	MOVQ   (SI)(BX*1), DX
	CRC32Q DX, AX
	TESTQ  DI, DI
	JEQ    next8
	MOVQ   DX, (DI)(BX*1)

next8:
	ADDQ $8, BX
	SUBQ $8, CX
	CMPQ CX, $8
	JGE  step8

by1:
	TESTQ CX, CX
	JEQ   done

step1:
	MOVBLZX (SI)(BX*1), DX
	CRC32B  DX, AX
	TESTQ   DI, DI
	JEQ     next1
	MOVB    DX, (DI)(BX*1)

next1:
	INCQ BX
	DECQ CX
	JNE  step1

done:
	NOTL AX
	MOVL AX, ret+40(FP)
	RET
