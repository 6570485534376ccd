export { checkDefinitions, Lifecycle, type LifecycleDeps } from './reload.ts';
