import type { ConfigEntryKind } from '@lictor/protocol/internal';
import type { KubeObject } from '../api/resources.ts';
import type { EntryName } from '../resources/entry-plan.ts';
import { namespaceOf } from './objects.ts';

export type GatewayEntry = EntryName & Readonly<Record<string, unknown>>;

export interface WantedEntry {
  readonly entry: GatewayEntry;
  /** The entries that must be written first. The gateway would drop this one whole if they were missing. */
  readonly needs: readonly GatewayEntry[];
}

/**
 * The share of a backend that is not resolved goes to this service, which has no instances, so that those requests fail and no others do.
 * No Service or workload can have the name.
 */
export const NO_BACKEND = { Kind: 'service-defaults', Name: 'lictor_unresolved_backend', Protocol: 'http' } as const satisfies GatewayEntry;

/** Joins the parts of an entry's name by a character that no name of Kubernetes has, so that different parts give different names. */
export function entryNameOf(...parts: readonly (string | number)[]): string {
  return parts.join('_');
}

/** Returns the common fields of an entry. Its meta leads readers to the object from which it was made. */
export function entryHead(Kind: ConfigEntryKind, Name: string, source: KubeObject, meta: object = {}): GatewayEntry {
  return { Kind, Name, Meta: { 'k8s-namespace': namespaceOf(source), 'k8s-name': source.metadata.name, ...meta } };
}
