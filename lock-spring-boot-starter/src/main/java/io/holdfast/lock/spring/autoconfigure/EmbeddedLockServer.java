package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Node;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * The embedded server. The only class here that depends on the server's classes.
 *
 * @param redis closed with the application
 */
record EmbeddedLockServer(InMemoryRedis redis) implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(EmbeddedLockServer.class);

  static EmbeddedLockServer start() {
    return new EmbeddedLockServer(InMemoryRedis.start());
  }

  /**
   * Lets a test inject the server, unless the application has a server bean of its own. A condition
   * would miss the beans of later auto-configurations. And Spring never closes the object of a
   * factory bean, whereas its AOT processing drops {@code destroyMethod = ""}.
   */
  static void expose(ConfigurableListableBeanFactory beans) {
    if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, Node.class, true, false).length
        == 0) {
      beans.registerSingleton("holdfastInMemoryRedis", new ServerBean(beans));
    }
  }

  private record ServerBean(BeanFactory beans) implements FactoryBean<InMemoryRedis> {

    @Override
    public InMemoryRedis getObject() {
      return beans.getBean(EmbeddedLockServer.class).redis();
    }

    @Override
    public Class<?> getObjectType() {
      return InMemoryRedis.class;
    }
  }

  void warnOfItsLimits() {
    LOG.warn(
        "LOCKS ARE EMBEDDED (holdfast.lock.embedded=true): the server at {} runs inside this"
            + " process, so locks do not exclude other processes. For development and tests only.",
        uri());
  }

  String uri() {
    return redis.uri();
  }

  @Override
  public void close() {
    redis.close();
  }
}
