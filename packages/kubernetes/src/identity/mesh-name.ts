import type { Claim } from './claim.ts';

/** How long a claim outlasts its last pod, so that a rollout that first stops all pods does not free their name. */
export const GRACE_MS = 5 * 60_000;

interface Standing {
  readonly claim: Claim;
  readonly pods: Set<string>;
  /** When a pod last left. It counts only while there is none. */
  leftAtMs: number;
  isGranted: boolean;
}

/**
 * The claims to one name of the mesh, and the namespace that holds it.
 *
 * 1. The first namespace that claims a free name holds it. A shared name has no holder, and all its claims are rightful.
 * 2. The holder changes only by `handOver`, to the namespace whose pods have waited longest.
 */
export class MeshName {
  readonly #isShared: boolean;
  readonly #standings = new Map<string, Standing>();
  #holder: string | undefined;

  constructor(isShared: boolean, holder: string | undefined) {
    this.#isShared = isShared;
    this.#holder = isShared ? undefined : holder;
  }

  get holder(): string | undefined {
    return this.#holder;
  }

  /** Returns the claims that may be granted, with those in their grace time. */
  get rightful(): Claim[] {
    return [...this.#standings.values()].map(({ claim }) => claim).filter((claim) => this.#isRightful(claim));
  }

  /** Returns the pods of other namespaces than the holder's. */
  get refusedPods(): string[] {
    return this.#waiting().flatMap(({ pods }) => [...pods]);
  }

  /** Returns whether the claim is new, or has gained the name. */
  add(claim: Claim, pod: string): boolean {
    const isFree = !this.#isShared && this.#holder === undefined;
    if (isFree) this.#holder = claim.namespace;
    const known = this.#standings.get(keyOfClaim(claim));
    if (known === undefined) this.#standings.set(keyOfClaim(claim), { claim, pods: new Set([pod]), leftAtMs: 0, isGranted: false });
    else known.pods.add(pod);
    return isFree || known === undefined;
  }

  remove(claim: Claim, pod: string, nowMs: number): void {
    const standing = this.#standings.get(keyOfClaim(claim));
    if (standing?.pods.delete(pod) === true) standing.leftAtMs = nowMs;
  }

  /** Forgets the claims whose grace time is over. */
  expire(nowMs: number): void {
    for (const [key, { pods, leftAtMs }] of this.#standings) {
      if (pods.size === 0 && nowMs - leftAtMs >= GRACE_MS) this.#standings.delete(key);
    }
  }

  isGranted(claim: Claim): boolean {
    return this.#standings.get(keyOfClaim(claim))?.isGranted ?? false;
  }

  /** Notes that pods can log in with the claim, and returns those that have waited for it. */
  grant(claim: Claim): string[] {
    const standing = this.#standings.get(keyOfClaim(claim));
    if (standing === undefined || standing.isGranted) return [];
    standing.isGranted = true;
    return [...standing.pods];
  }

  /** Ends the holder's tenure. The name is then free, unless pods wait for it. */
  handOver(): void {
    this.#holder = this.#waiting()[0]?.claim.namespace;
  }

  #waiting(): Standing[] {
    return [...this.#standings.values()].filter(({ claim, pods }) => pods.size > 0 && !this.#isRightful(claim));
  }

  #isRightful({ namespace }: Claim): boolean {
    return this.#isShared || namespace === this.#holder;
  }
}

function keyOfClaim({ namespace, account, gateway }: Claim): string {
  return `${namespace}/${account}/${gateway ?? ''}`;
}
