import type { ApiPolicy, PolicySummary } from '@lictor/sdk';
import { printError } from '../../../framework/io.ts';
import { type Field, fieldLines, metaFields, section, show } from '../shared/output.ts';

/** Prints a policy, and its warnings on standard error. */
export function showPolicy(call: Parameters<typeof show>[0], policy: ApiPolicy): void {
  show(call, policy, renderPolicy);
  for (const warning of policy.Warnings ?? []) printError(call.io, `Warning: ${warning}`);
}

export function renderPolicy(policy: ApiPolicy, showsMeta: boolean): string[] {
  return [...fieldLines([['ID', policy.ID], ['Name', policy.Name], ...details(policy, showsMeta)]), 'Rules:', policy.Rules];
}

export function renderPolicyList(policies: readonly PolicySummary[], showsMeta: boolean): string[] {
  return [...policies.flatMap((policy) => section(policy.Name, fieldLines([['ID', policy.ID], ...details(policy, showsMeta)]))), ''];
}

function details(policy: PolicySummary, showsMeta: boolean): Field[] {
  return [['Description', policy.Description], ['Datacenters', policy.Datacenters?.join(', ') ?? ''], ...metaFields(policy, showsMeta)];
}
