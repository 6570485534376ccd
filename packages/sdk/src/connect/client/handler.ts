import type { Duplex } from 'node:stream';

type Headers = Record<string, string | string[]>;

/** The object with which a handler of undici pauses, resumes or aborts its request. */
export interface DispatchController {
  readonly aborted: boolean;
  readonly paused: boolean;
  readonly reason: Error | null;
  readonly rawHeaders: Buffer[];
  readonly rawTrailers: Buffer[];
  abort(reason?: Error): void;
  pause(): void;
  resume(): void;
}

/** The callbacks of undici 8. */
export interface DispatchHandler {
  onRequestStart?(controller: DispatchController, context: unknown): void;
  onRequestUpgrade?(controller: DispatchController, status: number, headers: Headers, socket: Duplex): void;
  onResponseStart?(controller: DispatchController, status: number, headers: Headers, statusText: string): void;
  onResponseData?(controller: DispatchController, chunk: Buffer): void;
  onResponseEnd?(controller: DispatchController, trailers: Headers): void;
  onResponseError?(controller: DispatchController, error: Error): void;
}

/** The callbacks of undici 7, which the `fetch` of Node 24 uses. */
export interface LegacyDispatchHandler {
  onConnect?(abort: (reason?: Error) => void): void;
  onUpgrade?(status: number, headers: Buffer[], socket: Duplex): void;
  onHeaders?(status: number, headers: Buffer[], resume: () => void, statusText: string): boolean | undefined;
  onData?(chunk: Buffer): boolean | undefined;
  onComplete?(trailers: Buffer[]): void;
  onError?(error: Error): void;
}

/** Adapts a handler with the callbacks of undici 7 to those of undici 8. Other handlers are returned unchanged. */
export function modernHandler(handler: DispatchHandler & LegacyDispatchHandler): DispatchHandler {
  if (handler.onRequestStart !== undefined || handler.onError === undefined) return handler;
  return {
    onRequestStart: (controller) => handler.onConnect?.((reason) => controller.abort(reason)),
    onRequestUpgrade: (controller, status, _, socket) => handler.onUpgrade?.(status, controller.rawHeaders, socket),
    onResponseStart(controller, status, _, statusText) {
      if (handler.onHeaders?.(status, controller.rawHeaders, () => controller.resume(), statusText) === false) controller.pause();
    },
    onResponseData(controller, chunk) {
      if (handler.onData?.(chunk) === false) controller.pause();
    },
    onResponseEnd: (controller) => handler.onComplete?.(controller.rawTrailers),
    onResponseError: (_, error) => handler.onError?.(error),
  };
}
