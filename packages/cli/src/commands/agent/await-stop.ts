import { type Logger, messageOf } from '@lictor/base';
import type { Agent } from '@lictor/client-agent/internal';
import { SIGNAL_TEXTS } from '../../framework/child-process.ts';
import { EXIT } from '../../framework/command.ts';
import type { Io } from '../../framework/io.ts';

/** How long an agent may take to leave its cluster. */
const GRACEFUL_TIMEOUT_MS = 15_000;

export interface StopDeps {
  readonly io: Io;
  readonly agent: Agent;
  readonly logger: Logger;
  /** Whether SIGHUP arrived while the agent was starting. */
  readonly isReloadDue?: boolean;
  /** Resolves when the agent has left, also when the API asked it to. */
  readonly left: Promise<void>;
  /** Resolves with false when all attempts to join the configured members have failed. */
  readonly joined: Promise<boolean>;
  /** Resolves with the reason when a server cannot go on. */
  readonly failed?: Promise<Error> | undefined;
}

/**
 * Waits until the agent has to stop, and returns the exit code.
 *
 * 1. SIGHUP reloads the configuration.
 * 2. SIGINT and SIGTERM make the agent leave its cluster when the configuration says so (`skip_leave_on_interrupt`, `leave_on_terminate`).
 *    Otherwise, and at a second signal, the agent stops at once with exit code 1.
 */
export function awaitStop({ io, agent, logger, left, joined, failed, isReloadDue }: StopDeps): Promise<number> {
  return new Promise((resolve) => {
    let isLeaving = false;
    const finish = (code: number): void => {
      unsubscribe();
      resolve(code);
    };
    const onSignal = (signal: NodeJS.Signals): void => {
      if (signal !== 'SIGHUP' && signal !== 'SIGINT' && signal !== 'SIGTERM') return;
      logger.info('Caught', { signal: SIGNAL_TEXTS[signal] });
      if (signal === 'SIGHUP') {
        agent.lifecycle.reload().catch((error: unknown) => logger.error('Reload config failed', { error: messageOf(error) }));
        return;
      }
      if (isLeaving) {
        logger.info('Caught second signal, Exiting', { signal: SIGNAL_TEXTS[signal] });
        finish(EXIT.failure);
        return;
      }
      const { skipLeaveOnInterrupt, leaveOnTerminate } = agent.config();
      const isGraceful = signal === 'SIGINT' ? !skipLeaveOnInterrupt : leaveOnTerminate;
      if (!isGraceful) {
        logger.info('Graceful shutdown disabled. Exiting');
        finish(EXIT.failure);
        return;
      }
      isLeaving = true;
      logger.info('Gracefully shutting down agent...');
      const timeout = setTimeout(() => {
        logger.warn('Timeout on graceful leave. Exiting');
        finish(EXIT.failure);
      }, GRACEFUL_TIMEOUT_MS);
      timeout.unref();
      agent.lifecycle.leave().catch((error: unknown) => {
        logger.error('Error on leave', { error: messageOf(error) });
        finish(EXIT.failure);
      });
    };
    const unsubscribe = io.onSignal(onSignal, ['SIGHUP', 'SIGINT', 'SIGTERM']);
    if (isReloadDue && !io.signal.aborted) onSignal('SIGHUP');
    // The signal arrived while the agent was starting.
    if (io.signal.aborted) {
      logger.info('Stopping, because a signal arrived during the start');
      finish(EXIT.failure);
    }
    void joined.then((hasJoined) => {
      if (!hasJoined) finish(EXIT.failure);
    });
    void failed?.then((error) => {
      logger.error('The server cannot go on. Exiting', { error: error.message });
      finish(EXIT.failure);
    });
    void left.then(() => {
      if (isLeaving) logger.info('Graceful exit completed');
      finish(EXIT.ok);
    });
  });
}
