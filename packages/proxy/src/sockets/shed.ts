/**
 * Lets the main thread choose anew which thread serves a connection's later traffic. The connection either moves, or ends gracefully so
 * that its client connects again.
 */
export type Shed = () => void;

/** Sheds one connection in `every`. */
export type Shedder = (connections: Iterable<Shed>, every: number) => void;

/** The count goes on from one call to the next, so that many proxies with one connection each give up their share too. */
export function createShedder(): Shedder {
  let count = 0;
  return (connections, every) => {
    for (const shed of connections) if (++count % every === 0) shed();
  };
}
