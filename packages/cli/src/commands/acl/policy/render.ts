import type { ApiPolicy, PolicySummary } from '@lictor/sdk';
import { type Field, fieldLines, metaFields, section } from '../shared/output.ts';

export function renderPolicy(policy: ApiPolicy, showsMeta: boolean): string[] {
  return [...fieldLines([['ID', policy.ID], ['Name', policy.Name], ...details(policy, showsMeta)]), 'Rules:', policy.Rules];
}

export function renderPolicyList(policies: readonly PolicySummary[], showsMeta: boolean): string[] {
  return [...policies.flatMap((policy) => section(policy.Name, fieldLines([['ID', policy.ID], ...details(policy, showsMeta)]))), ''];
}

function details(policy: PolicySummary, showsMeta: boolean): Field[] {
  return [['Description', policy.Description], ['Datacenters', policy.Datacenters?.join(', ') ?? ''], ...metaFields(policy, showsMeta)];
}
