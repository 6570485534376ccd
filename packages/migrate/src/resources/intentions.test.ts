import { expect, it } from 'vitest';
import { groupIntentions } from './intentions.ts';

it('keeps the intention that decides, of those that differ only in their namespaces', () => {
  const any = { ID: '', SourceNS: 'default', SourceName: '*', DestinationNS: 'default', DestinationName: 'db' };
  const intentions = [
    { ...any, Action: 'deny', Precedence: 8 },
    { ...any, SourceNS: '*', Action: 'allow', Precedence: 7 },
    { ...any, SourceNS: 'other', SourceName: 'web', Action: 'allow', Precedence: 9 },
  ];
  expect(groupIntentions(intentions)).toMatchObject([{ Name: 'db', Sources: [{ Name: '*', Action: 'deny' }] }]);
});
