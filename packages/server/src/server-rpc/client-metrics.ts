import type { Metrics } from '@lictor/base';

const LABELS = { server_type: 'internal' };
/** An agent has a client for each kind of call and each datacenter, and the gauge covers them all. */
const openConnections = new WeakMap<Metrics, number>();

export function countCall(metrics: Metrics): void {
  metrics.incrCounter('grpc.client.request.count', 1, LABELS);
}

/** Counts a connection that a server has accepted. @returns the function to call when it has ended */
export function countConnection(metrics: Metrics): () => void {
  const change = (by: number): void => {
    const count = (openConnections.get(metrics) ?? 0) + by;
    openConnections.set(metrics, count);
    metrics.setGauge('grpc.client.connections', count, LABELS);
  };
  metrics.incrCounter('grpc.client.connection.count', 1, LABELS);
  change(1);
  return () => change(-1);
}
