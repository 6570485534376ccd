import { attemptEach } from './attempt.ts';
import { kindOf, livenessOf, nodeListing, servicesOf } from './catalog/nodes.ts';
import { removeRecord } from './record.ts';
import { CONSISTENT, requireWholeView, type Side } from './side.ts';
import { describeProblem } from './task.ts';

/** The names of the running agents of a side that have services. */
export async function findServingNodes(side: Side): Promise<string[]> {
  await requireWholeView(side);
  const { value } = await nodeListing(side).read(CONSISTENT);
  return value.filter((node) => livenessOf(node) === 'passing' && servicesOf(node).length > 0).map(({ Node }) => Node);
}

/** Removes the record and the copies from one side. The record goes first, which halts a sync that still runs. @returns the number of copies */
export async function removeTraces(side: Side): Promise<number> {
  await requireWholeView(side);
  await removeRecord(side);
  const { value } = await nodeListing(side).read(CONSISTENT);
  const copies = value.filter((node) => kindOf(node) === 'copy').map(({ Node }) => ({ id: Node }));
  const [problem] = await attemptEach(copies, ({ id }) => side.client.catalog.deregister({ Node: id }));
  if (problem !== undefined) throw new Error(describeProblem(problem));
  return copies.length;
}
