import { createSocket } from 'node:dgram';
import { type CallersOptions, callersLoad } from './callers.ts';
import type { Load } from './sample.ts';

/** One question, and one additional record (RFC 1035, 4.1.1). */
const HEADER = Buffer.from('000100000001000000000001', 'hex');
/** The end of the name, type SRV and class IN, then an OPT record that allows answers of 16 KiB (RFC 6891). */
const TAIL = Buffer.from('00002100010000294000000000000000', 'hex');
const ANSWER_COUNT_AT = 6;

/**
 * A load of SRV queries for the services in turn, from one socket for each caller. Each answer must have `records` records.
 */
export function srvLoad(port: number, services: readonly string[], options: CallersOptions & { readonly records: number }): Load {
  const labelOf = (label: string): Buffer => Buffer.from([label.length, ...Buffer.from(label)]);
  const queries = services.map((service) => Buffer.concat([HEADER, ...[service, 'service', 'consul'].map(labelOf), TAIL]));
  let next = 0;
  return callersLoad(options, (events) => {
    const socket = createSocket('udp4').on('error', (error) => events.onError(error));
    socket.on('message', (answer) => {
      const records = answer.readUInt16BE(ANSWER_COUNT_AT);
      if (records === options.records) events.onAnswer();
      else events.onError(new Error(`wrong answer: ${records} records`));
    });
    let isConnected = false;
    const send = (): void => {
      isConnected = true;
      socket.send(queries[next++ % queries.length] as Buffer);
    };
    return { call: () => (isConnected ? send() : socket.connect(port, '127.0.0.1', send)), close: () => void socket.close() };
  });
}
