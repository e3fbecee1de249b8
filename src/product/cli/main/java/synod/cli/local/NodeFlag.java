package synod.cli.local;

import java.util.Locale;

/** An option of {@code cluster start} that the nodes also get when they are restarted. */
public enum NodeFlag {
  VERBOSE,
  CHAOS,
  ALLOW_CHAOS;

  /** The name of the option of {@code synod node}, without its leading dashes. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
