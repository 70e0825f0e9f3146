package faultname

// The selectors that choose nodes, and the shapes that only a partition has. Package nemesis says what they mean.
const (
	One         = "one"
	Minority    = "minority"
	Majority    = "majority"
	Leader      = "leader"
	LeaderOrOne = "leader-or-one"
	All         = "all"

	MajoritiesRing = "majorities-ring"
	Bridge         = "bridge"
	OneWay         = "one-way"
	Mixed          = "mixed"
)

// Selectors returns the words that choose the nodes of a fault in any cluster.
func Selectors() []string { return []string{One, Minority, Majority, Leader, LeaderOrOne, All} }

// Shapes returns the words that choose the links of a partition in any cluster.
func Shapes() []string {
	return []string{One, Minority, Majority, Leader, LeaderOrOne, MajoritiesRing, Bridge, OneWay, Mixed}
}

// Standard stands for the standard faults in a plan.
const Standard = "standard"
