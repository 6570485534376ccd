import type { ApiBindingRule } from '@lictor/sdk';
import { type Field, fieldLines, metaFields, section } from '../shared/output.ts';

export function renderBindingRule(rule: ApiBindingRule, showsMeta: boolean): string[] {
  return [...fieldLines([['ID', rule.ID], ...details(rule, showsMeta, '     ')]), ''];
}

export function renderBindingRuleList(rules: readonly ApiBindingRule[], showsMeta: boolean): string[] {
  return [...rules.flatMap((rule) => section(rule.ID, fieldLines(details(rule, showsMeta, '      ')))), ''];
}

function details(rule: ApiBindingRule, showsMeta: boolean, variableIndent: string): Field[] {
  return [
    ['AuthMethod', rule.AuthMethod],
    ['Description', rule.Description],
    ['BindType', rule.BindType],
    ['BindName', rule.BindName],
    ['BindVars', rule.BindVars?.name ? `\n${variableIndent}- Name: ${rule.BindVars.name}` : undefined],
    ['Selector', rule.Selector],
    ...metaFields(rule, showsMeta),
  ];
}
