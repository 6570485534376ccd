import * as grpc from '@grpc/grpc-js';

type Service = Parameters<grpc.Server['addService']>;

/** A gRPC server that is created when it is first needed. The bundle loads grpc-js only then, which saves a lone server 5 MiB. */
export class LazyServer {
  readonly #options: grpc.ServerOptions;
  readonly #services: Service[] = [];
  #server: grpc.Server | undefined;

  constructor(options: grpc.ServerOptions) {
    this.#options = options;
  }

  /** The server, or undefined while nothing has needed it. */
  get opened(): grpc.Server | undefined {
    return this.#server;
  }

  addService(...service: Service): void {
    if (this.#server === undefined) this.#services.push(service);
    else this.#server.addService(...service);
  }

  open(): grpc.Server {
    this.#server ??= new grpc.Server(this.#options);
    for (const service of this.#services.splice(0)) this.#server.addService(...service);
    return this.#server;
  }
}
