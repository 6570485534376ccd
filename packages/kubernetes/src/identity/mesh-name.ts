import type { Claim } from './claim.ts';

/** How long a claim outlasts its last pod, so that a rollout that first stops all pods does not free their name. */
export const GRACE_MS = 5 * 60_000;

interface ClaimState {
  readonly claim: Claim;
  readonly pods: Set<string>;
  /** When a pod last left. It counts only while there is none. */
  leftAtMs: number;
  isGranted: boolean;
}

/**
 * The claims to one name of the mesh, and the namespace that holds it.
 *
 * 1. The first namespace that claims a free name holds it. A shared name has no holder, and all its claims may be granted.
 * 2. The holder changes only by `handOver`, to the namespace whose pods have waited longest.
 */
export class MeshName {
  readonly #isShared: boolean;
  readonly #states = new Map<string, ClaimState>();
  #holder: string | undefined;

  constructor(isShared: boolean, holder: string | undefined) {
    this.#isShared = isShared;
    this.#holder = isShared ? undefined : holder;
  }

  get holder(): string | undefined {
    return this.#holder;
  }

  /** Returns the claims that may be granted, with those in their grace time. */
  get holderClaims(): Claim[] {
    return [...this.#states.values()].map(({ claim }) => claim).filter((claim) => this.#isHolderClaim(claim));
  }

  /** Returns the pods of other namespaces than the holder's. */
  get refusedPods(): string[] {
    return this.#waiting().flatMap(({ pods }) => [...pods]);
  }

  /** Returns whether the claim is new, or has gained the name. */
  add(claim: Claim, pod: string): boolean {
    const isFree = !this.#isShared && this.#holder === undefined;
    if (isFree) this.#holder = claim.namespace;
    const known = this.#states.get(keyOfClaim(claim));
    if (known === undefined) this.#states.set(keyOfClaim(claim), { claim, pods: new Set([pod]), leftAtMs: 0, isGranted: false });
    else known.pods.add(pod);
    return isFree || known === undefined;
  }

  remove(claim: Claim, pod: string, nowMs: number): void {
    const state = this.#states.get(keyOfClaim(claim));
    if (state?.pods.delete(pod) === true) state.leftAtMs = nowMs;
  }

  /** Forgets the claims whose grace time is over. */
  expire(nowMs: number): void {
    for (const [key, { pods, leftAtMs }] of this.#states) {
      if (pods.size === 0 && nowMs - leftAtMs >= GRACE_MS) this.#states.delete(key);
    }
  }

  isGranted(claim: Claim): boolean {
    return this.#states.get(keyOfClaim(claim))?.isGranted ?? false;
  }

  /** Notes that pods can log in with the claim, and returns those that have waited for it. */
  grant(claim: Claim): string[] {
    const state = this.#states.get(keyOfClaim(claim));
    if (state === undefined || state.isGranted) return [];
    state.isGranted = true;
    return [...state.pods];
  }

  /** Takes the name from its holder. The name is then free, unless pods wait for it. */
  handOver(): void {
    this.#holder = this.#waiting()[0]?.claim.namespace;
  }

  #waiting(): ClaimState[] {
    return [...this.#states.values()].filter(({ claim, pods }) => pods.size > 0 && !this.#isHolderClaim(claim));
  }

  #isHolderClaim({ namespace }: Claim): boolean {
    return this.#isShared || namespace === this.#holder;
  }
}

function keyOfClaim({ namespace, account, gateway }: Claim): string {
  return `${namespace}/${account}/${gateway ?? ''}`;
}
