package synod.access.users;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.AccessControl;
import synod.model.internal.Principal;

/**
 * Issues and verifies the tokens that users get when they log in. Tokens are signed with a key from
 * the replicated state, so that every node accepts them, even after a restart. The signature covers
 * the cluster ID, because a cluster restored from a backup has the same key as the original
 * cluster. A token expires one TTL after it was issued or last used on this node. Confined to the
 * event loop.
 *
 * <p>No library for tokens is used, because only Synod reads them, and each use extends their life.
 * The JDK computes their signatures.
 */
public final class UserTokens {
  private static final int VERSION = 1;
  private static final String ALGORITHM = "HmacSHA256";
  private static final int SIGNATURE_BYTES = 32;

  /** Maximum heap for the tokens whose last use is remembered: about 10,000 with short names. */
  private static final int MAX_USED_BYTES = 4 << 20;

  /** The heap of a remembered token, without the characters of the token and the user's name. */
  private static final int USE_BYTES = 220;

  private final Duration ttl;
  private final LongSupplier wallMillis;
  private final Supplier<String> clusterId;

  /** Tokens that were valid when they were last used, least recently used first. */
  private final Map<String, Use> used = new LinkedHashMap<>(16, 0.75f, true);

  private long usedBytes;

  private record Use(Principal principal, byte[] key, long atMillis) {}

  /**
   * @param wallMillis the wall-clock time, on which all nodes roughly agree
   * @param clusterId supplies null until the cluster has formed
   */
  public UserTokens(Duration ttl, LongSupplier wallMillis, Supplier<String> clusterId) {
    this.ttl = ttl;
    this.wallMillis = wallMillis;
    this.clusterId = clusterId;
  }

  /** Issues a token to a user whose password has been verified. */
  public String issue(Principal principal, AccessControl access) {
    byte[] content =
        new ByteWriter()
            .oneByte(VERSION)
            .varint(wallMillis.getAsLong())
            .varint(principal.credentialRevision())
            .raw(principal.user().getBytes(UTF_8))
            .toBytes();
    byte[] token = Arrays.copyOf(content, content.length + SIGNATURE_BYTES);
    System.arraycopy(
        signature(content, access.tokenKey()), 0, token, content.length, SIGNATURE_BYTES);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(token);
  }

  /** The token's user, or {@link Principal#NOBODY} if the token is invalid or has expired. */
  public Principal of(String token, AccessControl access) {
    long now = wallMillis.getAsLong();
    Use last = used.get(token);
    if (last == null || !Arrays.equals(last.key(), access.tokenKey())) {
      last = read(token, access.tokenKey());
    }
    if (last == null || now - last.atMillis() > ttl.toMillis()) {
      forget(token);
      return Principal.NOBODY;
    }
    if (used.put(token, new Use(last.principal(), last.key(), now)) == null) {
      usedBytes += heapOf(token);
      while (usedBytes > MAX_USED_BYTES) {
        forget(used.keySet().iterator().next());
      }
    }
    return last.principal();
  }

  private void forget(String token) {
    usedBytes -= used.remove(token) == null ? 0 : heapOf(token);
  }

  /** A token contains its user's name, whose characters may take two bytes each. */
  private static long heapOf(String token) {
    return USE_BYTES + 3L * token.length();
  }

  private @Nullable Use read(String token, byte[] key) {
    try {
      byte[] bytes = Base64.getUrlDecoder().decode(token);
      int length = Math.max(0, bytes.length - SIGNATURE_BYTES);
      byte[] content = Arrays.copyOf(bytes, length);
      byte[] signature = Arrays.copyOfRange(bytes, length, bytes.length);
      if (key.length == 0 || !MessageDigest.isEqual(signature, signature(content, key))) {
        return null;
      }
      ByteReader from = new ByteReader(content);
      from.version(VERSION, "the token");
      long atMillis = from.varint();
      long since = from.varint();
      return new Use(new Principal(new String(from.rest(), UTF_8), since), key, atMillis);
    } catch (IllegalArgumentException | CodecException e) {
      return null; // The token was not issued by this class.
    }
  }

  private byte[] signature(byte[] content, byte[] key) {
    try {
      Mac mac = Mac.getInstance(ALGORITHM);
      mac.init(new SecretKeySpec(key, ALGORITHM));
      mac.update(String.valueOf(clusterId.get()).getBytes(UTF_8));
      return mac.doFinal(content);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has " + ALGORITHM, e);
    }
  }
}
