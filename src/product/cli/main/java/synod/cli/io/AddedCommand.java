package synod.cli.io;

import java.util.concurrent.Callable;

/**
 * A command for learning or testing, which the root command does not refer to, so that it may be in
 * another jar. Implementations are found by {@link java.util.ServiceLoader}, and need a public
 * no-argument constructor and picocli's annotations.
 */
public interface AddedCommand extends Callable<Integer> {}
