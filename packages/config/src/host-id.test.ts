import { describe, expect, it } from 'vitest';
import { deriveHostNodeId } from './node-id.ts';

const ID = '0123abcd-0000-4000-8000-00000000000f';
const derive = (files: Readonly<Record<string, string>>): string | undefined => deriveHostNodeId((file) => files[file] ?? '');

describe('the node ID of a host', () => {
  it("is the hash of the board's UUID, the machine's ID or the boot's, in this order", () => {
    const boot = { '/proc/sys/kernel/random/boot_id': 'other\n' };
    expect([
      derive({ ...boot, '/etc/machine-id': 'f'.repeat(32), '/sys/class/dmi/id/product_uuid': `${ID.toUpperCase()}\n` }),
      derive({ ...boot, '/etc/machine-id': `${ID.replaceAll('-', '')}\n` }),
      derive({ '/etc/machine-id': 'uninitialized\n', '/proc/sys/kernel/random/boot_id': `${ID}\n` }),
    ]).toEqual(Array(3).fill('e6e8fb69-6ef6-274f-1102-61caad262aea'));
  });

  it('does not exist without them', () => {
    expect(derive({})).toBeUndefined();
  });
});
