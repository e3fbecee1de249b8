package example

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.async
import kotlinx.coroutines.future.await
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import kotlinx.coroutines.withTimeoutOrNull
import kotlinx.coroutines.yield
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.boot.runApplication
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import synod.client.SynodClient
import synod.spring.LeaderOnly

/** Runs a leader-only job, lets coroutines on one thread compete for a lock, and shuts down. */
@SpringBootApplication(proxyBeanMethods = false)
@EnableScheduling
class Coroutines {
  val firstRun = CompletableDeferred<Long>()

  @LeaderOnly
  @Scheduled(fixedRate = 3_600_000)
  fun report(fencingToken: Long) {
    firstRun.complete(fencingToken)
  }
}

/** The holder can release the lock only if the waiters suspend instead of blocking its thread. */
private fun compete(client: SynodClient) = runBlocking {
  val lock = client.lock("order")
  val first = lock.acquireAsync().await()
  println("the impatient waiter got " + withTimeoutOrNull(100) { lock.acquireAsync().await() })
  val second = async { lock.acquireAsync().await() }
  yield()
  first.release().await()
  println("the next holder has a higher token: " + (second.await().token() > first.token()))
}

fun main() {
  runApplication<Coroutines>().use { context ->
    val job = context.getBean(Coroutines::class.java).firstRun
    println("the job ran with token " + runBlocking { withTimeout(60_000) { job.await() } })
    compete(context.getBean(SynodClient::class.java))
  }
}
