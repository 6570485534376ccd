import type { ProcessAgent } from '@lictor/agent/internal';
import type { Logger } from '@lictor/base';
import type { ServiceDefinition } from '@lictor/protocol/internal';
import type { NodeProxyDeps, ProxyStatus } from '@lictor/proxy/internal';
import type { ConfigEntryInput, ServiceRegistration } from '@lictor/sdk';

/** What a project needs of the command that runs it. */
export interface DevHost extends MeshFileParsers {
  readonly io: DevIo;
  /** Reads a file of the project's folder. @throws InputError */
  readonly readText: (name: string) => Promise<TextInput>;
  /** Resolves when the reader of the output has caught up. */
  readonly waitForReader: () => Promise<void>;
  readonly createNodeProxy: (logger: Logger) => DevNodeProxy;
}

/** These give a file the meaning that it has for `config write` and `services register`. */
export interface MeshFileParsers {
  readonly parseEntryText: (text: TextInput) => { readonly name: string; readonly input: ConfigEntryInput };
  readonly toRegistration: (definition: ServiceDefinition) => ServiceRegistration;
}

/** The members of the command's `Io` that a project uses. */
export interface DevIo {
  readonly stdout: { write(text: string): void };
  readonly terminal?: object | undefined;
  readonly env: NodeJS.ProcessEnv;
  readonly cwd: string;
  readonly program: string;
  readonly signal: AbortSignal;
  readonly onSignal: (listener: () => void, signals: readonly NodeJS.Signals[]) => () => void;
  readonly onStarted?: (() => void) | undefined;
}

export interface DevNodeProxy {
  start(agent: ProcessAgent['agent'], overrides: Pick<NodeProxyDeps, 'accessLog' | 'socketsOf'> & { drainTimeoutMs: number }): void;
  statusOf(proxyId: string): ProxyStatus | undefined;
  stop(): Promise<void>;
}

export interface TextInput {
  readonly name: string;
  readonly text: string;
}
