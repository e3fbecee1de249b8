package synod.cli.io;

import java.util.concurrent.Callable;

/**
 * A command that another jar adds to the command line, found by {@link java.util.ServiceLoader}. It
 * needs a public constructor without arguments and picocli's annotations.
 */
public interface AddedCommand extends Callable<Integer> {}
