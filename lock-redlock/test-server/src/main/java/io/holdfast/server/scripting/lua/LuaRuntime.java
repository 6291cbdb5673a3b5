package io.holdfast.server.scripting.lua;

import io.holdfast.server.bytes.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A Lua interpreter with its globals, its libraries and the running calls. This is the entry point
 * of the package.
 *
 * <pre>{@code
 * LuaRuntime runtime = new LuaRuntime(hook, stacks);
 * runtime.globals().set("answer", 42.0);
 * LuaFunction chunk = runtime.compile(Bytes.of("return answer + 1"), "@user_script");
 * Object result = chunk.call();                 // 43.0; see Results for none or several
 * }</pre>
 *
 * <p>Lua values are Java objects: {@code null} for nil, {@link Boolean}, {@link Double} for
 * numbers, {@link Bytes} for strings, {@link LuaTable} and {@link LuaFunction}. Coroutines and
 * userdata ({@code cjson.null}) are opaque. No other objects are permitted.
 *
 * <p>Errors of scripts are thrown as {@link LuaError}, and invalid sources as {@link
 * LuaSyntaxError}. Exceptions of the {@link CountHook} are not changed.
 *
 * <p>Runtimes share no state. Not thread-safe.
 */
public final class LuaRuntime implements AutoCloseable {

  /**
   * The maximum number of host functions and metamethods that wait for Lua. C Lua fails at the
   * 200th, and the host's call of the script is the first.
   */
  static final int MAX_HOST_CALLS = 198;

  private static final int STEPS_PER_BEAT = 1_000;

  private final CountHook pulse;
  private final CoroutineLibrary coroutines;
  private final LuaTable globals = new LuaTable();
  private int stepsLeft = STEPS_PER_BEAT;
  private int calls;
  private int hostCalls;
  private int mostCalls = CallState.FIRST_MOST_CALLS;
  private boolean isDeep;

  @Nullable LuaTable stringMetatable;

  /** The innermost call. */
  @Nullable Frame top;

  /** How much deeper nodes may nest before the Java stack might overflow. */
  int stackBudget = CallState.BORROWED_ROOM;

  /** The running coroutine, or null for the main stack. */
  @Nullable Coroutine running;

  final StackProvider stacks;

  /**
   * Creates a runtime with the libraries of Redis 7.0.
   *
   * @param pulse called regularly while a script runs
   * @param stacks provides stacks for coroutines and deep recursion
   */
  public LuaRuntime(CountHook pulse, StackProvider stacks) {
    this.pulse = pulse;
    this.stacks = stacks;
    CoreLibrary.install(this);
    StringLibrary.install(this);
    TableLibrary.install(this);
    MathLibrary.install(this);
    BitLibrary.install(this);
    StructLibrary.install(this);
    JsonLibrary.install(this);
    MessagePackLibrary.install(this);
    coroutines = CoroutineLibrary.install(this);
  }

  /** Ends the stacks of suspended coroutines. The runtime must not be used afterwards. */
  @Override
  public void close() {
    coroutines.close();
  }

  /**
   * Closes the world for scripts: no table that is reachable from the globals can be written any
   * more, the one that strings take their methods from included, and to read a global variable that
   * does not exist is an error. The host still writes as it likes.
   */
  public void protect() {
    LuaTable metatable = new LuaTable();
    metatable.set("__index", new MissingGlobal(this));
    globals.setMetatable(metatable);
    globals.makeReadOnlyThroughout();
    if (stringMetatable != null) {
      stringMetatable.makeReadOnlyThroughout();
    }
  }

  /** Creates a global table for a library. */
  LibraryFunction.Installer library(String name) {
    LuaTable library = new LuaTable();
    globals.set(name, library);
    return new LibraryFunction.Installer(this, library);
  }

  /** Returns the text of a value without using its metatable. */
  public static Bytes describe(@Nullable Object value) {
    return Values.describe(value);
  }

  /** Returns the table of global variables. */
  public LuaTable globals() {
    return globals;
  }

  /**
   * Compiles a source to a function.
   *
   * @param chunkName begins with {@code @}, which messages omit, or {@code =}; otherwise messages
   *     show it as source
   * @throws LuaSyntaxError if the source is invalid
   */
  public LuaFunction compile(Bytes source, String chunkName) {
    return compile(source, chunkName, globals);
  }

  /** Like {@link #compile(Bytes, String)}, with a hook that is called before each line runs. */
  public LuaFunction compileForDebugging(Bytes source, String chunkName, LineHook hook) {
    FunctionSyntax main = new Parser(source, chunkName, 0, hook).parse();
    return new LuaClosure(this, main.link(new CompileContext(globals, chunkName)), new Upvalue[0]);
  }

  /**
   * Compiles a source like {@link #compile(Bytes, String)}, with another table for global
   * variables.
   */
  public LuaFunction compile(Bytes source, String chunkName, LuaTable environment) {
    int level = top == null ? 0 : hostCalls + 1;
    FunctionSyntax main = new Parser(source, chunkName, level, null).parse();
    return new LuaClosure(
        this, main.link(new CompileContext(environment, chunkName)), new Upvalue[0]);
  }

  /**
   * Returns an error of a host function: the message after the position of the calling Lua code.
   */
  public LuaError error(String message) {
    return new LuaError(Values.latin(where(1) + message));
  }

  /**
   * Returns "chunk:line: " of the call at a level above a host function; empty if that is not Lua
   * code.
   */
  String where(int level) {
    int left = level;
    for (Frame frame = top; frame != null; frame = frame.caller) {
      left--;
      if (left == 0) {
        return frame.position();
      }
      left -= frame.tailCalls;
      if (left <= 0) {
        return "";
      }
    }
    return "";
  }

  /** Returns the name of the running host function in the calling code. */
  CalleeName callee() {
    Frame frame = top;
    return frame == null || frame.closure == null || frame.at == null
        ? CalleeName.UNKNOWN
        : frame.at.callee();
  }

  /** Counts a loop iteration or a call, and calls the {@link CountHook} when it is due. */
  void step() {
    if (--stepsLeft < 0) {
      stepsLeft = STEPS_PER_BEAT;
      pulse.beat(top == null ? 0 : top.line());
    }
  }

  void enter(int weight) {
    if (calls >= mostCalls || stackBudget < weight) {
      throw stackOverflow();
    }
    step();
    calls++;
    stackBudget -= weight;
  }

  void leave(int formerRoom) {
    calls--;
    stackBudget = formerRoom;
  }

  private LuaError stackOverflow() {
    mostCalls = CallState.LATER_MOST_CALLS;
    return error("stack overflow");
  }

  /** Runs what nests in Java, such as a document in a document, on a stack that suffices. */
  @Nullable Object nested(int weight, Supplier<@Nullable Object> body) {
    if (needsDeeperStack(weight)) {
      return runDeeper(() -> nested(weight, body));
    }
    if (stackBudget < weight) {
      throw stackOverflow();
    }
    stackBudget -= weight;
    try {
      return body.get();
    } finally {
      stackBudget += weight;
    }
  }

  /**
   * Returns whether a call needs a larger Java stack.
   *
   * @param weight how deep its nodes nest
   */
  @SuppressWarnings("ReferenceEquality") // The constant is a marker.
  boolean needsDeeperStack(int weight) {
    return stackBudget < weight && !isDeep && stacks != StackProvider.NONE;
  }

  /** Runs a call on a larger stack, which takes all further ones until it returns. */
  @Nullable Object runDeeper(Supplier<@Nullable Object> call) {
    int formerRoom = stackBudget;
    isDeep = true;
    stackBudget = CallState.stackBudget(CallState.DEEP_BYTES);
    StackHandoff relay = new StackHandoff();
    try {
      return relay.start(stacks, CallState.DEEP_BYTES, call);
    } catch (LuaError e) {
      throw relay.isStarted() ? e : stackOverflow();
    } finally {
      isDeep = false;
      stackBudget = formerRoom;
    }
  }

  CallState callState() {
    return new CallState(top, calls, hostCalls, mostCalls, stackBudget, isDeep);
  }

  void restore(CallState state) {
    top = state.top();
    calls = state.calls();
    hostCalls = state.hostCalls();
    mostCalls = state.mostCalls();
    stackBudget = state.stackBudget();
    isDeep = state.isDeep();
  }

  /** Calls a value from a host function. */
  @Nullable Object callFromHost(@Nullable Object function, @Nullable Object... arguments) {
    Frame mark = enterHost();
    try {
      if (function instanceof LuaFunction callable) {
        return callable.callAll(arguments);
      }
      return Metamethods.call(this, function, arguments, null);
    } finally {
      leaveHost(mark);
    }
  }

  Frame enterHost() {
    if (hostCalls >= MAX_HOST_CALLS) {
      throw new LuaError("C stack overflow");
    }
    if (calls >= mostCalls) {
      throw stackOverflow();
    }
    hostCalls++;
    calls++;
    Frame mark = new Frame(this);
    mark.caller = top;
    top = mark;
    return mark;
  }

  void leaveHost(Frame mark) {
    hostCalls--;
    calls--;
    top = mark.caller;
  }

  /** Called before a metamethod runs. Its caller waits in Java, as in C for C Lua. */
  void enterHandler() {
    if (hostCalls >= MAX_HOST_CALLS) {
      throw error("C stack overflow");
    }
    hostCalls++;
  }

  void leaveHandler() {
    hostCalls--;
  }

  /** Returns the error for a value whose type does not support an operation. */
  LuaError typeError(String action, @Nullable Object value, @Nullable Expression culprit) {
    return typeError(action, value, culprit == null ? null : culprit.described());
  }

  /** Returns the same error for an operand with a known description. */
  LuaError typeError(
      String action, @Nullable Object value, Expression.@Nullable OperandName described) {
    String type = Values.typeName(value);
    return error(
        described == null
            ? "attempt to " + action + " a " + type + " value"
            : "attempt to %s %s '%s' (a %s value)"
                .formatted(action, described.kind(), described.name(), type));
  }

  /** Returns the metatable of a value. */
  @Nullable LuaTable metatable(@Nullable Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable();
    }
    return value instanceof Bytes ? stringMetatable : null;
  }
}
