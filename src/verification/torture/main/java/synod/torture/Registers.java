package synod.torture;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import synod.checker.history.Bytes;

/**
 * The small set of keys shared by all clients. A key is replaced after a fixed number of
 * operations, or when a write to it has an unknown outcome. Replacing keys limits the cost of the
 * linearizability check. That cost grows with the number of operations on a key, and grows much
 * faster with the number of unknown outcomes. Thread-safe.
 */
public final class Registers {
  static final int KEYS = 8;

  /** Number of operations after which a key is replaced. */
  private static final int OPERATIONS_PER_KEY = 300;

  private final int[] generation = new int[KEYS];
  private final int[] uses = new int[KEYS];

  /** A register's index, and the generation of its current key. */
  record Register(int place, int generation) {
    Bytes key() {
      return Bytes.utf8("register-" + place + "/" + generation);
    }
  }

  synchronized Register draw(Random random) {
    int place = random.nextInt(KEYS);
    if (++uses[place] > OPERATIONS_PER_KEY) {
      replace(place);
    }
    return new Register(place, generation[place]);
  }

  /** Replaces the register's key with a new key, unless the key has already been replaced. */
  synchronized void retire(Register register) {
    if (generation[register.place()] == register.generation()) {
      replace(register.place());
    }
  }

  private void replace(int place) {
    generation[place]++;
    uses[place] = 1;
  }

  /** The keys in use. */
  synchronized List<Register> current() {
    return IntStream.range(0, KEYS).mapToObj(i -> new Register(i, generation[i])).toList();
  }
}
