import type { SystemAdapters } from '@lictor/agent/internal';

type RaftStorage = Parameters<SystemAdapters['wrapStorage']>[0];

/** A fault of a disk: `full` has no free space, `failing` returns I/O errors. */
export type DiskFault = 'full' | 'failing';

const ERRORS: Readonly<Record<DiskFault, readonly [code: string, text: string]>> = {
  full: ['ENOSPC', 'no space left on device'],
  failing: ['EIO', 'i/o error'],
};

/** The disk of one server's log. Data that was written before a fault can still be read. */
export class Disk {
  fault: DiskFault | undefined;

  readonly wrap = (storage: RaftStorage): RaftStorage => {
    const { log, snapshots } = storage;
    return {
      ...storage,
      log: {
        load: () => log.load(),
        write: (batch) => this.#unless(() => log.write(batch)),
        trim: (index) => this.#unless(() => log.trim(index)),
        clear: () => this.#unless(() => log.clear()),
        close: () => log.close(),
      },
      snapshots: {
        latest: () => snapshots.latest(),
        save: (meta, state) => this.#unless(() => snapshots.save(meta, state)),
        receive: (meta) => this.#unless(() => snapshots.receive(meta)),
        install: (meta) => this.#unless(() => snapshots.install(meta)),
      },
    };
  };

  #unless<T>(operate: () => Promise<T>): Promise<T> {
    if (this.fault === undefined) return operate();
    const [code, text] = ERRORS[this.fault];
    return Promise.reject(Object.assign(new Error(`${code}: ${text}, write`), { code }));
  }
}
