import { readClusterId } from '../common/cluster-id.ts';
import type { ControllerContext } from '../common/context.ts';
import { CatalogCopier } from './to-catalog.ts';
import { syncToKubernetes } from './to-kubernetes.ts';

/** Runs the directions of catalog sync that the settings ask for, until the signal aborts. */
export async function syncCatalog(context: ControllerContext): Promise<void> {
  const { toConsul, toK8S } = context.settings.syncCatalog;
  const clusterId = await readClusterId(context);
  await Promise.all([toConsul && new CatalogCopier(context, clusterId).run(), toK8S && syncToKubernetes(context, clusterId)]);
}
