package x86

// cpuid returns EAX, EBX, ECX and EDX.
func cpuid(leaf, subleaf uint32, result *[4]uint32)

// identities caches the results, because the instruction is slow in a virtual machine.
var identities = map[[2]uint32][4]uint32{}

// Identify returns what cpuid reports to a simulated program. Unless [HasProfile], that is the real processor without the number of the
// core, and without the features whose results cannot be repeated. It is not safe for concurrent use.
func Identify(leaf, subleaf uint32) [4]uint32 {
	if HasProfile() {
		return identifyProfile(leaf, subleaf)
	}

	key := [2]uint32{leaf, subleaf}
	result, isKnown := identities[key]
	if isKnown {
		return result
	}

	cpuid(leaf, subleaf, &result)
	switch leaf {
	case 1:
		const rdrand = 1 << 30
		result[ebx] &= 1<<24 - 1 // the APIC ID
		result[ecx] &^= rdrand
	case 7:
		const hle, rtm, rdseed, waitpkg, rdpid = 1 << 4, 1 << 11, 1 << 18, 1 << 5, 1 << 22
		if subleaf == 0 {
			result[ebx] &^= hle | rtm | rdseed
			result[ecx] &^= waitpkg | rdpid
		}
	case 0xb, 0x1f, 0x80000026:
		result[edx] = 0 // the x2APIC ID
	case 0x8000001e:
		result[eax] = 0 // the IDs of the thread, the core and the node
		result[ebx] &^= 0xff
		result[ecx] &^= 0xff
	}
	identities[key] = result
	return result
}
