package synod.node.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.node.security.ClientTls;
import synod.node.security.Tls;
import synod.platform.io.SslContexts;

/**
 * Reads and validates {@code synod.security.client-tls}. Reports problems to its {@link Settings}
 * and continues, so its result is valid only if there are none.
 */
final class ClientTlsReader {
  static final String PATH = "synod.security.client-tls";

  private static final String MIN = PATH + ".min-version";
  private static final String MAX = PATH + ".max-version";
  private static final String SUITES = PATH + ".cipher-suites";
  private static final String TLS_1_2 = "TLS1.2";
  private static final String TLS_1_3 = "TLS1.3";
  private static final Pattern VERSION = Pattern.compile("TLS1\\.[23]");

  private final Settings settings;
  private final ClientTls.Sources files;

  /**
   * @param file maps a setting to the path that it contains, or to null if the setting is empty
   */
  ClientTlsReader(Settings settings, Function<String, Path> file, boolean keyMayBeOpen) {
    this.settings = settings;
    files =
        new ClientTls.Sources(
            file.apply(PATH + ".certificate"),
            file.apply(PATH + ".key"),
            file.apply(PATH + ".ca"),
            file.apply(PATH + ".crl"),
            keyMayBeOpen);
  }

  /**
   * @param node the peer TLS configuration
   */
  Optional<ClientTls> read(Optional<Tls> node) {
    ClientTls.Policy policy = policy();
    boolean checksClients = policy.requiresCertificate() || files.crl() != null;
    if ((files.certificate() == null) != (files.key() == null)) {
      settings.problem(PATH, "needs both certificate and key");
    } else if (files.certificate() != null && files.ca() == null && checksClients) {
      settings.problem(PATH, "crl and require-certificate need ca");
    } else if (files.certificate() != null || node.isPresent()) {
      try {
        return Optional.of(new ClientTls(node, files, policy));
      } catch (IOException e) {
        settings.problem(PATH, e);
      }
    } else if ((checksClients || files.ca() != null) && settings.valid(SecurityReader.TLS)) {
      settings.problem(
          PATH,
          names -> "needs certificate and key, here or in " + names.apply(SecurityReader.TLS));
    }
    return Optional.empty();
  }

  private ClientTls.Policy policy() {
    String min = settings.text(MIN, VERSION, TLS_1_2 + " or " + TLS_1_3);
    String max = settings.text(MAX, VERSION, TLS_1_2 + " or " + TLS_1_3);
    if (settings.valid(MIN, MAX) && min.compareTo(max) > 0) {
      settings.problem(MIN, names -> min + " is above " + names.apply(MAX) + ", " + max);
    }
    Set<String> protocols =
        Stream.of(min, max).map(each -> each.replace("TLS", "TLSv")).collect(Collectors.toSet());
    return new ClientTls.Policy(
        settings.flag(PATH + ".require-certificate"),
        protocols,
        cipherSuites(min, max),
        SecurityReader.allowedNames(settings, PATH));
  }

  private List<String> cipherSuites(String min, String max) {
    List<String> wanted = settings.words(SUITES);
    if (wanted.isEmpty()) {
      return wanted;
    }
    List<String> known =
        List.of(
            SslContexts.create(null, SslContexts.trust(List.of()))
                .getSupportedSSLParameters()
                .getCipherSuites());
    Set<String> suites = new LinkedHashSet<>();
    List<String> unusable = new ArrayList<>();
    for (String suite : wanted) {
      // Go, and therefore etcd, names these cipher suites without the _SHA256 suffix.
      String name = suite.endsWith("CHACHA20_POLY1305") ? suite + "_SHA256" : suite;
      if (!known.contains(name) || name.endsWith("_SCSV")) {
        unusable.add("this JVM doesn't have " + suite);
      } else if (isForTls13(name) ? max.equals(TLS_1_2) : min.equals(TLS_1_3)) {
        unusable.add(suite + " needs a TLS version that is turned off");
      } else {
        suites.add(name);
      }
    }
    // The list says what is allowed, so fewer suites are safe.
    if (suites.isEmpty()) {
      settings.problem(SUITES, "no suite can be used: " + String.join(", and ", unusable));
    } else if (!unusable.isEmpty()) {
      settings.warnIfGiven(SUITES, "some suites are not used: " + String.join(", and ", unusable));
    }
    // As with etcd, a list of TLS 1.2 suites does not turn TLS 1.3 off.
    if (wanted.stream().noneMatch(ClientTlsReader::isForTls13)) {
      known.stream().filter(ClientTlsReader::isForTls13).forEach(suites::add);
    }
    return List.copyOf(suites);
  }

  private static boolean isForTls13(String suite) {
    return suite.startsWith("TLS_AES_") || suite.startsWith("TLS_CHACHA20_");
  }
}
