import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.redisson.Redisson;
import org.redisson.command.CommandAsyncExecutor;
import org.redisson.renewal.LockRenewalScheduler;

/** Shows the renewals of Redisson's watchdog, which has no listener for them. It sends the same commands. */
class Renewals {
  /** Call this before the first lock is created. The watchdog's script replies with the keys that it has renewed. */
  static void listen(Redisson redisson, Consumer<String> onRenewed) {
    InvocationHandler handler = (_, method, args) -> {
      Object result = method.invoke(redisson.getCommandExecutor(), args);
      if (result instanceof CompletionStage<?> pending) {
        pending.thenAccept(reply -> {
          if (reply instanceof List<?> keys) keys.forEach(key -> onRenewed.accept(key.toString()));
        });
      }
      return result;
    };
    var executor = (CommandAsyncExecutor) Proxy.newProxyInstance(
        Redisson.class.getClassLoader(), new Class<?>[] {CommandAsyncExecutor.class}, handler);
    redisson.getServiceManager().register(new LockRenewalScheduler(executor));
  }
}
