import type { GraphedService, ListedService, ObservedTraffic } from '@lictor/protocol/internal';
import { useLive } from '../../api/live.ts';
import { choice } from '../../api/location.ts';
import { lazy } from '../../components/lazy.tsx';
import { path } from '../../text/path.ts';
import { SERVICES, withInstanceHealth } from '../catalog/summaries.ts';
import { PERIODS } from './address.ts';

const LoadedMesh = lazy(async () => (await import('./loaded-mesh.tsx')).LoadedMesh);

/** The calls and declared upstreams of the whole mesh, or of one service. The agent prepares them while the drawing's code is loaded. */
export function Topology({ service }: { service?: string }) {
  const [period] = choice('period', PERIODS, '5m');
  return (
    <LoadedMesh
      service={service}
      traffic={useLive<ObservedTraffic>(path`/v1/connect/traffic?window=${period}`)}
      declared={useLive<GraphedService[]>('/v1/internal/ui/service-graph')}
      listed={useLive<ListedService[]>(withInstanceHealth(SERVICES))}
    />
  );
}
