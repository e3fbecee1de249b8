package synod.client;

/**
 * What the watches of one client know about the revisions of one cluster. The client starts a new
 * history when another cluster answers, so revisions of different clusters are never compared.
 */
final class ObservedRevisions {
  final RevisionPoller revisions;
  final ChangeFeed feed;

  ObservedRevisions(ClientContext client) {
    revisions = new RevisionPoller(client);
    feed = new ChangeFeed(client);
  }
}
