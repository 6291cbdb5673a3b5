package io.holdfast.examples.jobslab;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.Scheduled;

/** A process with one rare cron job in four variants. Prints the start and the end of each run. */
@Configuration(proxyBeanMethods = false)
@Import(Libraries.class)
class NightlyInstance {

  /** The variants of the job. */
  enum Variant {
    SHEDLOCK("ShedLock"),
    PLAIN("@DistributedJob"),
    CATCH_UP("+ catchUp"),
    REPEAT("+ repeatIfCutOff");

    final String title;

    Variant(String title) {
      this.title = title;
    }
  }

  /** Runs until the lab stops this process, or ends itself. */
  public static void main(String[] arguments) throws IOException {
    SpringApplication.run(NightlyInstance.class, arguments);
    System.out.println("ready");
    System.in.readAllBytes();
    System.exit(0);
  }

  /** Reads the schedule near the end of the startup, whose duration the lab cannot know. */
  @Bean
  String cron(LockClient connected) throws IOException {
    System.out.println("connected");
    return new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
  }

  @Bean
  Jobs jobs(Environment environment) {
    return new Jobs(environment.getRequiredProperty("endless", Boolean.class));
  }

  static class Jobs {

    private final boolean isEndless;

    Jobs(boolean isEndless) {
      this.isEndless = isEndless;
    }

    private void work(Variant variant) throws InterruptedException {
      System.out.println("started " + variant);
      if (isEndless) {
        new CountDownLatch(1).await();
      }
      System.out.println("completed " + variant);
    }

    @Scheduled(cron = "#{@cron}", zone = "UTC")
    @SchedulerLock(name = "nightly")
    public void shedLock() throws InterruptedException {
      work(Variant.SHEDLOCK);
    }

    @Scheduled(cron = "#{@cron}", zone = "UTC")
    @DistributedJob
    public void plain() throws InterruptedException {
      work(Variant.PLAIN);
    }

    @Scheduled(cron = "#{@cron}", zone = "UTC")
    @DistributedJob(catchUp = "6h")
    public void catchUp() throws InterruptedException {
      work(Variant.CATCH_UP);
    }

    @Scheduled(cron = "#{@cron}", zone = "UTC")
    @DistributedJob(catchUp = "6h", repeatIfCutOff = true)
    public void repeat() throws InterruptedException {
      work(Variant.REPEAT);
    }
  }
}
