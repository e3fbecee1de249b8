package synod.access.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl;

class CallerTest {
  /** A stream may stay open through any number of changes to the users and roles. */
  @Test
  void aCallerRetainsNoVersionOfTheUsersAndRoles() {
    assertThat(Caller.class.getDeclaredFields())
        .<Class<?>>extracting(Field::getType)
        .doesNotContain(AccessControl.class);
  }
}
