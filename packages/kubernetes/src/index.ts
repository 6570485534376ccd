export { connectToKubernetes } from './api/client.ts';
export type { KubeDeps } from './api/informer.ts';
export { type Settings, settingsSchema } from './common/settings.ts';
export { type ControllerDeps, runController } from './controller.ts';
export { explainCall } from './diagnose/explain-call.ts';
export { openRemoteRelease, type RemoteRelease } from './diagnose/remote-release.ts';
export { cleanUp, isUninstalling } from './install/cleanup.ts';
export { setUp } from './install/setup.ts';
