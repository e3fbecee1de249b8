package synod.benchmarks;

import picocli.CommandLine.Option;

/** Options for rounds that begin once the servers' JIT compilers are quiet. */
final class WarmRoundOptions extends RoundOptions {
  @Option(
      names = "--warm-up-passes",
      paramLabel = "N",
      defaultValue = "8",
      description =
          "Maximum number of warm-up passes over all loads. The warm-up ends earlier once the JIT compilers take at most 10%% of the servers' CPU time in every load (${DEFAULT-VALUE}).")
  int passes;

  @Override
  void check() {
    super.check();
    Checks.atLeast("--warm-up-passes", passes, 1);
  }
}
