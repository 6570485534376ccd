// The tests outside this package import these.
export { Cache } from '../cache/cache.ts';
export { createDockerProbe } from '../checks/probes/docker.ts';
export { NEVER, probeContext } from '../checks/testing/definitions.ts';
export { LeafManager } from '../leaf/manager.ts';
export { createFileStore } from '../local/persistence.ts';
