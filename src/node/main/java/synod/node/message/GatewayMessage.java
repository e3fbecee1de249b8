package synod.node.message;

import akka.actor.typed.ActorRef;
import java.util.List;
import synod.model.request.Reply;
import synod.model.request.Request;

/** A message to a gateway actor. */
public interface GatewayMessage extends RoleMessage {
  /** Requests. Replies to several requests may come together. */
  record Requests(List<Request> requests, ActorRef<Replies> replyTo) implements GatewayMessage {
    public Requests {
      requests = List.copyOf(requests);
    }
  }

  /**
   * Answers to some of the requests that were sent. Each request is answered once, within its
   * timeout.
   */
  record Replies(List<Reply> replies) {
    public Replies {
      replies = List.copyOf(replies);
    }
  }
}
