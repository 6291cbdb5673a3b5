package io.holdfast.lock.redis.testing;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A name service that knows no host, or none at first, so that tests need no name server. */
public final class UnknownHosts extends AddressResolverGroup<InetSocketAddress> {

  private final AtomicInteger failuresLeft;

  public UnknownHosts() {
    this(Integer.MAX_VALUE);
  }

  /** Creates a name service that fails this many times. Then each name is that of this machine. */
  public UnknownHosts(int failures) {
    this.failuresLeft = new AtomicInteger(failures);
  }

  @Override
  protected AddressResolver<InetSocketAddress> newResolver(EventExecutor executor) {
    return new InetNameResolver(executor) {
      @Override
      protected void doResolve(String name, Promise<InetAddress> address) {
        if (failuresLeft.getAndDecrement() > 0) {
          address.setFailure(new UnknownHostException(name));
        } else {
          address.setSuccess(InetAddress.getLoopbackAddress());
        }
      }

      @Override
      protected void doResolveAll(String name, Promise<List<InetAddress>> addresses) {
        Promise<InetAddress> first = executor().newPromise();
        first.addListener(done -> {
          if (done.isSuccess()) {
            addresses.setSuccess(List.of(first.getNow()));
          } else {
            addresses.setFailure(done.cause());
          }
        });
        doResolve(name, first);
      }
    }.asAddressResolver();
  }
}
