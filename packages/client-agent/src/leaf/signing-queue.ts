/** At its default rate the leader lets 25 requests wait, and refuses further ones. That is room for three servers with many dataplanes. */
const MAX_RUNNING = 8;

/** Lets an agent that needs many leaves ask for a few at a time. A refused request would cost another key, and a pause of up to a minute. */
export class SigningQueue {
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  async run<T>(issue: () => Promise<T>): Promise<T> {
    if (this.#running < MAX_RUNNING) this.#running += 1;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await issue();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running -= 1;
      else next();
    }
  }
}
