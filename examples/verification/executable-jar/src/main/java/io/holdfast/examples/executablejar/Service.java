package io.holdfast.examples.executablejar;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/**
 * The service. The active profile selects its work:
 *
 * <ul>
 *   <li>{@code threads}: {@link ThreadProbes}
 *   <li>{@code leader}: {@link OnlyLeader}
 *   <li>{@code jobs}: {@link ConditionalJobs}. The build's AOT processing uses this profile.
 *   <li>{@code consumer}: {@link LeadingConsumer}
 *   <li>{@code live-leader}: {@link LiveLeader}
 *   <li>{@code box-office}: {@link BoxOffice}
 * </ul>
 */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
class Service {

  public static void main(String[] arguments) {
    SpringApplication.run(Service.class, arguments)
        .getBeanProvider(ThreadProbes.class)
        .ifAvailable(ThreadProbes::run);
  }
}
