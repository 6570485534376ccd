export { ConfigRegistrations } from './config-registrations.ts';
export { centralConfigRequest, EffectiveServices } from './effective.ts';
export { ServiceRegistry } from './services.ts';
