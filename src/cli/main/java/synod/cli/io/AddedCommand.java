package synod.cli.io;

import java.util.concurrent.Callable;

/**
 * A command that another jar adds to the command line. Implementations are found by {@link
 * java.util.ServiceLoader}, and need a public no-argument constructor and picocli's annotations.
 */
public interface AddedCommand extends Callable<Integer> {}
