import type { Intention } from '@lictor/protocol/internal';

/** The fields of an intention that are shown. The namespaces may be missing. */
export type IntentionView = Pick<Intention, 'SourceName' | 'DestinationName'> & {
  readonly SourceNS?: string;
  readonly DestinationNS?: string;
  readonly Action?: string;
  readonly Audit?: boolean | undefined;
  readonly Permissions?: readonly unknown[];
};

/** Formats an intention, such as `web => db (allow)` or `web => api (2 permissions)`. */
export function formatIntention(intention: IntentionView): string {
  return `${sourceOf(intention)} => ${destinationOf(intention)} (${verdict(intention)})`;
}

export function sourceOf({ SourceNS, SourceName }: IntentionView): string {
  return qualified(SourceNS, SourceName);
}

export function destinationOf({ DestinationNS, DestinationName }: IntentionView): string {
  return qualified(DestinationNS, DestinationName);
}

/** Parses `name`, `namespace/name` or `partition/namespace/name`. @throws Error with Consul's text */
export function parseTarget(text: string): { readonly namespace: string; readonly name: string } {
  const parts = text.split('/');
  if (parts.length > 3) throw new Error("input can contain at most two '/'");
  return { namespace: parts.at(-2) ?? '', name: parts.at(-1) ?? '' };
}

export function actionOf({ Action = '', Audit }: IntentionView): string {
  return Audit ? `${Action}, audited` : Action;
}

/** The name of a source with its peer, as the API takes it. */
export function callerName(name: string, peer: string | undefined): string {
  return peer ? `peer:${peer}/${name}` : name;
}

function verdict(intention: IntentionView): string {
  const { Permissions = [] } = intention;
  if (Permissions.length === 0) return actionOf(intention);
  return Permissions.length === 1 ? '1 permission' : `${Permissions.length} permissions`;
}

function qualified(namespace: string | undefined, name: string): string {
  return namespace && namespace !== 'default' ? `${namespace}/${name}` : name;
}
