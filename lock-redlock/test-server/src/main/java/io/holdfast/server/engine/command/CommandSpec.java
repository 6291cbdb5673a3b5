package io.holdfast.server.engine.command;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.config.ServerVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The specification of a command: all that the server, COMMAND, routing, ACLs and propagation need.
 * Immutable.
 *
 * <p>One declaration has the handler, the flags, the keys, the ACL categories, and the
 * documentation that COMMAND DOCS returns. It also says which arguments are secret, so that MONITOR
 * and SLOWLOG never show them. Commands and options that came after Redis 7.0 are declared with the
 * version that added them, as are settings, and exist only from that {@code server-version} on.
 */
public final class CommandSpec {

  private static final Bytes REDACTED = Bytes.of("(redacted)");

  private final String name;
  private final Bytes nameBytes;
  private final ServerVersion since;
  // The specification in versions before {@code since}.
  private final @Nullable CommandSpec earlier;
  private final int arity;
  private final EnumSet<CommandFlag> flags;
  private final Set<AclCategory> categories;
  private final List<KeySpec> keys;
  private final List<String> tips;
  private final Map<Bytes, CommandSpec> subcommands;
  private final Map<String, ServerVersion> laterOptions;
  private final Set<String> missingOptions;
  private final String docs;
  private final @Nullable CommandHandler handler;
  private final @Nullable Function<Bytes[], List<KeySpec>> keysOfRequest;
  private final @Nullable BiConsumer<Bytes[], IntConsumer> secrets;
  private final boolean writes;

  private CommandSpec(
      Builder builder, @Nullable CommandHandler handler, @Nullable CommandSpec earlier) {
    this.name = builder.name;
    this.nameBytes = Bytes.of(name);
    this.since = builder.since;
    this.earlier = earlier;
    this.arity = builder.arity;
    this.flags = EnumSet.copyOf(builder.flags);
    this.categories = Collections.unmodifiableSet(withImplied(builder));
    this.keys = List.copyOf(builder.keys);
    this.tips = List.copyOf(builder.tips);
    this.subcommands = Collections.unmodifiableMap(builder.subcommands);
    this.laterOptions = Map.copyOf(builder.laterOptions);
    this.missingOptions = Set.of();
    this.docs = "";
    this.handler = handler;
    this.keysOfRequest = builder.keysOfRequest;
    this.secrets = builder.secrets;
    this.writes = flags.contains(CommandFlag.WRITE);
  }

  /** Copies a specification with some parts replaced. */
  private CommandSpec(
      CommandSpec whole,
      @Nullable CommandSpec earlier,
      Map<Bytes, CommandSpec> subcommands,
      Set<String> missingOptions,
      String docs) {
    this.name = whole.name;
    this.nameBytes = whole.nameBytes;
    this.since = whole.since;
    this.earlier = earlier;
    this.arity = whole.arity;
    this.flags = whole.flags;
    this.categories = whole.categories;
    this.keys = whole.keys;
    this.tips = whole.tips;
    this.subcommands = subcommands;
    this.laterOptions = whole.laterOptions;
    this.missingOptions = missingOptions;
    this.docs = docs;
    this.handler = whole.handler;
    this.keysOfRequest = whole.keysOfRequest;
    this.secrets = whole.secrets;
    this.writes = whole.writes;
  }

  /**
   * Returns the specification in this version of the server, or null if it does not have the
   * command.
   */
  @Nullable CommandSpec at(ServerVersion version) {
    if (!version.isAtLeast(since)) {
      return earlier == null ? null : earlier.at(version);
    }
    return isWholeAt(version) ? this : without(version);
  }

  /** Returns the specification without what newer versions have added. */
  private CommandSpec without(ServerVersion version) {
    Map<Bytes, CommandSpec> present = new LinkedHashMap<>();
    subcommands.forEach((word, subcommand) -> {
      CommandSpec then = subcommand.at(version);
      if (then != null) {
        present.put(word, then);
      }
    });
    Set<String> missing =
        laterOptions.entrySet().stream()
            .filter(option -> !version.isAtLeast(option.getValue()))
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    return new CommandSpec(this, earlier, Collections.unmodifiableMap(present), missing, docs);
  }

  private boolean isWholeAt(ServerVersion version) {
    for (ServerVersion option : laterOptions.values()) {
      if (!version.isAtLeast(option)) {
        return false;
      }
    }
    for (CommandSpec subcommand : subcommands.values()) {
      if (subcommand.at(version) != subcommand) {
        return false;
      }
    }
    return true;
  }

  /**
   * Adds the implied categories, like populateCommandTable and setImplicitACLCategories of Redis.
   */
  private static Set<AclCategory> withImplied(Builder builder) {
    Set<CommandFlag> flags = builder.flags;
    EnumSet<AclCategory> all = EnumSet.noneOf(AclCategory.class);
    all.addAll(builder.categories);
    if (flags.contains(CommandFlag.WRITE)) {
      all.add(AclCategory.WRITE);
    }
    if (flags.contains(CommandFlag.READONLY) && !all.contains(AclCategory.SCRIPTING)) {
      all.add(AclCategory.READ);
    }
    if (flags.contains(CommandFlag.ADMIN)) {
      all.add(AclCategory.ADMIN);
      all.add(AclCategory.DANGEROUS);
    }
    if (flags.contains(CommandFlag.PUBSUB)) {
      all.add(AclCategory.PUBSUB);
    }
    if (flags.contains(CommandFlag.BLOCKING)) {
      all.add(AclCategory.BLOCKING);
    }
    all.add(flags.contains(CommandFlag.FAST) ? AclCategory.FAST : AclCategory.SLOW);
    return all;
  }

  /**
   * Starts the specification of a command.
   *
   * @param name in lower case; a subcommand has the name {@code container|name}
   * @param arity the number of arguments including the name; a negative one is a minimum
   */
  public static Builder command(String name, int arity) {
    return new Builder(name, arity);
  }

  /**
   * Adds the documentation that COMMAND DOCS returns. The first line is the summary; the others
   * begin with what they are about, and go on in lines that are indented:
   *
   * <pre>
   * Set a key's time to live in seconds
   * arguments: key#0 seconds:integer [condition:(NX | XX | GT | LT)@7.0.0]
   * group: generic since 1.0.0
   * complexity: O(1)
   * history: 7.0.0 Added options: `NX`, `XX`, `GT` and `LT`.
   * </pre>
   *
   * <p>An argument is a name and a type, where it is no string. {@code key#0} is found by the first
   * key specification, and {@code @7.0.0} names the version that an argument came with. An option
   * is in brackets, a choice in parentheses, a group in braces; {@code ...} follows what may be
   * repeated, and {@code ...+} if its keyword is repeated too. {@code change=CH} is a keyword with
   * another name.
   */
  public CommandSpec docs(String text) {
    CommandSpec before = earlier == null ? null : earlier.docs(text);
    return new CommandSpec(this, before, subcommands, missingOptions, text);
  }

  /** Returns the documentation in the format of {@link #docs(String)}; empty if there is none. */
  public String docs() {
    return docs;
  }

  /** Returns the full name in lower case. */
  public String name() {
    return name;
  }

  /** Returns the name as a key of the table: for a subcommand without its container. */
  public Bytes ownName() {
    int bar = name.indexOf('|');
    return bar < 0 ? nameBytes : Bytes.of(name.substring(bar + 1));
  }

  /** Returns the number of arguments including the name; a negative one is a minimum. */
  public int arity() {
    return arity;
  }

  /** Returns whether the command accepts a number of arguments. */
  public boolean acceptsCount(int words) {
    return arity >= 0 ? words == arity : words >= -arity;
  }

  /** Returns the flags. */
  public Set<CommandFlag> flags() {
    return Collections.unmodifiableSet(flags);
  }

  /** Returns whether the command has the flag. */
  public boolean is(CommandFlag flag) {
    return flags.contains(flag);
  }

  /** Returns whether the command may change keys. */
  public boolean writes() {
    return writes;
  }

  /** Returns the ACL categories, including implied ones. */
  public Set<AclCategory> categories() {
    return categories;
  }

  /** Returns the key specifications. */
  public List<KeySpec> keys() {
    return keys;
  }

  /** Returns the positions of the keys of a request, and how it uses them. */
  public List<KeySpec> keysOf(Bytes[] args) {
    return keysOfRequest == null ? keys : keysOfRequest.apply(args);
  }

  /** Returns the arguments of a request for logs and MONITOR, without secrets. */
  public Bytes[] redact(Bytes[] args) {
    if (secrets == null) {
      return args;
    }
    Bytes[] shown = args.clone();
    secrets.accept(args, place -> shown[place] = REDACTED);
    return shown;
  }

  /** Returns the hints for clients and proxies. */
  public List<String> tips() {
    return tips;
  }

  /** Returns the subcommands in order; empty if it is not a container. */
  public Collection<CommandSpec> subcommands() {
    return subcommands.values();
  }

  /** Returns the subcommand with this name, ignoring case, or null. */
  public @Nullable CommandSpec subcommand(Bytes word) {
    return subcommands.get(word.toLowerCase());
  }

  /** Returns whether the command has subcommands. */
  public boolean isContainer() {
    return !subcommands.isEmpty();
  }

  /** Passes the positions of all keys of a request to the consumer. */
  public void forEachKey(Bytes[] args, IntConsumer place) {
    for (KeySpec key : keysOf(args)) {
      if (!key.isNotKey()) {
        key.forEachKey(args, place);
      }
    }
  }

  /** Returns whether the option, in lower case, is newer than the server's version. */
  boolean lacks(String option) {
    return missingOptions.contains(option);
  }

  /** Returns whether a request must name a subcommand. */
  public boolean needsSubcommand() {
    return handler == null;
  }

  public void run(Call call) {
    if (handler == null) {
      throw CommandError.arity(name);
    }
    handler.run(call);
  }

  @Override
  public String toString() {
    return name;
  }

  /** Builds a specification. */
  public static final class Builder {

    private final String name;
    private int arity;
    private ServerVersion since = ServerVersion.V7_0;
    private final Map<ServerVersion, Consumer<Builder>> changes =
        new EnumMap<>(ServerVersion.class);
    private final Map<String, ServerVersion> laterOptions = new HashMap<>();
    private final EnumSet<CommandFlag> flags = EnumSet.noneOf(CommandFlag.class);
    private final EnumSet<AclCategory> categories = EnumSet.noneOf(AclCategory.class);
    private final List<KeySpec> keys = new ArrayList<>();
    private final List<String> tips = new ArrayList<>();
    private @Nullable Function<Bytes[], List<KeySpec>> keysOfRequest;
    private @Nullable BiConsumer<Bytes[], IntConsumer> secrets;
    private final Map<Bytes, CommandSpec> subcommands = new LinkedHashMap<>();

    private Builder(String name, int arity) {
      this.name = name;
      this.arity = arity;
    }

    /** Sets the version that introduced the command, if that is later than 7.0. */
    public Builder since(ServerVersion version) {
      since = version;
      return this;
    }

    /**
     * Sets options that this version has introduced. Earlier versions treat them as ordinary
     * arguments.
     */
    public Builder options(ServerVersion version, String... words) {
      List.of(words).forEach(word -> laterOptions.put(word, version));
      return this;
    }

    /** Changes the specification from this version on. */
    public Builder from(ServerVersion version, Consumer<Builder> change) {
      changes.put(version, change);
      return this;
    }

    /** Sets the number of arguments, if a later version accepts more. */
    public Builder arity(int words) {
      arity = words;
      return this;
    }

    /** Adds flags. */
    public Builder flags(CommandFlag... these) {
      flags.addAll(List.of(these));
      return this;
    }

    /** Removes flags. */
    public Builder withoutFlags(CommandFlag... these) {
      flags.removeAll(List.of(these));
      return this;
    }

    /** Adds categories that the flags do not imply. */
    public Builder categories(AclCategory... these) {
      categories.addAll(List.of(these));
      return this;
    }

    /** Sets the key specifications. */
    public Builder keys(KeySpec... specs) {
      keys.addAll(List.of(specs));
      return this;
    }

    /** Sets a function that finds the keys of a request if the key specifications cannot. */
    public Builder keysOf(Function<Bytes[], List<KeySpec>> request) {
      keysOfRequest = request;
      return this;
    }

    /** Sets which arguments are secret, by their indexes. */
    public Builder secrets(BiConsumer<Bytes[], IntConsumer> ofRequest) {
      secrets = ofRequest;
      return this;
    }

    /** Adds hints for clients and proxies, as in the COMMAND reply. */
    public Builder tips(String... these) {
      tips.addAll(List.of(these));
      return this;
    }

    /** Builds the specification of a command. */
    public CommandSpec handler(CommandHandler handler) {
      return build(handler);
    }

    private CommandSpec build(@Nullable CommandHandler handler) {
      CommandSpec spec = new CommandSpec(this, handler, null);
      for (Map.Entry<ServerVersion, Consumer<Builder>> change : changes.entrySet()) {
        change.getValue().accept(since(change.getKey()));
        spec = new CommandSpec(this, handler, spec);
      }
      return spec;
    }

    /** Builds the specification of a container, which must be called with a subcommand. */
    public CommandSpec subcommands(CommandSpec... subs) {
      for (CommandSpec sub : subs) {
        subcommands.put(sub.ownName(), sub);
      }
      return build(null);
    }

    /** Builds the specification of a container that can also be called without a subcommand. */
    public CommandSpec subcommandsAndHandler(CommandHandler alone, CommandSpec... subs) {
      subcommands(subs);
      return build(alone);
    }
  }
}
