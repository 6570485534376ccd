import { processTreeCpuMs, Program, type ProgramPlan } from '@lictor/test-kit';
import type { Scope } from './scope.ts';

const LOG_TAIL = 2000;

export interface BenchProgramPlan extends Omit<ProgramPlan, 'folder'> {
  /** The signal that ends it. Default: SIGKILL. */
  readonly signal?: 'SIGTERM';
}

/** A measured process, which ends with its scope. */
export class BenchProgram extends Program {
  readonly #scope: Scope;

  constructor(scope: Scope, plan: BenchProgramPlan) {
    super({ ...plan, folder: scope.createFolder() });
    this.#scope = scope;
    scope.defer(() => this.kill(plan.signal));
  }

  override start(): void {
    if (this.#scope.hasEnded) throw new Error('the measurement has ended');
    super.start();
  }

  /** @throws Error with the end of its log when the program does not run */
  mustRun(): void {
    if (!this.isRunning) throw new Error(`${this.name} has ended: ${this.log().slice(-LOG_TAIL)}`);
  }

  /** Resident memory in MiB. */
  rssMib(): number {
    return this.stats().rssBytes / 2 ** 20;
  }

  /** The processor time that the program has used since it started. */
  processorMs(): number {
    return processTreeCpuMs(this.pid);
  }
}
