package synod.lab.demo;

import java.util.List;

/** The demo's data set: capital cities, each stored with its most recent visitor. */
final class DataSet {
  /** A key and its initial value. */
  record Item(String key, String value) {}

  static final List<Item> ITEMS =
      List.of(
          new Item("capital/austria", "Vienna"),
          new Item("capital/belgium", "Brussels"),
          new Item("capital/denmark", "Copenhagen"),
          new Item("capital/finland", "Helsinki"),
          new Item("capital/france", "Paris"),
          new Item("capital/germany", "Berlin"),
          new Item("capital/greece", "Athens"),
          new Item("capital/iceland", "Reykjavik"),
          new Item("capital/ireland", "Dublin"),
          new Item("capital/italy", "Rome"),
          new Item("capital/netherlands", "Amsterdam"),
          new Item("capital/norway", "Oslo"),
          new Item("capital/poland", "Warsaw"),
          new Item("capital/portugal", "Lisbon"),
          new Item("capital/spain", "Madrid"),
          new Item("capital/sweden", "Stockholm"));

  private DataSet() {}
}
