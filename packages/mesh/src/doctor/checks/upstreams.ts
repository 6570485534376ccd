import { type Check, shellWord } from '../examination.ts';

export const checkUpstreams: Check = (facts, examination) => {
  for (const { source, upstream, destination, reason } of examination.readExcerpt(facts.deniedUpstreams)) {
    const way = upstream === destination ? `has the upstream ${upstream}` : `has the upstream ${upstream}, which leads to ${destination}`;
    examination.add(
      'warning',
      `${source} => ${destination}`,
      `${source} ${way}, and all its calls there are denied (${reason}).`,
      `Allow them with \`lictor intention create -replace ${shellWord(source)} ${shellWord(destination)}\`, or remove the upstream.`,
    );
  }
  return 'intentions allow every upstream';
};
