import type { Responder } from './exchange.ts';

/** Cancels blocking requests: one when its client disconnects, and all when the agent stops. */
export class BlockingRequests {
  readonly #controllers = new Set<AbortController>();
  #stopping = false;

  /** Creates the signal of one request. */
  signalFor(responder: Responder): AbortSignal {
    const controller = new AbortController();
    if (this.#stopping) {
      controller.abort(stopping());
      return controller.signal;
    }
    this.#controllers.add(controller);
    // A client that has closed only its sending side cannot be told from one that has left, whose wait must not last for minutes.
    const { socket } = responder;
    const close = (): void => responder.destroy();
    if (socket?.readableEnded) close();
    else socket?.once('end', close);
    responder.onEnd((isAnswered) => {
      socket?.off('end', close);
      this.#controllers.delete(controller);
      // After a complete answer an abort would reach no listener and still cost time.
      if (!isAnswered) controller.abort(GONE);
    });
    return controller.signal;
  }

  /** True when the agent stops: answers then close their connection. */
  get isStopping(): boolean {
    return this.#stopping;
  }

  get count(): number {
    return this.#controllers.size;
  }

  stop(): void {
    this.#stopping = true;
    for (const controller of this.#controllers) controller.abort(stopping());
    this.#controllers.clear();
  }
}

const GONE = new Error('the client is gone');

function stopping(): Error {
  return new Error('agent is shutting down');
}
