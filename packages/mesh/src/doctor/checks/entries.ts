import type { UnusedEntry } from '@lictor/protocol/internal';
import { type Check, shellWord } from '../examination.ts';

const PROBLEMS: Readonly<Record<UnusedEntry['lacks'], string>> = {
  service: 'No service of this name is registered in this datacenter, and no upstream, route or gateway leads to one.',
  gateway: 'No gateway of this kind and name is registered in this datacenter.',
  parent: 'None of the API gateways in its `Parents` has an entry.',
  reference: 'No other entry refers to it.',
};

/** The findings are only information, because an entry may be written ahead of its service, or for another datacenter. */
export const checkEntries: Check = (facts, examination) => {
  for (const { kind, name, lacks } of examination.readExcerpt(facts.unusedEntries)) {
    const command = `lictor config delete -kind ${kind} -name ${shellWord(name)}`;
    examination.add(
      'info',
      `${kind}/${name}`,
      PROBLEMS[lacks],
      `Check the name. If nothing will need it, here or elsewhere, run \`${command}\`.`,
    );
  }
  return 'every config entry is in use';
};
