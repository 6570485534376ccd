import { lazy } from '../../components/lazy.tsx';

/** The calls and declared upstreams of the whole mesh, or of one service. The code and its graph library are loaded only for this. */
export const Topology = lazy(async () => (await import('./live-mesh.tsx')).LiveMesh);
