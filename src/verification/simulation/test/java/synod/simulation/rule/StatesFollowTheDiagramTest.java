package synod.simulation.rule;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import synod.membership.MemberState.Kind;
import synod.testsupport.Repository;

class StatesFollowTheDiagramTest {
  private static final Pattern GROUP = Pattern.compile("state (\\w+) \\{([^}]*)}");
  private static final Pattern ARROW = Pattern.compile("(\\w+) --> (\\w+)");

  @Test
  void theDiagramShowsExactlyTheTransitionsThatTheSimulatorAllows() throws IOException {
    String page = Files.readString(Repository.path("docs/internals/membership.md"));
    int start = page.indexOf("stateDiagram");
    String diagram = page.substring(start, page.indexOf("```", start));
    Map<String, Set<Kind>> groups = new HashMap<>();
    for (Matcher group = GROUP.matcher(diagram); group.find(); ) {
      Set<Kind> inside = EnumSet.noneOf(Kind.class);
      ARROW
          .matcher(group.group(2))
          .results()
          .forEach(arrow -> inside.addAll(Set.of(kind(arrow.group(1)), kind(arrow.group(2)))));
      groups.put(group.group(1), inside);
    }

    Map<Kind, Set<Kind>> drawn = new HashMap<>();
    for (Matcher arrow = ARROW.matcher(diagram); arrow.find(); ) {
      for (Kind from : states(arrow.group(1), groups)) {
        drawn
            .computeIfAbsent(from, any -> EnumSet.noneOf(Kind.class))
            .addAll(states(arrow.group(2), groups));
      }
    }

    assertThat(drawn).isEqualTo(StatesFollowTheDiagram.ARROWS);
    assertThat(EnumSet.complementOf(EnumSet.copyOf(drawn.keySet())))
        .isEqualTo(StatesFollowTheDiagram.EXCEPTIONAL);
  }

  @Test
  void anEmptyDiskNeverVotesAtOnce() {
    assertThatThrownBy(
            () -> new StatesFollowTheDiagram().changedState(null, Kind.APPLYING, Kind.VOTING))
        .hasMessageStartingWith("states follow the diagram");
  }

  private static Set<Kind> states(String name, Map<String, Set<Kind>> groups) {
    return groups.containsKey(name) ? groups.get(name) : Set.of(kind(name));
  }

  private static Kind kind(String label) {
    return Kind.valueOf(label.toUpperCase(Locale.ROOT));
  }
}
