import { messageOf, sleep } from '@lictor/base';
import type { KubeDeps } from '../api/informer.ts';
import { NAMESPACES } from '../api/resources.ts';

/** The key of the meta by which an entry of the catalog names the cluster that wrote it. */
export const CLUSTER_META = 'k8s-cluster-id';

const RETRY_MS = 1000;

/**
 * Returns the UID of the namespace kube-system, which tells this cluster from all others and outlasts any release. It waits through an
 * outage of the API server, and needs the permission to get that namespace.
 * @throws the signal's reason
 */
export async function readClusterId({ kube, clock, logger, signal }: KubeDeps): Promise<string> {
  for (;;) {
    try {
      const uid = (await kube.get(NAMESPACES, { name: 'kube-system' }))?.metadata.uid;
      if (uid !== undefined) return uid;
    } catch (error) {
      signal.throwIfAborted();
      logger.warn('cannot read the namespace kube-system', { error: messageOf(error) });
    }
    await sleep(clock, RETRY_MS, signal);
  }
}
