import { joinHostPort } from '@lictor/base';
import type { OriginalDestination } from '@lictor/base/system';
import type { StrictService } from '@lictor/protocol/internal';
import type { ServiceContext } from '../runtime/service-context.ts';

/** Without an answer by then the call leaves unchanged, because calls out of the mesh must not depend on the servers. */
const TIMEOUT_MS = 1000;
/** The address of a pod can pass to one outside the mesh, so an answer that refuses calls is kept only briefly. */
const LIFETIME_MS = { inMesh: 1000, outside: 30_000 };
const MAX_ANSWERS = 4096;

interface Answer {
  readonly services: Promise<readonly StrictService[]>;
  isOutside: boolean;
  expiresMs: number;
}

/**
 * Finds out whether an address that no upstream has belongs to a meshed pod. It asks at the first connection, because a snapshot with all pods
 * would change at every proxy whenever any pod starts.
 */
export class InstanceLookup {
  readonly #context: ServiceContext;
  readonly #answers = new Map<string, Answer>();

  constructor(context: ServiceContext) {
    this.#context = context;
  }

  /** Returns undefined when the connection need not wait. An address outside the mesh is checked again in the background. Never rejects. */
  servicesAt(dialled: OriginalDestination): Promise<readonly StrictService[]> | undefined {
    const { snapshot, deps } = this.#context;
    const own = snapshot?.Registration?.Address || (snapshot?.Sidecar?.AgentAddress ?? '');
    if (snapshot?.Denied?.RefusesInstances !== true || networkOf(dialled.host) !== networkOf(own)) return undefined;
    const key = joinHostPort(dialled.host, dialled.port);
    let answer = this.#answers.get(key);
    if (answer === undefined || deps.clock.monotonic() >= answer.expiresMs) {
      if (this.#answers.size >= MAX_ANSWERS) this.#answers.clear();
      answer = this.#ask(dialled, answer?.isOutside ?? false);
      this.#answers.set(key, answer);
    }
    return answer.isOutside ? undefined : answer.services;
  }

  #ask({ host, port }: OriginalDestination, isOutside: boolean): Answer {
    const { clock, controlPlane } = this.#context.deps;
    const late = new AbortController();
    const timer = clock.setTimer(TIMEOUT_MS, () => late.abort());
    const asked = controlPlane.lookUpInstance?.(host, port, late.signal) ?? Promise.resolve([]);
    const answer = { services: asked.catch(() => []), isOutside, expiresMs: Infinity };
    void answer.services.then(({ length }) => {
      timer.cancel();
      answer.isOutside = length === 0;
      answer.expiresMs = clock.monotonic() + (length === 0 ? LIFETIME_MS.outside : LIFETIME_MS.inMesh);
    });
    return answer;
  }
}

/** The pods of a cluster share the first number of their addresses, which spares the servers the calls to the internet. */
function networkOf(address: string): string | undefined {
  return address.split(/[.:]/, 1)[0];
}
