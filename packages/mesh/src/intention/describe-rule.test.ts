import { decode, intention } from '@lictor/protocol/internal';
import { expect, it } from 'vitest';
import { describeIntention, ruleIdOf } from './decision.ts';
import { describeRule } from './describe-rule.ts';

const ID = '5ec2e700-0000-4000-8000-000000000001';

it.each([
  [{ SourceName: 'web' }, 'web → billing'],
  [{ SourceName: '*' }, '* → billing'],
  [{ SourceName: 'web', SourcePeer: 'east' }, 'peer:east/web → billing'],
  [{ SourceName: 'web', ID }, 'web → billing'],
])('names the intention %j in the direction of its calls', (fields, expected) => {
  const rule = decode(intention, { SourceNS: 'default', DestinationNS: 'default', DestinationName: 'billing', ...fields });
  expect(describeRule({ Rule: ruleIdOf(rule), Reason: `Matched L4 intention: ${describeIntention(rule)}` })).toBe(expected);
});

it('names the default policy, and keeps an ID that it cannot read', () => {
  expect([describeRule({}), describeRule({ Rule: ID })]).toEqual(['default policy', ID]);
});
