import type { MemberPool, ServerDirectory } from './directory.ts';

/**
 * Marks failed servers as left when gossip lists them as left or has removed them, as after `force-leave`. Autopilot then removes them from
 * Raft, regardless of its settings for dead servers.
 * @returns A function that stops following the pool.
 */
export function followForcedLeaves(pool: MemberPool, directory: ServerDirectory): () => void {
  /** The ids of the servers that gossip has removed. Their heartbeats may time out only later. */
  const removedIds = new Set<string>();
  const update = (removed?: string): void => {
    for (const { id, name, status } of directory.members()) {
      if (name === removed) removedIds.add(id);
      if (status !== 'failed' && !removedIds.has(id)) continue;
      const member = pool.members().find((other) => other.id === id);
      if (member !== undefined || status === 'left') removedIds.delete(id);
      if (status === 'failed' && (member?.status === 'left' || removedIds.has(id))) directory.forceLeave(name);
    }
  };
  const subscriptions = [pool.onChange(update), directory.onChange(update)];
  return () => {
    for (const unsubscribe of subscriptions) unsubscribe();
  };
}
