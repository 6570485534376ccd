import { SliceQueue } from '@lictor/base/system';
import { watch } from '@lictor/sdk';
import { keyOf, SERVICE_ACCOUNTS, type ServiceAccount } from '../api/resources.ts';
import { WorkQueue } from '../api/work-queue.ts';
import type { ControllerContext } from '../common/context.ts';
import { repeatRounds } from '../common/rounds.ts';
import { SetIndex } from '../common/set-index.ts';
import { BindingRules } from './binding-rules.ts';
import type { Claim } from './claim.ts';
import { GRACE_MS, MeshName } from './mesh-name.ts';
import { Records } from '../common/records.ts';
import { deleteToken, tokensWithName } from './tokens.ts';

export interface RegistryOptions {
  readonly clusterId: string;
  /** Resolves when the auth method exists. It is undefined without ACLs. */
  readonly authMethod: Promise<void> | undefined;
  /** Is called with the key of a pod when the answer to one of its claims may have changed. */
  readonly onClaimChange: (pod: string) => void;
}

/** Decides which namespace holds each name of the mesh, records that on the servers, and lets the holder's pods log in. */
export class NameRegistry {
  readonly #options: RegistryOptions;
  readonly #context: ControllerContext;
  readonly #holders: Records;
  readonly #queue: WorkQueue;
  readonly #slices: SliceQueue;
  /** The names in small letters, because the catalog ignores case. */
  readonly #names = new Map<string, MeshName>();
  readonly #claimsByPod = new Map<string, readonly Claim[]>();
  readonly #podsByAccount = new SetIndex<string>();
  #rules: BindingRules | undefined;
  /** A new leader does not know when the last pod of a name has left, so it grants every name a whole grace time. */
  #keepsAllUntilMs = Infinity;

  constructor(options: RegistryOptions, context: ControllerContext) {
    this.#options = options;
    this.#context = context;
    this.#holders = new Records('names', options.clusterId, context);
    this.#queue = new WorkQueue((name) => this.#reconcile(name), context);
    this.#slices = new SliceQueue(context.clock);
  }

  /** Resolves when the registry knows what earlier leaders have decided. No other method may be called before. */
  async start(): Promise<void> {
    const { informers, clock } = this.#context;
    if (this.#options.authMethod !== undefined) {
      const accounts = informers.of(SERVICE_ACCOUNTS, { trim: trimAccount });
      accounts.onChange((_current, _previous, key) => this.#touchAccount(key));
      await accounts.synced;
      this.#rules = new BindingRules(accounts, this.#options.clusterId, this.#context);
    }
    await repeatRounds((isFirst) => this.#refresh(isFirst), 'cannot read the names of the mesh', this.#context);
    this.#keepsAllUntilMs = clock.monotonic() + GRACE_MS;
    if (this.#rules !== undefined) void this.#followTerminatingGateways();
  }

  /** Returns the names that pods or their tokens still have. */
  names(): Iterable<string> {
    return this.#names.keys();
  }

  /** Returns the namespace that holds the name. A free or shared name has none. */
  holderOf(name: string): string | undefined {
    return this.#names.get(name.toLowerCase())?.holder;
  }

  /** Whether the holder is recorded, and the pods of the claim can log in. */
  isGranted(claim: Claim): boolean {
    return this.#names.get(claim.name.toLowerCase())?.isGranted(claim) ?? false;
  }

  /** Replaces the claims of a pod. Its namespace holds a free name from now on, and it waits for a name that another holds. */
  setClaims(pod: string, claims: readonly Claim[]): void {
    for (const claim of this.#claimsByPod.get(pod) ?? []) {
      this.#names.get(claim.name.toLowerCase())?.remove(claim, pod, this.#context.clock.monotonic());
      this.#podsByAccount.delete(accountOf(claim), pod);
    }
    for (const claim of claims) {
      const key = claim.name.toLowerCase();
      if (this.#nameOf(key).add(claim, pod)) this.#queue.add(key);
      this.#podsByAccount.add(accountOf(claim), pod);
    }
    if (claims.length === 0) this.#claimsByPod.delete(pod);
    else this.#claimsByPod.set(pod, claims);
  }

  #nameOf(key: string, holder?: string): MeshName {
    const name = this.#names.get(key) ?? new MeshName(this.#context.settings.connectInject.sameName === 'share', holder);
    this.#names.set(key, name);
    return name;
  }

  #touchAccount(account: string): void {
    for (const pod of this.#podsByAccount.get(account)) {
      for (const { name } of this.#claimsByPod.get(pod) ?? []) this.#queue.add(name.toLowerCase());
    }
  }

  async #refresh(isFirst: boolean): Promise<void> {
    await Promise.all([this.#holders.refresh(), this.#rules?.refresh()]);
    for (const key of this.#holders.names()) this.#nameOf(key, this.#holders.get(key));
    for (const key of this.#rules?.names() ?? []) this.#nameOf(key);
    if (!isFirst) for (const key of this.#names.keys()) this.#queue.add(key);
  }

  /** The policy of a terminating gateway follows its config entry. */
  async #followTerminatingGateways(): Promise<void> {
    const { servers, clock, random, signal } = this.#context;
    let before: readonly string[] = [];
    for await (const { value } of watch((query) => servers.config.list('terminating-gateway', query), { clock, random, signal })) {
      const gateways = value.map(({ Name }) => Name.toLowerCase());
      for (const key of [...before, ...gateways]) this.#queue.add(key);
      before = gateways;
    }
  }

  async #reconcile(key: string): Promise<void> {
    await this.#options.authMethod;
    await this.#slices.turn();
    const name = this.#names.get(key);
    if (name === undefined) return;
    const nowMs = this.#context.clock.monotonic();
    name.expire(nowMs);
    if (nowMs >= this.#keepsAllUntilMs) {
      await this.#rules?.prune(key, name.holderClaims);
      if (name.holderClaims.length === 0) await this.#release(key, name);
    }
    const claims = name.holderClaims;
    await this.#holders.set(key, name.holder ?? '');
    const granted = (await this.#rules?.grant(key, claims)) ?? claims;
    // Refused pods are told again, because Kubernetes forgets their events.
    for (const pod of [...granted.flatMap((claim) => name.grant(claim)), ...name.refusedPods]) this.#options.onClaimChange(pod);
    if (name.holder === undefined && name.holderClaims.length === 0) this.#names.delete(key);
  }

  /**
   * Frees a name that has no rule any more. A token has all names that its account had at the login, so one of a living pod may still have
   * this one. Such a token keeps the name until another namespace wants it, and is then deleted.
   */
  async #release(key: string, name: MeshName): Promise<void> {
    if (name.holder === undefined) return;
    const tokens = this.#rules === undefined ? [] : await tokensWithName(key, this.#context);
    if (tokens.length > 0 && name.refusedPods.length === 0) return;
    for (const token of tokens) await deleteToken(token, this.#context);
    // A pod of the holder may have come meanwhile.
    if (name.holderClaims.length === 0) name.handOver();
  }
}

function accountOf({ namespace, account }: Claim): string {
  return keyOf({ namespace, name: account });
}

function trimAccount({ metadata: { name, namespace, uid, resourceVersion } }: ServiceAccount): ServiceAccount {
  return { metadata: { name, namespace, uid, resourceVersion } } as ServiceAccount;
}
