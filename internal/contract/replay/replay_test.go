package replay

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"
)

// simulate runs a function as if it were a simulation with an order, whose load begins at once.
func simulate(t *testing.T, o Order, run func()) {
	t.Helper()
	defer func() {
		order = Order{}
		active = false
		origin = 0
		forked = false
	}()
	order = o
	active = true
	synctest.Test(t, func(*testing.T) {
		Begin(time.Now())
		run()
	})
}

// draws returns one random number for each of the first four seconds of a simulation.
func draws(t *testing.T, o Order) (numbers [4]uint64) {
	t.Helper()
	simulate(t, o, func() {
		rng := Rand(1, 2)
		for i := range numbers {
			numbers[i] = rng.Uint64()
			time.Sleep(time.Second)
		}
	})
	return numbers
}

func TestAFutureChangesOnlyLaterNumbers(t *testing.T) {
	plain := rand.New(rand.NewPCG(1, 2))
	original := draws(t, Order{})
	one := draws(t, Order{Future: 1, ForkAt: 2 * time.Second})
	other := draws(t, Order{Future: 2, ForkAt: 2 * time.Second})

	for i := range original {
		isPast := i < 2
		if original[i] != plain.Uint64() || (one[i] == original[i]) != isPast || (one[i] == other[i]) != isPast {
			t.Errorf("at %d s: %d in the run, and %d and %d in two futures", i, original[i], one[i], other[i])
		}
	}
	if again := draws(t, Order{Future: 1, ForkAt: 2 * time.Second}); again != one {
		t.Errorf("one future drew %v and then %v", one, again)
	}
}

func TestWithholdsOneDirectionOfOneConnection(t *testing.T) {
	n1 := Endpoint{"n1", 4000}
	n2 := Endpoint{"n2", 80}
	stream := Stream{From: NameOf("n1"), FromPort: 4000, To: NameOf("n2"), ToPort: 80}
	simulate(t, Order{Withhold: stream, WithholdAt: time.Second, WithholdFrom: 7, EndAt: 3 * time.Second, FinalReads: true}, func() {
		for _, want := range []time.Duration{0, 2 * time.Second, time.Second, 0} {
			if got := Withholds(7, n1, n2); got != want {
				t.Errorf("a message waits for %s, want %s", got, want)
			}
			if Withholds(7, n2, n1)+Withholds(7, Endpoint{"n1", 4001}, n2)+Withholds(7, Endpoint{"n10", 4000}, n2)+Withholds(7, Endpoint{"n", 4000}, n2) != 0 {
				t.Error("a message of another stream is withheld")
			}
			if Withholds(6, n1, n2) != 0 {
				t.Error("an earlier message is withheld")
			}
			time.Sleep(time.Second)
		}

		// The message could otherwise still cause the violation while the cluster shuts down.
		order.FinalReads = false
		if Withholds(7, n1, n2) == 0 {
			t.Error("a message is delivered after the load, although no final reads follow")
		}
	})
}
