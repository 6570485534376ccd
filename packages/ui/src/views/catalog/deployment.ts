import type { CheckServiceNode } from '@lictor/protocol/internal';
import { useMemo } from 'preact/hooks';
import { type LiveAnswer, useLive } from '../../api/live.ts';
import { path } from '../../text/path.ts';
import { type Deployment, pairSidecars } from './instance-health.ts';

/** Follows the instances of a service and its proxies. There is no value until both are known, so a dead sidecar never shows as healthy. */
export function useDeployment(service: string): LiveAnswer<Deployment> {
  const instances = useLive<CheckServiceNode[]>(path`/v1/health/service/${service}`);
  const connect = useLive<CheckServiceNode[]>(path`/v1/health/connect/${service}`);
  const value = useMemo(() => {
    // The second list also has the instances that are in the mesh without a proxy.
    const proxies = connect.value?.filter(({ Service }) => Service.Kind);
    return instances.value && proxies && pairSidecars(instances.value, proxies);
  }, [instances.value, connect.value]);
  return { ...(instances.status === 200 ? connect : instances), value, isFiltered: instances.isFiltered || connect.isFiltered };
}
