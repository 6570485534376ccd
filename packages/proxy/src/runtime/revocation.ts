import type { Timer } from '@lictor/protocol';
import { type OpenStream, reauthenticate } from '@lictor/traffic';
import type { PublicSide } from './public-side.ts';
import type { ServiceContext } from './service-context.ts';

/** Changes within this time are handled together. Revocation must take effect within a second. */
const COALESCE_MS = 20;
/** Peers get this text. The agent's reason names the token, and only goes to the log. */
const TOKEN_REFUSED = "the proxy's ACL token is refused";

/** When intentions, roots or the rights of the proxy's token change, closes exactly the open streams that would be refused now. */
export class Revocation {
  readonly #context: ServiceContext;
  readonly #publicSide: PublicSide;
  #timer: Timer | undefined;
  #rootsChanged = false;

  constructor(context: ServiceContext, publicSide: PublicSide) {
    this.#context = context;
    this.#publicSide = publicSide;
  }

  intentionsChanged(): void {
    this.#schedule();
  }

  rootsChanged(): void {
    this.#rootsChanged = true;
    this.#schedule();
  }

  /** The proxy may no longer act for its service, although its certificate is valid for days. */
  tokenRefused(reason: string, closesStreams: boolean): void {
    const { deps, registry, pool, service } = this.#context;
    deps.logger.error(`${TOKEN_REFUSED}: no connections until it has service:write`, { service, reason });
    registry.suspension = TOKEN_REFUSED;
    pool.retire(Number.POSITIVE_INFINITY);
    if (closesStreams) registry.closeAll(TOKEN_REFUSED);
    else this.#publicSide.drainHttp();
    this.#publicSide.closeIdleTunnels(() => true);
  }

  tokenAccepted(): void {
    const { deps, registry, pool, credentials, service } = this.#context;
    if (registry.suspension === undefined) return;
    registry.suspension = undefined;
    pool.retire(credentials.current?.generation ?? 0);
    deps.logger.info("the proxy's ACL token is accepted again", { service });
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #schedule(): void {
    this.#timer ??= this.#context.deps.clock.setTimer(COALESCE_MS, () => this.#run());
  }

  #run(): void {
    this.#timer = undefined;
    const checkRoots = this.#rootsChanged;
    this.#rootsChanged = false;
    const closed = this.#context.registry.closeWhere(
      (stream) => this.#denied(stream) ?? (checkRoots ? this.#untrusted(stream) : undefined),
    );
    for (const { direction, peerUri, reason, count } of closed) {
      this.#context.deps.logger.named(direction).warn('closed open connections', { client: peerUri, connections: count, reason });
    }
    this.#publicSide.closeIdleTunnels((peer) => this.#context.authorizer.decide(peer)?.allowed === false);
  }

  #denied(stream: OpenStream): string | undefined {
    if (stream.direction !== 'inbound' || stream.isHttp === true) return undefined;
    const verdict = this.#context.authorizer.decide(stream.peer);
    return verdict === undefined || verdict.allowed ? undefined : verdict.reason;
  }

  /** Verifies as of the handshake: a removed root closes the connection, a certificate that has expired since then does not. */
  #untrusted(stream: OpenStream): string | undefined {
    const credentials = this.#context.credentials.current;
    if (credentials === undefined) return undefined;
    const verdict = reauthenticate(stream.peer, credentials, stream.authenticatedMs);
    return verdict.ok ? undefined : `CA changed: ${verdict.reason}`;
  }
}
