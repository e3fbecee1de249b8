package synod.torture.machine;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import synod.cli.io.CommandFailedException;
import synod.platform.concurrent.Causes;

/**
 * Delays the packets that one node sends to selected addresses, including the packets of existing
 * connections. Many kernels lack netem, so the packets are routed to a TUN device, and a Perl
 * process forwards them after the delay. The Perl process exits when its standard input is closed,
 * which also removes the device and its routes. If several lines of a node cover an address, only
 * the line with the most specific target applies.
 */
public final class DelayLine {
  /** The ioctl is TUNSETIFF with IFF_TUN and IFF_NO_PI. Socket option 25 is SO_BINDTODEVICE. */
  private static final String FORWARDER =
      """
      use Socket; use Time::HiRes qw(clock_gettime CLOCK_MONOTONIC);
      my ($millis, $device, $source, @targets) = @ARGV;
      open(my $tun, "+<", "/dev/net/tun") or die "/dev/net/tun: $!";
      ioctl($tun, 0x400454CA, my $request = pack("Z16 S x22", "delay$$", 0x1001)) or die "TUN: $!";
      socket(my $out, AF_INET, SOCK_RAW, 255) or die "raw socket: $!";
      setsockopt($out, SOL_SOCKET, 25, $device) or die "$device: $!";
      for ("link set delay$$ txqueuelen 10000 up", map { "route add $_ dev delay$$ src $source" } @targets) {
        system("ip $_") == 0 or die "ip $_";
      }
      $| = 1; print "ready\\n";
      my ($inputs, $count, @queue) = ("", 0);
      vec($inputs, $_, 1) = 1 for 0, fileno $tun;
      sub now { clock_gettime(CLOCK_MONOTONIC) }
      sub forward { my $p = (shift @queue)->[1]; send($out, $p, 0, pack_sockaddr_in(0, unpack("x16 a4", $p))) }
      while (1) {
        forward() and $count++ while @queue && $queue[0][0] <= now();
        next if select(my $ready = $inputs, undef, undef, @queue ? $queue[0][0] - now() : undef) < 1;
        last if vec($ready, 0, 1);
        sysread($tun, my $packet, 2048);
        push @queue, [now() + $millis / 1000, $packet] if ord($packet) >> 4 == 4;
      }
      forward() while @queue;
      print "$count\\n";
      """;

  private final Process process;
  private final BufferedReader output;

  /**
   * Starts delaying packets.
   *
   * @param targets the destination addresses or subnets
   * @throws CommandFailedException if this machine does not support delaying packets
   */
  public DelayLine(Network network, String node, List<String> targets, double millis) {
    List<String> command = new ArrayList<>(network.enter(node));
    command.addAll(List.of("perl", "-e", FORWARDER, Double.toString(millis)));
    command.addAll(List.of(Network.INSIDE, network.address(node)));
    command.addAll(targets);
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
      output = process.inputReader();
      String line = output.readLine();
      if (!"ready".equals(line)) {
        throw new CommandFailedException("packets cannot be delayed: " + line);
      }
    } catch (IOException e) {
      throw new CommandFailedException("packets cannot be delayed: " + Causes.message(e), e);
    }
  }

  /** Stops delaying packets, and loses the queued packets. Never fails. */
  void abort() {
    process.destroyForcibly().onExit().join();
  }

  /**
   * Delivers the queued packets, stops delaying packets, and returns the number of packets that
   * were delayed.
   */
  public long end() {
    try (output) {
      process.getOutputStream().close();
      long count = Long.parseLong(output.readLine());
      process.onExit().join();
      return count;
    } catch (IOException | NumberFormatException e) {
      throw new CommandFailedException(
          "the process that delays packets has failed: " + Causes.message(e), e);
    }
  }
}
