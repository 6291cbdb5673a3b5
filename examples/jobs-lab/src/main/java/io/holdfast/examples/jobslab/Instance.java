package io.holdfast.examples.jobslab;

import io.holdfast.lock.spring.DistributedJob;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.Scheduled;

/** A process with each kind of job for both libraries. Prints a line for each run. */
@Configuration(proxyBeanMethods = false)
@Import(Libraries.class)
class Instance {

  static final Duration PERIOD = Duration.ofSeconds(15);

  /** Returns the number of the period by this process's clock. */
  static long currentPeriod() {
    return Instant.now().toEpochMilli() / PERIOD.toMillis();
  }

  /** Runs until the lab stops this process, or ends itself. */
  public static void main(String[] arguments) throws IOException {
    SpringApplication.run(Instance.class, arguments);
    System.out.println("ready");
    System.in.readAllBytes();
    System.exit(0);
  }

  @Bean
  Jobs jobs() {
    return new Jobs();
  }

  /** ShedLock's README holds the lock of a job for 14 of its 15 minutes; here they are seconds. */
  static class Jobs {

    private static void print(String job) {
      System.out.println("run " + job + " " + currentPeriod());
    }

    @Scheduled(cron = "*/15 * * * * *")
    @DistributedJob
    public void cron() {
      print("Holdfast cron");
    }

    @Scheduled(fixedRate = 15_000)
    @DistributedJob
    public void fixedRate() {
      print("Holdfast fixedRate");
    }

    @Scheduled(fixedDelay = 15_000)
    @DistributedJob
    public void fixedDelay() {
      print("Holdfast fixedDelay");
    }

    @Scheduled(cron = "*/15 * * * * *")
    @SchedulerLock(name = "cron", lockAtLeastFor = "14s")
    public void shedLockCron() {
      print("ShedLock cron");
    }

    @Scheduled(fixedRate = 15_000)
    @SchedulerLock(name = "fixedRate", lockAtLeastFor = "14s")
    public void shedLockFixedRate() {
      print("ShedLock fixedRate");
    }

    @Scheduled(fixedDelay = 15_000)
    @SchedulerLock(name = "fixedDelay", lockAtLeastFor = "14s")
    public void shedLockFixedDelay() {
      print("ShedLock fixedDelay");
    }
  }
}
