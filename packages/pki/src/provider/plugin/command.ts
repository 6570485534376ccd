import { decode, DecodeError, schema } from '@lictor/protocol/internal';
import type { ParsedCertificate } from '../../certificate/parse.ts';
import { CSR_LABEL } from '../../csr/csr.ts';
import { initialized, PkiError, type PkiErrorCode } from '../../errors.ts';
import { encodePem } from '../../pem/pem.ts';
import { formatSpiffeId, trustDomainOf } from '../../spiffe/spiffe.ts';
import { parseCommonCaConfig } from '../config.ts';
import type { CaProvider, CaProviderOptions, CaProviderState, LeafSigningRequest } from '../provider.ts';

export interface CommandResult {
  /** The exit code, or the name of the signal that ended the command. */
  readonly exit: number | string;
  readonly stdout: string;
  /** The end of its standard error. */
  readonly stderr: string;
}

/** Runs the command with one more argument and with a text on its standard input. An abort ends it. */
export type RunCommand = (operation: string, input: string, signal: AbortSignal | undefined) => Promise<CommandResult>;

const PROTOCOL_VERSION = 1;
/** Further requests to sign are refused as `rate-limited`, after which agents try again. */
export const MAX_RUNNING_SIGNS = 16;

/** The exit codes with a meaning, which are those of sysexits.h. Any other failure counts as an outage. */
const EXIT_CODES: ReadonlyMap<number | string, PkiErrorCode> = new Map([
  [65, 'invalid-csr'],
  [75, 'rate-limited'],
  [78, 'invalid-config'],
]);

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[\w+/=\s]+-----END CERTIFICATE-----/;

const state = schema.optional(schema.record(schema.string()));
const configureAnswer = schema.object({
  State: state,
  RenewalState: state,
  CrossSigns: schema.boolean(),
  RenewsIntermediate: schema.boolean(),
});
const certificateAnswer = schema.object({ Certificate: schema.string(), Chain: schema.string() });

interface Configured {
  /** The fields that every request has. */
  readonly context: Readonly<Record<string, unknown>>;
  readonly answer: schema.Infer<typeof configureAnswer>;
}

/** A CA behind a command, which runs once for each operation. docs/reference/ca-providers.md describes the protocol. */
export class CommandCaProvider implements CaProvider {
  readonly #run: RunCommand;
  #configured: Configured | undefined;
  /** The chain that came with the root; undefined while there is no root. */
  #rootChain: string | undefined;
  #runningSigns = 0;

  constructor(run: RunCommand) {
    this.#run = run;
  }

  async configure({ clusterId, datacenter, config, state: stored }: CaProviderOptions, signal?: AbortSignal): Promise<void> {
    const common = parseCommonCaConfig(config);
    const context = {
      Version: PROTOCOL_VERSION,
      TrustDomain: trustDomainOf(clusterId),
      Datacenter: datacenter,
      Config: config,
      State: stored ?? {},
      PrivateKeyType: common.keyType,
      PrivateKeyBits: common.keyBits,
      LeafCertSeconds: Math.floor(common.leafCertTtlMs / 1000),
      IntermediateCertSeconds: Math.floor(common.intermediateCertTtlMs / 1000),
      RootCertSeconds: Math.floor(common.rootCertTtlMs / 1000),
    };
    const given = await this.#call('configure', context, configureAnswer, signal);
    const answer = { ...given, State: given.State ?? context.State };
    this.#configured = { context: { ...context, State: answer.State }, answer };
  }

  state(): CaProviderState | null {
    const { State = {} } = initialized(this.#configured).answer;
    return Object.keys(State).length === 0 ? null : State;
  }

  async generateRoot(signal?: AbortSignal): Promise<string> {
    const { Certificate, Chain } = await this.#askForCertificate('root', {}, signal);
    this.#rootChain = Chain;
    return Certificate;
  }

  rootChain(): Promise<string> {
    return Promise.resolve(this.#rootChain ?? '');
  }

  async activeLeafSigningCert(signal?: AbortSignal): Promise<string> {
    return (await this.#askForCertificate('signer', {}, signal)).Certificate;
  }

  async renewIntermediate(signal?: AbortSignal): Promise<string | null> {
    return initialized(this.#configured).answer.RenewsIntermediate
      ? (await this.#askForCertificate('renew-intermediate', {}, signal)).Certificate
      : null;
  }

  async sign({ csr, id }: LeafSigningRequest, signal?: AbortSignal): Promise<string> {
    if (this.#rootChain === undefined) throw new PkiError('not-initialized', 'provider not initialized');
    if (this.#runningSigns >= MAX_RUNNING_SIGNS)
      throw new PkiError('rate-limited', `the command is already signing ${MAX_RUNNING_SIGNS} leaves`);
    const { dnsNames, ips } = csr.extensions.names;
    const fields = {
      CSR: encodePem(CSR_LABEL, csr.raw),
      PublicKey: encodePem('PUBLIC KEY', csr.spki),
      URI: formatSpiffeId(id),
      DNSNames: dnsNames,
      IPAddresses: ips,
    };
    this.#runningSigns++;
    try {
      return (await this.#askForCertificate('sign', fields, signal)).Certificate;
    } finally {
      this.#runningSigns--;
    }
  }

  signIntermediate(): Promise<string> {
    return Promise.reject(new PkiError('invalid-csr', 'a command does not sign intermediates for others'));
  }

  async crossSign(root: ParsedCertificate, signal?: AbortSignal): Promise<string> {
    return (await this.#askForCertificate('cross-sign', { Certificate: encodePem('CERTIFICATE', root.raw) }, signal)).Certificate;
  }

  supportsCrossSigning(): boolean {
    return initialized(this.#configured).answer.CrossSigns;
  }

  renewalState(): CaProviderState | null {
    return initialized(this.#configured).answer.RenewalState ?? null;
  }

  async cleanup(signal?: AbortSignal): Promise<void> {
    this.#rootChain = undefined;
    await this.#call('cleanup', initialized(this.#configured).context, schema.object({}), signal);
  }

  /** No process runs between calls. */
  stop(): void {}

  async #askForCertificate(
    operation: string,
    fields: object,
    signal: AbortSignal | undefined,
  ): Promise<schema.Infer<typeof certificateAnswer>> {
    const answer = await this.#call(operation, { ...initialized(this.#configured).context, ...fields }, certificateAnswer, signal);
    // The API publishes these texts, so a key must not come along.
    if (countCertificates(answer.Certificate) !== 1) throw new Error(`${operation}: Certificate must be one certificate in PEM`);
    if (countCertificates(answer.Chain) === undefined) throw new Error(`${operation}: Chain must be certificates in PEM`);
    return answer;
  }

  async #call<Answer>(operation: string, request: object, form: schema.Schema<Answer>, signal: AbortSignal | undefined): Promise<Answer> {
    const { exit, stdout, stderr } = await this.#run(operation, JSON.stringify(request), signal);
    if (exit === 0) return decodeAnswer(operation, stdout, form);
    const message = `${operation}: the command ended with ${typeof exit === 'number' ? `exit code ${exit}` : exit}${stderr === '' ? '' : `: ${stderr}`}`;
    const code = EXIT_CODES.get(exit);
    throw code === undefined ? new Error(message) : new PkiError(code, message);
  }
}

/** Returns undefined for a text that has anything but certificates in PEM. */
function countCertificates(text: string): number | undefined {
  const gaps = text.split(CERTIFICATE);
  return gaps.every((gap) => gap.trim() === '') ? gaps.length - 1 : undefined;
}

/** The errors do not quote the output, which may hold a key. */
function decodeAnswer<Answer>(operation: string, stdout: string, form: schema.Schema<Answer>): Answer {
  try {
    return decode(form, stdout.trim() === '' ? {} : JSON.parse(stdout));
  } catch (error) {
    const problem =
      error instanceof DecodeError && error.steps.length > 0 ? `has a wrong type in ${error.steps.join('.')}` : 'is not a JSON object';
    // oxlint-disable-next-line preserve-caught-error -- The cause quotes the output.
    throw new Error(`${operation}: the command's output ${problem}`);
  }
}
