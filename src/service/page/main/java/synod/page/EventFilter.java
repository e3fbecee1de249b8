package synod.page;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.Problem;
import synod.api.http.io.RequestTarget;

/**
 * Selects the events that match all of a reader's parameters. Events about the stream itself are
 * always sent.
 */
record EventFilter(Set<String> kinds, Set<String> nodes, long slot, @Nullable String key)
    implements Predicate<StreamEvent> {

  /**
   * @throws Problem if a parameter is invalid
   */
  static EventFilter of(RequestTarget target) {
    return new EventFilter(
        list(target, "kind"),
        list(target, "node"),
        target.number("slot", 1, Long.MAX_VALUE, 0),
        target.text("key"));
  }

  @Override
  public boolean test(StreamEvent event) {
    return (kinds.isEmpty() || kinds.contains(event.kind()))
        && (nodes.isEmpty() || nodes.contains(event.node()))
        && (slot == 0 || event.from() <= slot && slot <= event.upTo())
        && (key == null || event.keys().contains(key));
  }

  private static Set<String> list(RequestTarget target, String name) {
    String text = target.text(name);
    // A tree, because a client can choose names whose hash codes collide.
    return text == null ? Set.of() : new TreeSet<>(List.of(text.split(",")));
  }
}
