package io.holdfast.server.scripting;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.scripting.lua.LuaError;
import io.holdfast.server.scripting.lua.LuaFunction;
import io.holdfast.server.scripting.lua.LuaRuntime;
import io.holdfast.server.scripting.lua.LuaSyntaxError;
import io.holdfast.server.scripting.lua.LuaTable;
import io.holdfast.server.scripting.lua.Results;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs the source of a library once, to find the functions that it registers. Meanwhile the source
 * can only use {@code redis.register_function} and logging. When the functions are called later,
 * they can use everything.
 */
final class LibraryLoader {

  private static final Set<String> FLAGS =
      Set.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

  private final LuaRuntime runtime;
  private final ServerVersion version;
  private final Map<String, FunctionLibrary.Function> functions = new LinkedHashMap<>();
  private @Nullable LuaTable onlyWhileLoading;

  private LibraryLoader(LuaRuntime runtime, ServerVersion version) {
    this.runtime = runtime;
    this.version = version;
  }

  static FunctionLibrary load(LuaRuntime runtime, ServerVersion version, Bytes source) {
    LibraryHeader header = LibraryHeader.of(source);
    LibraryLoader loading = new LibraryLoader(runtime, version);
    loading.run(source.slice(header.length(), source.length()));
    if (loading.functions.isEmpty()) {
      throw new CommandError("ERR No functions registered");
    }
    return new FunctionLibrary(header.name(), source, loading.functions);
  }

  private void run(Bytes body) {
    LuaTable redis = RedisLuaApi.forLoading(host(this::register), version);
    protect(redis, name -> null);
    LuaTable visible = new LuaTable();
    visible.set("redis", redis);
    onlyWhileLoading = visible;
    LuaTable environment = new LuaTable();
    protect(environment, this::global);
    try {
      runtime.compile(body, ScriptRun.Kind.FUNCTION.chunk(), environment).call();
    } catch (LuaSyntaxError e) {
      throw new CommandError("ERR Error compiling function: " + e.text().toLatin1());
    } catch (LuaError e) {
      throw new CommandError("ERR Error registering functions: " + ScriptRun.message(e.value()));
    } finally {
      onlyWhileLoading = null;
    }
  }

  /**
   * Makes the table read-only. Missing keys are looked up, and cause an error if there is no
   * result.
   */
  private void protect(LuaTable table, UnaryOperator<@Nullable Object> lookup) {
    LuaTable metatable = new LuaTable();
    metatable.set("__index", host(arguments -> lookUp(lookup, arguments)));
    metatable.setReadOnly(true);
    table.setMetatable(metatable);
    table.setReadOnly(true);
  }

  /**
   * Returns the value of a global name for the library's code: a restricted one while it is loaded,
   * and later the full one.
   */
  private @Nullable Object global(@Nullable Object name) {
    LuaTable loading = onlyWhileLoading;
    return (loading == null ? runtime.globals() : loading).get(name);
  }

  private Object lookUp(UnaryOperator<@Nullable Object> lookup, @Nullable Object[] arguments) {
    Object name = arguments.length > 1 ? arguments[1] : null;
    Object value = lookup.apply(name);
    if (value == null) {
      throw runtime.error(
          "Script attempted to access nonexistent global variable '" + ReplyToLua.text(name) + "'");
    }
    return value;
  }

  private static LuaFunction host(
      java.util.function.Function<@Nullable Object[], @Nullable Object> body) {
    return new LuaFunction() {
      @Override
      public @Nullable Object callAll(@Nullable Object[] arguments) {
        return body.apply(arguments);
      }
    };
  }

  // ---- redis.register_function

  private Object register(@Nullable Object[] arguments) {
    if (onlyWhileLoading == null) {
      throw RedisLuaApi.failure(
          "redis.register_function can only be called on FUNCTION LOAD command");
    }
    if (arguments.length == 1) {
      if (!(arguments[0] instanceof LuaTable named)) {
        throw RedisLuaApi.failure(
            "calling redis.register_function with a single argument is only applicable to Lua table"
                + " (representing named arguments).");
      }
      add(named(named));
    } else if (arguments.length == 2) {
      add(positional(arguments[0], arguments[1]));
    } else {
      throw RedisLuaApi.failure("wrong number of arguments to redis.register_function");
    }
    return Results.NONE;
  }

  private static FunctionLibrary.Function positional(
      @Nullable Object name, @Nullable Object callback) {
    Bytes text = text(name);
    if (text == null) {
      throw RedisLuaApi.failure("first argument to redis.register_function must be a string");
    }
    if (!(callback instanceof LuaFunction function)) {
      throw RedisLuaApi.failure("second argument to redis.register_function must be a function");
    }
    return new FunctionLibrary.Function(text.toLatin1(), function, null, Set.of());
  }

  private static FunctionLibrary.Function named(LuaTable arguments) {
    arguments.forEach((key, value) -> requireKnown(key));
    Bytes name = text(arguments.get("function_name"));
    if (name == null) {
      throw RedisLuaApi.failure(
          arguments.get("function_name") == null
              ? "redis.register_function must get a function name argument"
              : "function_name argument given to redis.register_function must be a string");
    }
    if (!(arguments.get("callback") instanceof LuaFunction callback)) {
      throw RedisLuaApi.failure(
          arguments.get("callback") == null
              ? "redis.register_function must get a callback argument"
              : "callback argument given to redis.register_function must be a function");
    }
    Bytes description = text(arguments.get("description"));
    if (description == null && arguments.get("description") != null) {
      throw RedisLuaApi.failure(
          "description argument given to redis.register_function must be a string");
    }
    return new FunctionLibrary.Function(
        name.toLatin1(), callback, description, flags(arguments.get("flags")));
  }

  private static void requireKnown(Object key) {
    Bytes name = text(key);
    if (name == null) {
      throw RedisLuaApi.failure(
          "named argument key given to redis.register_function is not a string");
    }
    if (!Set.of("function_name", "callback", "description", "flags").contains(name.toLatin1())) {
      throw RedisLuaApi.failure("unknown argument given to redis.register_function");
    }
  }

  /** Returns a string, or a number converted to a string as in Lua; null for other values. */
  private static @Nullable Bytes text(@Nullable Object value) {
    return value instanceof Double
        ? Bytes.of(ReplyToLua.text(value))
        : value instanceof Bytes text ? text : null;
  }

  private static Set<String> flags(@Nullable Object given) {
    if (given == null) {
      return Set.of();
    }
    if (!(given instanceof LuaTable list)) {
      throw RedisLuaApi.failure(
          "flags argument to redis.register_function must be a table representing function flags");
    }
    Set<String> flags = new TreeSet<>();
    for (int i = 1; list.get(i) != null; i++) {
      if (!(list.get(i) instanceof Bytes flag) || !FLAGS.contains(flag.toLatin1())) {
        throw RedisLuaApi.failure("unknown flag given");
      }
      flags.add(flag.toLatin1());
    }
    return Collections.unmodifiableSet(flags);
  }

  private void add(FunctionLibrary.Function function) {
    if (!LibraryHeader.isName(function.name())) {
      throw RedisLuaApi.failure(LibraryHeader.NAME_RULE);
    }
    if (functions.putIfAbsent(function.name(), function) != null) {
      throw RedisLuaApi.failure("Function already exists in the library");
    }
  }
}
