import type { PlannedInstance } from './plan.ts';

/** One run of a program. */
export interface Launched {
  /** Resolves when the program has ended, with words that follow its name, such as `ended with exit code 1`. It never rejects. */
  readonly ended: Promise<string>;
  /** Ends the program and all that it has started, and resolves when they are gone. It is also called after the program has ended. */
  stop(): Promise<void>;
}

/** Starts the programs of a project as processes, or those of the demo inside this one. */
export interface Launcher {
  /** @throws Error that says why the program cannot start */
  launch(instance: PlannedInstance): Promise<Launched>;
}
