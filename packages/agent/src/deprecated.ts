// A release has exported these names, so they go on working. New code does not use them.
export {
  /** @deprecated Only Lictor's own packages need this. */
  isGossipEncrypted,
} from './gossip/keyrings.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  agentEnvironment,
} from './load-config.ts';
export {
  /** @deprecated Only Lictor's own packages need this. */
  createServiceNotifier,
} from './service-manager/notifier.ts';
