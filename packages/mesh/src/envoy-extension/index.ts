export * from './extension.ts';
export {
  DEFAULT_BACK_OFF_MS,
  type ExtensionGrpcService,
  type ExtensionRetries,
  type ExtensionTarget,
  hasTarget,
  parseLocalUri,
} from './parts.ts';
export { parseVersionConstraint } from './version-constraint.ts';
