/**
 * The value of a call that moves more bytes than fit into memory, one part with each call of this function.
 *
 * 1. All parts take the way of the call that has returned it, and are never repeated.
 * 2. It lasts until the signal of that call aborts, which the caller has to do in the end, or until a connection on its way is lost.
 */
export type Transfer<Answer> = (part: Uint8Array) => Promise<Answer>;
