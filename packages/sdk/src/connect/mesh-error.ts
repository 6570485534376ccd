/** A program cannot take part in the mesh, or cannot call a service. */
export class MeshError extends Error {
  override readonly name = 'MeshError';
  /**
   * - `unsupported`: the agent or the server cannot be used for the mesh
   * - `invalid`: a name or a request is malformed, or the host is outside of the mesh
   * - `unavailable`: the upstream cannot be reached now
   * - `denied`: an intention of the upstream denies the connection. The message names the rule
   * - `broken`: an exchange has ended before it was complete
   * - `closed`: the program has left the mesh
   */
  readonly kind: 'unsupported' | 'invalid' | 'unavailable' | 'denied' | 'broken' | 'closed';

  constructor(kind: MeshError['kind'], message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}
