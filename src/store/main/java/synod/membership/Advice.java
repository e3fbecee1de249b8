package synod.membership;

/** Remedies that several states name. They must hold for every launcher. */
final class Advice {
  static final String LOST_MAJORITY =
      "Start the other members. If their disks are lost too, see \"Recover from the loss of a majority\" in docs/operations.md";

  static final String REPAIRS_ARE_OFF =
      "Automatic repairs are off. Stop the node, empty its data directory, start it, and run \"synod member replace\"";

  private Advice() {}
}
