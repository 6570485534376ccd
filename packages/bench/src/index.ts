export { Fleet, nodeOf, sidecar } from './fleet/fleet.ts';
export { FleetProxies } from './fleet/proxies.ts';
export { connectGrpc, DELTA_ADS, framed, GRPC_STATUS, HEALTH_CHECK, RawCall } from './load/raw-grpc.ts';
export { resourcesIn, SimulatedProxy, type SimulatedProxyOptions } from './fleet/simulated-proxy.ts';
export { Scope } from './targets/scope.ts';
export { LICTOR } from './targets/target.ts';
