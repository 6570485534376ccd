import type { Clock } from '@lictor/base';
import { systemClock } from '@lictor/base/system';
import type { EdgeListener } from '@lictor/protocol/internal';
import * as edge from '../edge/handler.ts';
import type { HttpHandler } from '../http/exchange.ts';

interface EdgeHandlerDeps extends Omit<edge.EdgeHandlerDeps, 'clock'> {
  /** The time for variables in the headers of the gateway's own answers. Default: the system's. */
  readonly clock?: Clock;
}

export function createEdgeHandler(listener: EdgeListener, deps: EdgeHandlerDeps): HttpHandler {
  return edge.createEdgeHandler(listener, { ...deps, clock: deps.clock ?? systemClock });
}
