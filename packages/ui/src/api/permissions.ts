import type { AclResource } from '@lictor/mesh/internal';
import { useEffect, useState } from 'preact/hooks';
import { call } from './request.ts';
import { settings } from './session.ts';

/** The permission to write a resource, with the object's name for resources that have names. */
export type WritePermission = readonly [resource: AclResource, name?: string];

/** The largest number of checks that /v1/internal/acl/authorize accepts in one request. */
const MAX_QUESTIONS = 64;

const waiting: { readonly permission: WritePermission; readonly answer: (isAllowed: boolean) => void }[] = [];

/** Returns a message when the token lacks the permission. This only disables buttons; the servers decide about every write. */
export function useMissingPermission(permission: WritePermission): string | undefined {
  const [resource, name] = permission;
  const rule = `${resource}:write${name === undefined ? '' : ` on "${name}"`}`;
  const [refused, setRefused] = useState<string>();
  useEffect(() => {
    if (!settings.value.ACLsEnabled) return;
    // The checks of all buttons on a page are sent together.
    if (waiting.length === 0) setTimeout(() => void ask());
    waiting.push({ permission, answer: (isAllowed) => setRefused(isAllowed ? undefined : rule) });
  }, [rule]);
  return refused === rule ? `Your token lacks ${rule}.` : undefined;
}

async function ask(): Promise<void> {
  while (waiting.length > 0) {
    const batch = waiting.splice(0, MAX_QUESTIONS);
    const questions = batch.map(({ permission: [Resource, Segment] }) => ({ Resource, Segment, Access: 'write' }));
    const answers = await call<readonly { Allow: boolean }[]>('POST', '/v1/internal/acl/authorize', questions).catch(() => []);
    for (const [position, { Allow }] of answers.entries()) batch[position]?.answer(Allow);
  }
}
