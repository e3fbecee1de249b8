package synod.node.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.membership.Address;
import synod.membership.BootstrapResult;
import synod.membership.ChangeResult;
import synod.membership.ChangeResult.Ineligible;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.StateReason;
import synod.paxos.Role;

class AdviceTest {
  private static final Member N4 = new Member("n4", "lab", 7100, 7000, EnumSet.allOf(Role.class));
  private static final String OPTIONS = "--host lab --peer-port 7100 --client-port 7000\"";
  private static final Map<Class<?>, Object> SAMPLES =
      Map.ofEntries(
          Map.entry(String.class, "x"),
          Map.entry(int.class, 2),
          Map.entry(long.class, 2L),
          Map.entry(boolean.class, true),
          Map.entry(List.class, List.of()),
          Map.entry(Optional.class, Optional.empty()),
          Map.entry(Member.class, N4),
          Map.entry(Address.class, N4.address()),
          Map.entry(Ineligible.class, new Ineligible.Silent("x")),
          Map.entry(StateReason.class, StateReason.Simple.STARTING),
          Map.entry(
              MemberState.class,
              new MemberState(MemberState.Kind.FORMING, StateReason.Simple.STARTING)));

  @Test
  void everyReasonHasItsOwnWords() {
    Stream.of(
            all(StateReason.class).map(MemberAdvice::of),
            all(ChangeResult.Reason.class).map(AdviceTest::refusal),
            all(Ineligible.class).map(ChangeResult.CannotPromote::new).map(AdviceTest::refusal),
            all(BootstrapResult.Reason.class).map(AdviceTest::bootstrap))
        .forEach(texts -> assertThat(texts).isNotEmpty().doesNotHaveDuplicates());
  }

  @Test
  void commandsAreCompleteEnoughToBePasted() {
    assertThat(MemberAdvice.of(new StateReason.NotAMember(N4, false)))
        .contains("\"synod member add n4 --kind voter " + OPTIONS);
    assertThat(MemberAdvice.of(new StateReason.Misplaced(N4, new Address("old", 1))))
        .contains("recorded at old:1", "\"synod member update n4 " + OPTIONS);
    assertThat(MemberAdvice.of(new StateReason.DiskIsNotNamed("n4", false, false)))
        .endsWith("If the data is lost, run \"synod member replace n4\"");
  }

  @Test
  void bootstrapIsAdvisedOnlyWhereItCanHelpAndWithAWarning() {
    var tooFew = Optional.of(new StateReason.BootstrapQuorum(3, false));
    assertThat(MemberAdvice.of(new StateReason.SilentFounders(List.of("n4"), tooFew)))
        .contains("Start n4. Once 3 acceptors are up", "a second, empty cluster");
    assertThat(MemberAdvice.of(new StateReason.SilentFounders(List.of("n4"), Optional.empty())))
        .doesNotContain("bootstrap");
  }

  @Test
  void answersNameTheMembers() {
    assertThat(
            refusal(
                new ChangeResult.NoHealthyQuorum(
                    2, List.of("a"), List.of(new Ineligible.Lags("b", 7)))))
        .isEqualTo("2 acceptors must be healthy to continue, but only a is (b is 7 slots behind)");
    assertThat(bootstrap(new BootstrapResult.Formed(List.of("a", "b"), List.of("c"), 0)))
        .isEqualTo(
            "The cluster has formed from a, b. It tolerates no failure until c has started and caught up.");
  }

  private static String refusal(ChangeResult.Reason reason) {
    return ChangeAdvice.of(
        new ChangeResult(ChangeResult.Status.REFUSED, null, Optional.of(reason)));
  }

  private static String bootstrap(BootstrapResult.Reason reason) {
    return ChangeAdvice.of(new BootstrapResult(BootstrapResult.Status.REFUSED, reason), "n1");
  }

  /** Returns each constant and an instance of each record of a sealed type. */
  private static <T> Stream<T> all(Class<T> type) {
    if (type.isEnum()) {
      return Arrays.stream(type.getEnumConstants());
    } else if (type.isSealed()) {
      return Arrays.stream(type.getPermittedSubclasses())
          .flatMap(each -> all(each).map(type::cast));
    }
    var constructor = type.getConstructors()[0];
    Object[] arguments = Arrays.stream(constructor.getParameterTypes()).map(SAMPLES::get).toArray();
    try {
      return Stream.of(type.cast(constructor.newInstance(arguments)));
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
