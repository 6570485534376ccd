export { type CheckTlsMaterial, CheckTls } from './check-tls.ts';
export { CheckManager, type CheckManagerDeps } from './manager.ts';
export { checkRunnable } from './create-runner.ts';
export { CriticalServiceReaper } from './reaper.ts';
export { checkedPathOf, exposedChecksOf } from './exposure.ts';
