package synod.model.request;

/** The reply to the request with the given ID. */
public record Reply(long id, Outcome outcome) {}
