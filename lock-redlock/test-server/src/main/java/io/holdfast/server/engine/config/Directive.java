package io.holdfast.server.engine.config;

import io.holdfast.server.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A directive of redis.conf: its name, its current value, and how values are parsed and printed.
 *
 * @param <T> the type of its value
 */
public final class Directive<T> {

  /** Thrown if a text is not a valid value. The message says what is valid. */
  static final class InvalidValueException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidValueException(String message) {
      super(message, null, false, false);
    }
  }

  /** Parses and prints the values of a directive. */
  interface Codec<T> {

    /**
     * Parses a value.
     *
     * @param now the current value, for a text that changes only a part of it
     */
    T read(String text, T now) throws InvalidValueException;

    /** Returns the value as CONFIG GET prints it. */
    default String print(T value) {
      return value.toString();
    }

    /** Returns the value as in redis.conf; empty to omit the line. */
    default String write(T value) {
      return print(value);
    }
  }

  private final String name;
  private final Codec<T> form;
  private final List<Consumer<? super T>> listeners = new ArrayList<>(0);
  private final T initial;
  private ServerVersion since = ServerVersion.V7_0;
  private @Nullable String alias;
  private boolean immutable;
  private boolean protectedConfig;
  private boolean isMultiArg;
  private boolean hidden;
  private boolean quoted;
  private @Nullable UnaryOperator<T> rounding;
  private T value;

  Directive(String name, T initial, Codec<T> form) {
    this.name = name;
    this.initial = initial;
    this.value = initial;
    this.form = form;
  }

  /** Returns the name in lower case. */
  public String name() {
    return name;
  }

  /** Returns the current value. */
  public T get() {
    return value;
  }

  /** Sets the value from inside the server; clients use CONFIG SET. */
  public void setValue(T now) {
    value = now;
    announce();
  }

  /** Returns the value as CONFIG GET prints it. */
  public String text() {
    return form.print(value);
  }

  /** Returns the value as in redis.conf; empty to omit the line. */
  public String toConfigText() {
    return toConfigText(value);
  }

  /** Returns {@link #toConfigText} of the default value. */
  public String defaultConfigText() {
    return toConfigText(initial);
  }

  private String toConfigText(T some) {
    return quoted ? Bytes.fromLatin1(form.print(some)).quoted() : form.write(some);
  }

  /** Always writes it in quotes, even if it is empty. */
  Directive<T> quoted() {
    quoted = true;
    return this;
  }

  /** Returns the version that introduced the directive; 7.0 for older ones. */
  ServerVersion since() {
    return since;
  }

  Directive<T> since(ServerVersion version) {
    since = version;
    return this;
  }

  /** Returns whether it can only be set at the start. */
  public boolean isImmutable() {
    return immutable;
  }

  /** Returns whether it has its default value. */
  public boolean isInitial() {
    return value.equals(initial);
  }

  /** Registers a listener for new values. */
  public void onChange(Consumer<? super T> action) {
    listeners.add(action);
  }

  /** Registers a listener that is called with the current value at once, and with each new one. */
  public void observe(Consumer<? super T> action) {
    action.accept(value);
    onChange(action);
  }

  /** Returns its older name, or null. */
  public @Nullable String alias() {
    return alias;
  }

  /**
   * Returns whether it can only be set at the start, unless {@code enable-protected-configs} allows
   * more.
   */
  public boolean isProtected() {
    return protectedConfig;
  }

  /** Returns whether its value has several arguments. */
  public boolean isMultiArg() {
    return isMultiArg;
  }

  /** Returns whether CONFIG GET shows it only for its exact name, not for a pattern. */
  public boolean isHidden() {
    return hidden;
  }

  Directive<T> hidden() {
    hidden = true;
    return this;
  }

  /** Converts accepted values, for example to the nearest supported one. */
  Directive<T> normalizedBy(UnaryOperator<T> as) {
    rounding = as;
    return this;
  }

  Directive<T> immutable() {
    immutable = true;
    return this;
  }

  Directive<T> protectedConfig() {
    protectedConfig = true;
    return this;
  }

  Directive<T> multiArg() {
    isMultiArg = true;
    return this;
  }

  Directive<T> alias(String older) {
    alias = older;
    return this;
  }

  void set(String text) throws InvalidValueException {
    T accepted = form.read(text, value);
    value = rounding == null ? accepted : rounding.apply(accepted);
  }

  void announce() {
    for (Consumer<? super T> listener : listeners) {
      listener.accept(value);
    }
  }
}
