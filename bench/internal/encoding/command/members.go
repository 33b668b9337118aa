package command

import "github.com/consbench/consbench/bench/smr"

// MembersSize is the encoded size of a Members notice. It consists of the fixed part of an [Answer],
// with Index in the place of Term, followed by an encoded [smr.Membership].
const MembersSize = AnswerSize + smr.MembershipSize

// AppendMembers appends a Members notice.
func AppendMembers(dst []byte, from uint32, index uint64, m smr.Membership) []byte {
	return m.Append(appendNotice(dst, Members, from, 0, index))
}

// MembersOf returns the membership in the complete Members notice at the start of src. It returns an
// error if that is not a valid membership of a cluster with the given number of replicas.
func MembersOf(src []byte, replicas int) (smr.Membership, error) {
	return smr.ParseMembership(src[AnswerSize:MembersSize], replicas)
}
