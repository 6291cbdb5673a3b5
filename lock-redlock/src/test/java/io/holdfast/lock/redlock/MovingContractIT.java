package io.holdfast.lock.redlock;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.CapacityChangeContract;
import io.holdfast.lock.contract.Deployment;
import io.holdfast.lock.contract.ExclusiveKindsContractTest;
import io.holdfast.lock.contract.LatchContract;
import io.holdfast.lock.contract.MixedClients;
import io.holdfast.lock.contract.ObservationContract;
import io.holdfast.lock.contract.ReadWriteContract;
import io.holdfast.lock.contract.SemaphoreContract;
import io.holdfast.lock.contract.UnorderedReadWriteContract;
import io.holdfast.lock.contract.UnorderedSemaphoreContract;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The lock contract during a move, with moving clients beside old or new ones. The name of each
 * class says in which order a test gets its clients.
 */
@ExtendWith(QuorumWarmUp.class)
@DisplayName("[embedded]")
class MovingContractIT {

  private enum State {
    OLD,
    MOVING,
    NEW
  }

  /** One embedded server, or a quorum of them. */
  private record Place(List<InMemoryRedis> servers) {

    static Place start(int servers) {
      return new Place(Stream.generate(InMemoryRedis::start).limit(servers).toList());
    }

    /** The timeout of a quorum can be at most half of the lease time. */
    LockClient connect(Supplier<LockClient> previous, Duration nodeTimeout) {
      if (servers.size() == 1) {
        var builder =
            RedisContract.patient().uri(servers.get(0).uri()).connectTimeout(Duration.ofMinutes(1));
        return (previous == null ? builder : builder.previous(previous)).connect();
      }
      RedLocks.Builder builder =
          RedLocks.builder()
              .uris(servers.stream().map(InMemoryRedis::uri).toList())
              .nodeTimeout(nodeTimeout)
              .longestLeaseTime(RealTime.OUTLASTS_WAITS)
              .connectTimeout(Duration.ofMinutes(1))
              .delayedRestart(DelayedRestart.NO_NODE);
      return (previous == null ? builder : builder.previous(previous)).connect();
    }

    void delete(LockType type, String lockName) {
      for (InMemoryRedis server : servers) {
        RedisContract.deleteAt(server.uri(), type, lockName);
        if (type == LockType.ELECTION && servers.size() > 1) {
          RedisContract.deleteAt(server.uri(), LockType.MUTEX, lockName);
        }
      }
    }
  }

  /** Both places of a move, and its clients. */
  private static final class Move implements AutoCloseable {

    private final Place previous;
    private final Place current;
    final MixedClients clients;
    final MixedClients clientsForShortLeases;

    Move(int previousServers, int currentServers, State first, State second) {
      this.previous = Place.start(previousServers);
      this.current = Place.start(currentServers);
      this.clients = mix(first, second, RealTime.RENEWED.leaseTime().dividedBy(2));
      this.clientsForShortLeases = mix(first, second, Duration.ofSeconds(1));
    }

    private MixedClients mix(State first, State second, Duration nodeTimeout) {
      return new MixedClients(
          () -> connect(first, nodeTimeout), () -> connect(second, nodeTimeout));
    }

    private LockClient connect(State state, Duration nodeTimeout) {
      return switch (state) {
        case OLD -> previous.connect(null, nodeTimeout);
        case MOVING -> current.connect(() -> connect(State.OLD, nodeTimeout), nodeTimeout);
        case NEW -> current.connect(null, nodeTimeout);
      };
    }

    boolean hasQuorum() {
      return previous.servers().size() + current.servers().size() > 2;
    }

    void delete(LockType type, String lockName) {
      current.delete(type, lockName);
      previous.delete(type, lockName);
    }

    @Override
    public void close() {
      clients.close();
      previous.servers().forEach(InMemoryRedis::close);
      current.servers().forEach(InMemoryRedis::close);
    }
  }

  /** The contracts that hold for every move. */
  abstract static class InMove extends ExclusiveKindsContractTest {

    private final Move move;

    private InMove(int previousServers, int currentServers, State first, State second) {
      this.move = closedAfterAll(new Move(previousServers, currentServers, first, second));
    }

    @Override
    protected LockType typeOfElections() {
      return LockType.ELECTION;
    }

    @Override
    public LockClient newClient() {
      return move.clients.newClient();
    }

    @Override
    public LockClient client() {
      return move.clients.client();
    }

    @Override
    public LockClient clientForShortLeases() {
      return move.hasQuorum() ? move.clientsForShortLeases.newClient() : client();
    }

    @Override
    public void takeBack(LockClient client) {
      move.clients.takeBack(client);
    }

    @Override
    public void delete(LockType type, String lockName) {
      move.delete(type, lockName);
    }

    /** For moves between single servers, because a quorum has no latches. */
    abstract class Latches extends LatchContract {
      @Override
      protected Deployment deployment() {
        return InMove.this;
      }
    }
  }

  /** All clients wait in the queue of the previous side, so the order of waiters holds. */
  abstract static class WithoutNewClients extends InMove {

    private WithoutNewClients(int previousServers, int currentServers, State first, State second) {
      super(previousServers, currentServers, first, second);
    }

    @Nested
    class ReadWrite extends ReadWriteContract {
      @Override
      protected Deployment deployment() {
        return WithoutNewClients.this;
      }
    }

    @Nested
    class Semaphore extends SemaphoreContract {
      @Override
      protected Deployment deployment() {
        return WithoutNewClients.this;
      }
    }
  }

  /**
   * A moving waiter joins the queue of the current side only when it has the previous half, so a
   * new client can overtake it.
   */
  abstract static class WithNewClients extends InMove {

    private WithNewClients(int previousServers, int currentServers, State first, State second) {
      super(previousServers, currentServers, first, second);
    }

    @Nested
    class ReadWrite extends UnorderedReadWriteContract {
      @Override
      protected Deployment deployment() {
        return WithNewClients.this;
      }
    }

    @Nested
    class Semaphore extends UnorderedSemaphoreContract {
      @Override
      protected Deployment deployment() {
        return WithNewClients.this;
      }
    }
  }

  /** An old or new client changes the capacity of one side, and reads the term of one side. */
  @Nested
  @Tag("slow")
  class OnlyMoving extends WithoutNewClients {

    OnlyMoving() {
      super(1, 1, State.MOVING, State.MOVING);
    }

    @Nested
    class Latch extends Latches {}

    @Nested
    class CapacityChange extends CapacityChangeContract {
      @Override
      protected Deployment deployment() {
        return OnlyMoving.this;
      }
    }

    @Nested
    class Observation extends ObservationContract {
      @Override
      protected boolean hasOneNumberPerTerm() {
        return false;
      }

      @Override
      protected Deployment deployment() {
        return OnlyMoving.this;
      }
    }
  }

  @Nested
  @Tag("ci")
  class MovingThenOld extends WithoutNewClients {
    MovingThenOld() {
      super(1, 1, State.MOVING, State.OLD);
    }

    @Nested
    class Latch extends Latches {}
  }

  @Nested
  @Tag("slow")
  class OldThenMoving extends WithoutNewClients {
    OldThenMoving() {
      super(1, 1, State.OLD, State.MOVING);
    }

    @Nested
    class Latch extends Latches {}
  }

  @Nested
  @Tag("slow")
  class MovingThenNew extends WithNewClients {
    MovingThenNew() {
      super(1, 1, State.MOVING, State.NEW);
    }

    @Nested
    class Latch extends Latches {}
  }

  @Nested
  @Tag("slow")
  class NewThenMoving extends WithNewClients {
    NewThenMoving() {
      super(1, 1, State.NEW, State.MOVING);
    }

    @Nested
    class Latch extends Latches {}
  }

  @Nested
  @Tag("slow")
  class ToQuorumMovingThenOld extends WithoutNewClients {
    ToQuorumMovingThenOld() {
      super(1, 3, State.MOVING, State.OLD);
    }
  }

  /** Runs for every change, because it has both a new client and a quorum. */
  @Nested
  @Tag("ci")
  class ToQuorumNewThenMoving extends WithNewClients {
    ToQuorumNewThenMoving() {
      super(1, 3, State.NEW, State.MOVING);
    }
  }

  @Nested
  @Tag("slow")
  class FromQuorumOldThenMoving extends WithoutNewClients {
    FromQuorumOldThenMoving() {
      super(3, 1, State.OLD, State.MOVING);
    }
  }
}
