package synod.cli.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import synod.cli.Main;
import synod.cli.io.Streams;

/** A command's exit code, its output, and its messages with each on one line. */
record Ended(int exitCode, String out, String err) {
  static Ended run(byte[] input, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    StringWriter err = new StringWriter();
    Streams streams = new Streams(new ByteArrayInputStream(input), out, Streams.Format.RAW);
    int exitCode =
        Main.commandLineFor(streams, arguments).setErr(new PrintWriter(err)).execute(arguments);
    return new Ended(exitCode, out.toString(UTF_8), err.toString().replaceAll("\\R  ", " "));
  }
}
