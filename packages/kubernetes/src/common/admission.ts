import type { ObjectMeta } from '../api/resources.ts';

/** What the API server asks a webhook. */
export interface AdmissionRequest<T = { readonly metadata: Partial<ObjectMeta> }> {
  readonly kind: { readonly group: string; readonly version: string; readonly kind: string };
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';
  /** Empty for an object of the whole cluster. */
  readonly namespace: string;
  /** The pod of a ReplicaSet has no name yet, and may lack its namespace. */
  readonly object: T;
  readonly oldObject: T | null;
}

export type Admission<T = unknown> =
  /** `changed` is the whole object as it shall be stored. `kubectl` prints the warnings. */
  | { readonly isAllowed: true; readonly changed?: T; readonly warnings?: readonly string[] }
  /** Each problem names its field. */
  | { readonly isAllowed: false; readonly problems: readonly string[] };

/** Decides on the requests to one path of the webhook server. A handler that throws denies. */
export type AdmissionHandler = (request: AdmissionRequest) => Admission | Promise<Admission>;
