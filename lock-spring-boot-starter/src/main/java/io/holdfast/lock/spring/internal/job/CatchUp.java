package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.StringValueResolver;

/**
 * The settings of a job for late runs.
 *
 * @param windowMillis {@link DistributedJob#catchUp()}; 0 if it is not set
 * @param repeatIfCutOff {@link DistributedJob#repeatIfCutOff()}
 */
record CatchUp(long windowMillis, boolean repeatIfCutOff) {

  static final CatchUp OFF = new CatchUp(0, /* repeatIfCutOff= */ false);

  /**
   * Reads and checks the attributes of a job.
   *
   * @param values resolves placeholders and expressions
   */
  static CatchUp declaredBy(LockedMethod job, StringValueResolver values) {
    DistributedJob declared =
        Objects.requireNonNull(
            AnnotatedElementUtils.findMergedAnnotation(job.method(), DistributedJob.class));
    String text = declared.catchUp();
    long millis;
    try {
      text = JobSchedule.resolve(text, values).strip();
      millis =
          text.isEmpty() ? 0 : TimeUnit.MILLISECONDS.convert(DurationStyle.detectAndParse(text));
    } catch (IllegalArgumentException e) {
      throw job.invalid(
          "its catchUp '%s' is not a duration".formatted(text),
          text.contains("${")
              ? "Define the property, or give it a default"
              : "Write 6h, 90m or PT6H");
    }
    if (text.isEmpty()) {
      if (declared.repeatIfCutOff()) {
        throw job.invalid(
            "it sets repeatIfCutOff without catchUp, which limits how late a run may start",
            "Add catchUp, for example catchUp = \"6h\"");
      }
      return OFF;
    }
    if (millis <= 0 || text.matches(".*\\d")) {
      throw job.invalid(
          "its catchUp '%s' is not a positive duration with a unit".formatted(text),
          "Write 6h, 90m or PT6H, or leave catchUp empty to skip missed runs");
    }
    return new CatchUp(Math.min(millis, JobSchedule.MAX_PERIOD_MILLIS), declared.repeatIfCutOff());
  }

  boolean isOn() {
    return windowMillis > 0;
  }

  /** Returns whether a late run may start now for the scheduled time, which may be unknown. */
  boolean allows(long scheduledMillis, long now) {
    return isOn() && scheduledMillis != JobRecord.NONE && now <= scheduledMillis + windowMillis;
  }
}
