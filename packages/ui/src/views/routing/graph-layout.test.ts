import fc from 'fast-check';
import { expect, it } from 'vitest';
import { layOutBoxes } from './graph-layout.ts';

const NODE_SIZE = { width: 140, height: 48 };

it('lays out graphs with cycles and parallel edges, without nodes that overlap', () => {
  fc.assert(
    fc.property(
      fc.array(
        fc.tuple(fc.nat(5), fc.nat(5)).filter(([from, to]) => from !== to),
        { maxLength: 25, size: 'max' },
      ),
      fc.boolean(),
      (ends, isDownwards) => {
        const { nodes, edges, width, height } = layOutBoxes(
          Array.from({ length: 6 }, () => NODE_SIZE),
          ends.map(([from, to]) => ({ from, to, width: 60 + 30 * from, height: 38 })),
          isDownwards,
        );
        expect(edges.filter(({ line }) => /^M[-\d. QLe]+$/.test(line))).toHaveLength(ends.length);
        for (const { x, y } of [...nodes, ...edges.map(({ label }) => label)]) expect(x > 0 && x < width && y > 0 && y < height).toBe(true);
        for (const a of nodes)
          expect(nodes.filter((b) => Math.abs(a.x - b.x) < NODE_SIZE.width && Math.abs(a.y - b.y) < NODE_SIZE.height)).toHaveLength(1);
      },
    ),
  );
});
