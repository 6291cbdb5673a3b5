package io.holdfast.lock.spring.enhanced;

import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;

/** A child with a lazy reference, which bytecode enhancement implements without a proxy. */
@Entity
class Ride implements EnhancedModel.Billable {
  @Id int id;
  int price;

  @ManyToOne(fetch = FetchType.LAZY)
  Tariff tariff;

  @Override
  public int quote() {
    return tariff.price();
  }

  @Override
  public void bill() {
    price += quote();
  }
}
