package io.holdfast.lock.metrics;

import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationConvention;

/**
 * The name and tags of an acquisition's observation. To change the name or tags, extend this class,
 * implement {@link io.micrometer.observation.GlobalObservationConvention}, and add an instance to
 * the observation registry. Spring Boot registers each bean of that type automatically.
 *
 * <p>The observation's timer duplicates {@code holdfast.lock.acquire}. To remove it in Spring Boot,
 * set {@code management.metrics.enable.holdfast.lock.acquisition=false}.
 */
public class AcquisitionConvention implements ObservationConvention<AcquisitionContext> {

  /** Creates the default convention, which docs/metrics.md describes. */
  public AcquisitionConvention() {}

  @Override
  public String getName() {
    return LockMeter.OBSERVATION;
  }

  @Override
  public String getContextualName(AcquisitionContext context) {
    return "acquire lock";
  }

  /** Called when the acquisition starts, and again when the acquisition has ended. */
  @Override
  public KeyValues getLowCardinalityKeyValues(AcquisitionContext context) {
    KeyValues group = KeyValues.of(LockMeter.GROUP, context.group());
    String outcome = context.outcome();
    return outcome == null ? group : group.and(LockMeter.ACQUIRE.ownTag(), outcome);
  }

  @Override
  public boolean supportsContext(Observation.Context context) {
    return context instanceof AcquisitionContext;
  }
}
