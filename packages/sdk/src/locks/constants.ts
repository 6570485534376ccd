/** Flags and key names that all clients of locks and semaphores must share, and the times that Consul's Go client uses. */
export const LOCK_FLAG = 0x2ddccbc058a50c18n;
export const SEMAPHORE_FLAG = 0xe0f69a2baa414de0n;
/** The key of the coordinating entry under a semaphore's prefix. */
export const SEMAPHORE_KEY = '.lock';
export const SESSION_TTL_MS = 15_000;
export const WAIT_MS = 15_000;
/** Delay between attempts while a lock-delay is in force. */
export const RETRY_MS = 5_000;
export const MONITOR_RETRY_MS = 2_000;
/** The longest wait for the release of a lock or the end of a session. Without an answer, the session expires after its TTL. */
export const RELEASE_TIMEOUT_MS = 15_000;
