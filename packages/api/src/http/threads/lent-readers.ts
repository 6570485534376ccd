import type { Socket } from 'node:net';
import type { MessagePort } from 'node:worker_threads';
import { attachSocket, detachSocket, type ThreadWork } from '@lictor/base/system';
import type { ListenerThreads } from '../../threads/listener-threads.ts';
import type { Originals } from '../../threads/originals.ts';
import type { DirectConnection } from '../direct/connection.ts';
import type { ReaderLender, Readmit } from '../direct/connections.ts';
import type { FromHttpThread, HttpCopy, HttpSetup, Returned, ToHttpThread } from './messages.ts';

/** A connection goes to a thread after this many kept answers in a row. The way there and back costs as much as a tenth of them. */
export const FIRST_STREAK = 128;
/** The streak doubles, up to this one, whenever the connection has come back too soon for the move to pay. */
const MAX_STREAK = 65_536;

/** A connection that has been in a thread. */
interface Loan {
  /** The socket that the server has accepted. It stays open as long as the connection, so that the limits go on counting that. */
  readonly accepted: Socket;
  readonly readmit: Readmit;
  /** Destroys `accepted`. */
  readonly end: () => void;
  streak: number;
}

interface Borrower {
  readonly port: MessagePort;
  readonly loans: Map<number, Loan>;
  /** Is called when the last connection has left a thread that drains. */
  onEmpty?: () => void;
}

/** Lends the connections that only ask for kept answers to worker threads, and takes them back. */
export class LentReaders<Answer extends object> implements ReaderLender {
  readonly #threads: ListenerThreads;
  /** The threads that have started and do not drain. */
  readonly #borrowers = new Set<Borrower>();
  readonly #loans = new WeakMap<Socket, Loan>();
  #lastId = 0;

  constructor(threads: ListenerThreads, keepAliveMs: number, originals: Originals<Answer, HttpCopy>) {
    this.#threads = threads;
    threads.share({ kind: 'http', keepAliveMs } satisfies HttpSetup, originals, (port) => this.#open(port));
  }

  offer(reader: DirectConnection, streak: number, count: number, readmit: Readmit): void {
    if (streak < FIRST_STREAK) return;
    this.#threads.noteKeptAnswers(count);
    if (this.#borrowers.size === 0 || streak < (this.#loans.get(reader.socket)?.streak ?? FIRST_STREAK)) return;
    // The answers of this turn are written at its end.
    setImmediate(() => this.#lend(reader, readmit));
  }

  #lend(reader: DirectConnection, readmit: Readmit): void {
    const [borrower] = [...this.#borrowers].sort((one, other) => one.loans.size - other.loans.size);
    if (borrower === undefined || !reader.release()) return;
    const { socket } = reader;
    const loan = this.#loans.get(socket) ?? { accepted: socket, readmit, end: () => void socket.destroy(), streak: FIRST_STREAK };
    const connection = detachSocket(socket);
    if (socket !== loan.accepted) socket.off('close', loan.end).destroy();
    const id = ++this.#lastId;
    borrower.loans.set(id, loan);
    borrower.port.postMessage({ kind: 'connection', id, connection } satisfies ToHttpThread, [connection]);
  }

  #open(port: MessagePort): ThreadWork {
    const borrower: Borrower = { port, loans: new Map() };
    port.on('message', (message: FromHttpThread) => {
      if (message.kind === 'ready' && borrower.onEmpty === undefined) this.#add(borrower);
      if (message.kind !== 'returned' && message.kind !== 'closed') return;
      const loan = borrower.loans.get(message.id);
      if (loan === undefined) return;
      borrower.loans.delete(message.id);
      if (message.kind === 'closed') loan.end();
      else this.#takeBack(loan, message);
      if (borrower.loans.size === 0) borrower.onEmpty?.();
    });
    return {
      drain: () =>
        new Promise((resolve) => {
          this.#borrowers.delete(borrower);
          borrower.onEmpty = resolve;
          if (borrower.loans.size === 0) resolve();
          else recall(borrower);
        }),
      onEnd: () => {
        this.#borrowers.delete(borrower);
        for (const loan of borrower.loans.values()) loan.end();
      },
    };
  }

  /** The other threads give their connections back, so that all threads get an equal share of them. */
  #add(borrower: Borrower): void {
    for (const other of this.#borrowers) recall(other);
    this.#borrowers.add(borrower);
  }

  #takeBack(loan: Loan, { connection, unread, answersUntilMiss }: Returned): void {
    if (answersUntilMiss !== undefined)
      loan.streak = answersUntilMiss < FIRST_STREAK ? Math.min(2 * loan.streak, MAX_STREAK) : FIRST_STREAK;
    const socket = attachSocket(connection).once('close', loan.end);
    this.#loans.set(socket, loan);
    loan.readmit(socket, Buffer.from(unread.buffer));
  }
}

function recall({ port }: Borrower): void {
  port.postMessage({ kind: 'recall' } satisfies ToHttpThread);
}
