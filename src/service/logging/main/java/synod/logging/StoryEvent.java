package synod.logging;

import org.slf4j.helpers.MessageFormatter;

/**
 * The events that {@code synod cluster logs} recognizes. A node writes each with its format, and
 * the command reads the arguments back with the same format, so a sentence may be reworded here.
 *
 * <p>The first argument is the node, and the arguments that begin a line are single words. A line
 * that fits several formats belongs to the first of them.
 */
public enum StoryEvent {
  STARTING("{} is starting with the data in {}"),
  SERVES("{} serves at {}"),
  STOPPED("{} has stopped"),
  ROLE_STOPPED("{} {} is stopped by chaos for {}"),
  ROLE_RESTARTED("{} {} is restarted by its supervisor{}"),
  ROLE_UP("{} {} is up{}"),
  JOINED("{} has joined the cluster, and votes"),
  JOINED_AKKA("{} has joined the Akka cluster through {}"),
  REPAIRED("{} is repaired: its new disk has replaced the lost one, and it votes again"),
  REACHES_ALL("{} can reach all members"),
  REACHES_ALL_EXCEPT("{} can reach all members except {}"),
  SEES_HEALTH("{} sees that {}"),
  EPOCH_BEGAN("{}: epoch {} begins, with the acceptors {}"),
  PREPARES("{} prepares ballot {} from slot {}: {}"),
  LEADS("{} leads at ballot {} with the promises of {}, and {}"),
  STEPS_DOWN("{} steps down from ballot {}: {}"),
  COUNTED("{} learns that {} is chosen in slot {} at {}, by counting the votes itself"),
  CHOSEN("{} learns that {} is chosen in slot {} at {} {}"),
  MISSED("{} acceptor has missed {}, which a quorum of the other acceptors has chosen"),
  SNAPSHOT_INSTALLED("{} has installed a snapshot of slot {}"),
  SKIPPED("{} skips {} in slot {}, because {}"),
  WITHOUT_EFFECT("{} evaluates {} from slot {}: {}"),
  ANSWERED("{} answers {} with {} after {} ms");

  private final String format;

  StoryEvent(String format) {
    this.format = format;
  }

  /** The format for {@link Log}. */
  public String format() {
    return format;
  }

  /** Returns the message for these arguments. */
  public String message(Object... arguments) {
    return MessageFormatter.basicArrayFormat(format, arguments);
  }
}
