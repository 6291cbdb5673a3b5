package io.holdfast.lock.spring.enhanced;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import org.hibernate.bytecode.enhance.spi.DefaultEnhancementContext;
import org.hibernate.bytecode.enhance.spi.Enhancer;
import org.hibernate.bytecode.internal.bytebuddy.BytecodeProviderImpl;
import org.springframework.core.io.ClassPathResource;

/**
 * Enhances two entities as Hibernate's build plugin does. No other code may load their classes
 * first, so they are not nested here, and tests use them through an interface.
 */
public final class EnhancedModel {

  /** A ride. */
  public interface Billable {

    /** Loads its tariff, and returns the price. */
    int quote();

    /** Adds the price of its tariff. */
    void bill();
  }

  private EnhancedModel() {}

  /** Defines the classes, which is possible only once, and returns their names. */
  public static String[] load() throws IOException, IllegalAccessException {
    Enhancer enhancer = new BytecodeProviderImpl().getEnhancer(new DefaultEnhancementContext());
    String prefix = EnhancedModel.class.getPackageName();
    String[] names = {prefix + ".Tariff", prefix + ".Ride"};
    for (String name : names) {
      byte[] code =
          new ClassPathResource(name.replace('.', '/') + ".class").getContentAsByteArray();
      MethodHandles.lookup().defineClass(enhancer.enhance(name, code));
    }
    return names;
  }
}
