package synod.bench.report;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import synod.bench.load.Load;
import synod.bench.target.Machine;
import synod.cli.io.Table;

/** Prints a run's results as tables or JSON. */
public final class BenchReport extends Report {
  private static final List<Figure> COLUMNS =
      List.of(
          Figure.P50,
          Figure.P90,
          Figure.P99,
          Figure.P999,
          Figure.MAX,
          Figure.SERVER_CPU,
          Figure.CLIENT_CPU,
          Figure.FLUSHES,
          Figure.RESIDENT,
          Figure.PEAK_RESIDENT,
          Figure.ELECTIONS,
          Figure.FAILED);
  private static final List<Figure> COMPARED =
      List.of(Figure.RATE, Figure.P50, Figure.P99, Figure.CPU, Figure.FLUSHES);

  private final Results results;
  private final Setting setting;
  private final String base;

  /**
   * Conditions of the measurement.
   *
   * @param versions the versions of the targets' servers
   * @param description a human-readable summary of the other conditions
   */
  public record Setting(
      Machine machine, List<String> versions, String description, Map<String, Object> options) {}

  /**
   * @param base the baseline target; null for no comparison
   */
  public BenchReport(Results results, Setting setting, String base) {
    this.results = results;
    this.setting = setting;
    this.base = base;
  }

  @Override
  public void markIncomplete(String why) {
    results.markIncomplete(why);
  }

  @Override
  public List<String> shortfalls() {
    return results.shortfalls();
  }

  @Override
  public void printResults(PrintWriter out) {
    out.println("machine  " + setting.machine());
    out.println("stores   " + String.join(", ", setting.versions()));
    out.println("loads    " + setting.description());
    if (!results.measurements().isEmpty()) {
      out.println();
      out.println(table());
    }
    if (base != null && results.targets().contains(base) && results.targets().size() > 1) {
      out.println();
      out.println("Against " + base + ", round by round (median, least to most):");
      out.println(ratios());
    }
  }

  private String table() {
    List<List<String>> lines = new ArrayList<>();
    List<String> headings = new ArrayList<>(List.of("LOAD", "TARGET", "ROUNDS"));
    headings.addAll(List.of(Figure.RATE.heading(), "LEAST TO MOST"));
    COLUMNS.forEach(figure -> headings.add(figure.heading()));
    lines.add(headings);
    for (Load load : results.loads()) {
      for (String target : results.targets()) {
        int rounds = results.rounds(target, load).size();
        if (rounds > 0) {
          lines.add(line(load, target, rounds));
        }
      }
    }
    return Table.renderNumbers(lines, 2);
  }

  private List<String> line(Load load, String target, int rounds) {
    List<String> cells = new ArrayList<>(List.of(load.label(), target, Integer.toString(rounds)));
    Results.Spread rate = results.spread(target, load, Figure.RATE);
    cells.add(Figure.RATE.format(rate.median()));
    cells.add(Figure.RATE.format(rate.least()) + " to " + Figure.RATE.format(rate.most()));
    for (Figure figure : COLUMNS) {
      cells.add(figure.format(results.spread(target, load, figure).median()));
    }
    return cells;
  }

  private String ratios() {
    List<List<String>> lines = new ArrayList<>();
    List<String> headings = new ArrayList<>(List.of("LOAD", "TARGET"));
    COMPARED.forEach(figure -> headings.add(figure.heading().replaceAll(" (us|ms/1000)", "")));
    lines.add(headings);
    for (Load load : results.loads()) {
      for (String target : results.targets()) {
        if (!target.equals(base)) {
          List<String> cells = new ArrayList<>(List.of(load.label(), target));
          for (Figure figure : COMPARED) {
            cells.add(ratio(results.ratio(target, base, load, figure)));
          }
          lines.add(cells);
        }
      }
    }
    return Table.renderNumbers(lines, 2);
  }

  private static String ratio(Results.Spread spread) {
    return Double.isNaN(spread.median())
        ? "-"
        : String.format(
            Locale.ROOT, "%.2fx (%.2f to %.2f)", spread.median(), spread.least(), spread.most());
  }

  @Override
  public Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("machine", setting.machine().toMap());
    json.put("versions", setting.versions());
    json.put("options", setting.options());
    json.put("partial", !results.shortfalls().isEmpty());
    json.put("shortfalls", results.shortfalls());
    json.put("medians", medians());
    if (base != null) {
      json.put("ratios", ratioMaps());
    }
    json.put("rounds", results.measurements().stream().map(BenchReport::toMap).toList());
    return json;
  }

  private List<Map<String, Object>> medians() {
    List<Map<String, Object>> medians = new ArrayList<>();
    for (Load load : results.loads()) {
      for (String target : results.targets()) {
        int rounds = results.rounds(target, load).size();
        if (rounds > 0) {
          Map<String, Object> json = head(target, load);
          json.put("rounds", rounds);
          for (Figure figure : Figure.OF_ROUNDS) {
            json.put(figure.field(), jsonNumber(results.spread(target, load, figure).median()));
          }
          Results.Spread rate = results.spread(target, load, Figure.RATE);
          json.put("perSecondLeast", jsonNumber(rate.least()));
          json.put("perSecondMost", jsonNumber(rate.most()));
          medians.add(json);
        }
      }
    }
    return medians;
  }

  private List<Map<String, Object>> ratioMaps() {
    List<Map<String, Object>> ratios = new ArrayList<>();
    for (Load load : results.loads()) {
      for (String target : results.targets()) {
        if (!target.equals(base)) {
          Map<String, Object> json = head(target, load);
          json.put("to", base);
          for (Figure figure : COMPARED) {
            Results.Spread spread = results.ratio(target, base, load, figure);
            json.put(
                figure.field(),
                Double.isNaN(spread.median())
                    ? null
                    : Map.of(
                        "median", spread.median(), "least", spread.least(), "most", spread.most()));
          }
          ratios.add(json);
        }
      }
    }
    return ratios;
  }

  private static Map<String, Object> head(String target, Load load) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("target", target);
    json.put("operation", load.operation());
    json.put(
        load.isOpen() ? "rate" : "outstanding", load.isOpen() ? load.rate() : load.outstanding());
    json.put("clients", load.clients());
    if (load.varied() != null) {
      json.put(load.varied().name(), load.varied().value());
    }
    return json;
  }

  private static Map<String, Object> toMap(Measurement measurement) {
    Map<String, Object> json = head(measurement.target(), measurement.load());
    json.put("round", measurement.round());
    for (Figure figure : Figure.OF_ROUNDS) {
      json.put(figure.field(), jsonNumber(measurement.get(figure)));
    }
    return json;
  }
}
