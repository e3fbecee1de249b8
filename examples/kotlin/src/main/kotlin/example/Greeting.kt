package example

import kotlinx.coroutines.future.await
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeoutOrNull
import synod.client.SynodClient

/** Suspends while the store works, so the thread can run other coroutines. */
suspend fun greet(client: SynodClient): String {
  client.put("greeting", "hello").await()
  return client.get("greeting").await().text().orElse("none")
}

/** Blocks the thread while it waits for the lock, so do not call it in a coroutine. */
fun greetAlone(client: SynodClient) {
  client.lock("greeting").withLock { held -> println("hello with token ${held.token()}") }
}

/** Takes a node's address and a timeout in milliseconds. */
fun main(arguments: Array<String>) = runBlocking {
  SynodClient.connect(arguments[0]).use { client ->
    println(withTimeoutOrNull(arguments[1].toLong()) { greet(client) } ?: "cancelled")
  }
}
