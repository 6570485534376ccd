export { planConfigRegistrations } from './config-registrations.ts';
export { centralConfigRequest, EffectiveServices } from './effective.ts';
export { ServiceRegistry } from './services.ts';
export { ExposedChecks } from './exposed-checks.ts';
export { SidecarPorts } from './sidecar-ports.ts';
