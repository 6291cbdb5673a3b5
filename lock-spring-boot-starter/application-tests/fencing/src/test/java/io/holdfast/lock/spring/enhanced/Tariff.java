package io.holdfast.lock.spring.enhanced;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.annotations.Immutable;

/** An immutable parent. */
@Entity
@Immutable
class Tariff {
  @Id int id;
  int price;

  int price() {
    return price;
  }
}
