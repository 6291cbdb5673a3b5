package io.holdfast.lock.spring.internal.fencing;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes connections that look like one database, but commit in several. The token's row can
 * then be free again before the data is committed.
 */
final class Sharding {

  private static final @Nullable Class<?> SHARDING_SPHERE =
      OptionalClasses.find(
          "org.apache.shardingsphere.driver.jdbc.core.connection.ShardingSphereConnection");

  private Sharding() {}

  static void warnOf(Connection connection, Caller caller) throws SQLException {
    if ((SHARDING_SPHERE != null && connection.isWrapperFor(SHARDING_SPHERE))
        || isProxy("" + connection.getMetaData().getDatabaseProductVersion())) {
      caller.warn(
          "uses ShardingSphere or Vitess, which commit shard by shard. What it writes to another"
              + " shard than that of the table of tokens is not protected: a holder that is paused"
              + " during its commit can still write too late");
    }
  }

  private static boolean isProxy(String version) {
    return version.contains("ShardingSphere") || version.contains("Vitess");
  }
}
