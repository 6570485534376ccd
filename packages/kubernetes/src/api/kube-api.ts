import type { KubeObject, ObjectName, ResourceType } from './resources.ts';

/** A refusal of the API server, with its own explanation as the message. */
export class KubeError extends Error {
  override readonly name = 'KubeError';
  readonly statusCode: number;
  readonly retryAfterMs: number;

  constructor(statusCode: number, message: string, retryAfterMs = 0) {
    super(message);
    this.statusCode = statusCode;
    this.retryAfterMs = retryAfterMs;
  }
}

/** Returns the pause that the API server has asked for with an error, for at most five minutes, or else 0. */
export function requestedPauseMs(error: unknown): number {
  return error instanceof KubeError ? Math.min(error.retryAfterMs, 300_000) : 0;
}

/** Whether the object exists already, or has changed since the version that a write named. */
export function isConflict(error: unknown): boolean {
  return error instanceof KubeError && error.statusCode === 409;
}

export function isNotFound(error: unknown): boolean {
  return error instanceof KubeError && error.statusCode === 404;
}

/** Which objects of a type are meant. Default: all of them, in all namespaces. */
export interface Selection {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

export interface ObjectList<T> {
  readonly items: T[];
  readonly resourceVersion: string;
}

export interface WatchEvents<T> {
  onEvent(type: string, object: T): void;
  /** The watch has ended, with `null` when the server ended it in good order. */
  onEnd(error: unknown): void;
}

/** The port to Kubernetes' API server. Objects cross it as plain JSON, and a refusal is a `KubeError`. */
export interface KubeApi {
  /** Whether the API server knows the type, which for a custom resource means that its definition is installed. */
  serves(type: ResourceType): Promise<boolean>;
  get<T extends KubeObject>(type: ResourceType<T>, name: ObjectName): Promise<T | undefined>;
  /** Reads all pages. `map` gets each object when its page arrives, so that a long list need never be in memory whole. */
  list<T extends KubeObject>(type: ResourceType<T>, selection?: Selection, map?: (object: T) => T): Promise<ObjectList<T>>;
  /** Follows the changes after `resourceVersion`, until the returned controller is aborted. */
  watch<T extends KubeObject>(
    type: ResourceType<T>,
    selection: Selection,
    resourceVersion: string,
    events: WatchEvents<T>,
  ): Promise<AbortController>;
  create<T extends KubeObject>(type: ResourceType<T>, object: T): Promise<T>;
  /** Fails with a conflict when the object has changed since its `metadata.resourceVersion`. */
  replace<T extends KubeObject>(type: ResourceType<T>, object: T): Promise<T>;
  /** Merges fields into an object, where `null` removes one. With `metadata.resourceVersion` in the patch it can fail with a conflict. */
  patch<T extends KubeObject>(type: ResourceType<T>, name: ObjectName, patch: object, subresource?: 'status'): Promise<T>;
  /** Creates the object, or makes the fields that it states true and removes those that an earlier call stated (server-side apply). */
  apply<T extends KubeObject>(type: ResourceType<T>, object: T): Promise<T>;
  /** Deletes the object and what it owns. One that does not exist is no error, and one that has changed since `resourceVersion` a conflict. */
  delete(type: ResourceType, name: ObjectName, resourceVersion?: string): Promise<void>;
  /** Closes the connections. Requests under way fail. */
  close(): void;
}
