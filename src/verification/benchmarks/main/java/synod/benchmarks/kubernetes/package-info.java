/**
 * Workloads that resemble the requests of Kubernetes API servers, and the gRPC client that sends
 * them. Start with {@link synod.benchmarks.kubernetes.KubernetesLoad}.
 *
 * <p>Internal API: may change in any release.
 */
package synod.benchmarks.kubernetes;
