import { describe, expect, it } from 'vitest';
import { admitNamespace } from './namespaces.ts';
import { INJECT } from './selection.ts';

function namespace(annotation?: string, label?: string) {
  const texts = (text?: string): Record<string, string> => (text === undefined ? {} : { [INJECT]: text });
  return { metadata: { name: 'shop', annotations: texts(annotation), labels: { team: 'a', ...texts(label) } } };
}

describe('the annotation connect-inject of a namespace', () => {
  it('is copied to the label', () => {
    const copied = (text: string) => ({ isAllowed: true, changed: namespace(text, text), warnings: [] });
    expect(admitNamespace({ object: namespace('true'), oldObject: null })).toEqual(copied('true'));
    expect(admitNamespace({ object: namespace('false', 'true'), oldObject: namespace('true', 'true') })).toEqual(copied('false'));
  });

  it('takes its copy with it, but no label that a person has set', () => {
    const oldObject = namespace('true', 'true');
    expect(admitNamespace({ object: namespace(undefined, 'true'), oldObject })).toEqual({
      isAllowed: true,
      changed: namespace(),
      warnings: [],
    });
    expect(admitNamespace({ object: namespace(undefined, 'false'), oldObject })).toEqual({ isAllowed: true });
  });

  it('overrules a change of the label, with a warning', () => {
    expect(admitNamespace({ object: namespace('true', 'false'), oldObject: namespace('true', 'true') })).toMatchObject({
      changed: namespace('true', 'true'),
      warnings: [expect.stringContaining('the label follows the annotation')],
    });
  });

  it('is refused when it is neither true nor false', () => {
    expect(admitNamespace({ object: namespace('enabled'), oldObject: null })).toEqual({
      isAllowed: false,
      problems: [`metadata.annotations[${INJECT}]: "enabled" is not true or false`],
    });
  });
});
