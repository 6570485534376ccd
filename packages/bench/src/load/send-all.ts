import { type HttpCall, httpCall, HttpConnection } from './http-load.ts';

/** Consul 1.8.7 accepts no more operations in one transaction. */
const OPERATIONS = 64;

export interface SendAllOptions {
  /** Default: 32. */
  readonly connections?: number;
  /** How many failed calls are sent again, because a cluster may change its leader. Default: 0. */
  readonly repeats?: number;
}

/** Sends `count` calls and waits for all responses. @throws Error when one is wrong */
export async function sendAll(
  port: number,
  count: number,
  callOf: (position: number) => HttpCall,
  options: SendAllOptions = {},
): Promise<void> {
  let repeats = options.repeats ?? 0;
  let next = 0;
  const sendOverOneConnection = async (): Promise<void> => {
    let answered = Promise.withResolvers<Error | undefined>();
    const open = (): HttpConnection =>
      new HttpConnection(port, { onAnswer: () => answered.resolve(undefined), onError: (error) => answered.resolve(error) });
    let connection = open();
    for (let position = next++; position < count; ) {
      answered = Promise.withResolvers();
      connection.send(callOf(position));
      const error = await answered.promise;
      if (error === undefined) position = next++;
      else {
        connection.close();
        if (repeats-- <= 0) throw error;
        connection = open();
      }
    }
    connection.close();
  };
  await Promise.all(Array.from({ length: options.connections ?? 32 }, sendOverOneConnection));
}

/** Applies `count` operations in transactions, which is the fastest way to fill a state. */
export function transactAll(port: number, count: number, operationOf: (position: number) => object, token?: string): Promise<void> {
  const callOf = (batch: number): HttpCall => {
    const first = batch * OPERATIONS;
    const operations = Array.from({ length: Math.min(OPERATIONS, count - first) }, (_, offset) => operationOf(first + offset));
    return httpCall('PUT', '/v1/txn', 'Results', { body: JSON.stringify(operations), token });
  };
  return sendAll(port, Math.ceil(count / OPERATIONS), callOf, { connections: 8 });
}
