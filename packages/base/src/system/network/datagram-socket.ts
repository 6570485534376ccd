export interface DatagramPeer {
  /** An IP address. */
  readonly address: string;
  readonly port: number;
  /** Both ends of a received datagram in the kernel's format. It is text, so that another thread's socket can send the reply. */
  readonly route?: string;
}

export interface DatagramListener {
  onMessage(message: Buffer, peer: DatagramPeer): void;
  onError(error: Error): void;
}

export interface DatagramSocket {
  /** A datagram that cannot be sent is lost, as it could be on the network. */
  send(message: Uint8Array, peer: DatagramPeer, onFailed?: () => void): void;
  close(): Promise<void>;
}
