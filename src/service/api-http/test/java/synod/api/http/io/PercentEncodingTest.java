package synod.api.http.io;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Any bytes can be encoded in a URL and decoded again. */
class PercentEncodingTest {
  @Property
  void encodingAndDecodingReturnTheSameBytes(@ForAll byte[] bytes) {
    String encoded = PercentEncoding.encode(bytes);

    assertThat(encoded).matches("[A-Za-z0-9._~%-]*");
    assertThat(PercentEncoding.decodePath(encoded)).isEqualTo(bytes);
    assertThat(PercentEncoding.decodeQuery(encoded)).isEqualTo(bytes);
  }

  @Example
  void aPlusIsASpaceInQueriesOnly() {
    assertThat(PercentEncoding.decodePath("a+b")).asString().isEqualTo("a+b");
    assertThat(PercentEncoding.decodeQuery("a+b")).asString().isEqualTo("a b");
  }

  @Example
  void invalidEncodingsAreRefused() {
    for (String wrong : new String[] {"%", "a%2", "%g0", "%-1", "a%zz"}) {
      assertThatThrownBy(() -> PercentEncoding.decodePath(wrong))
          .as(wrong)
          .isInstanceOf(Problem.class)
          .hasMessageContaining("bad percent-encoding");
    }
  }
}
