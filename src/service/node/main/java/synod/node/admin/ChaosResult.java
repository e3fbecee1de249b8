package synod.node.admin;

/**
 * The result of an order to the chaos scheduler.
 *
 * @param accepted false if nothing was done because the node doesn't run the role or the role is in
 *     the wrong state
 * @param detail a one-sentence explanation for the operator
 */
public record ChaosResult(boolean accepted, String detail) {}
