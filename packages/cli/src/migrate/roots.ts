import type { CaRoots } from '@lictor/protocol/internal';
import type { Side } from './side.ts';
import type { Listing, Problem, Task } from './task.ts';

type Root = Pick<CaRoots['Roots'][number], 'RootCert' | 'Active'>;

/**
 * Watches that both CAs sign with the same root. A rotation cannot be copied, because no API gives out the new root's key. The cross-signed
 * certificate keeps calls working only until the side that has rotated drops the old root.
 */
export function rootsTask(consul: Side, lictor: Side): Task<Root> {
  return {
    name: 'ca',
    listings: [rootListing(consul), rootListing(lictor)],
    pass: ([ofConsul = [], ofLictor = []]) => Promise.resolve(compareRoots(ofConsul, ofLictor)),
  };
}

function rootListing(side: Side): Listing<Root> {
  return {
    side,
    read: async (options) => {
      const { value, meta } = await side.client.connect.caRoots(options);
      return { meta, value: value.Roots };
    },
  };
}

function compareRoots(ofConsul: readonly Root[], ofLictor: readonly Root[]): Problem[] {
  const activeOf = (roots: readonly Root[]): string | undefined => roots.find(({ Active }) => Active)?.RootCert.trim();
  if (activeOf(ofConsul) === activeOf(ofLictor)) return [];
  return [
    {
      what: 'Consul and Lictor sign with different roots',
      why: 'calls between them fail once the old root is dropped; give both the same root with `connect ca set-config`, or finish the move before',
    },
  ];
}
