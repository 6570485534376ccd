import type { ClusterServer } from './server.ts';

/** Runs the commands of an operator who has the management token. */
export class AclOperator {
  readonly token: string;

  private constructor(token: string) {
    this.token = token;
  }

  static async bootstrap(agent: ClusterServer): Promise<AclOperator> {
    return new AclOperator(secretOf(await new AclOperator('').run(agent, 'acl bootstrap', '-format=json')));
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(agent: ClusterServer, command: string, ...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await agent.lictor(...command.split(' '), `-token=${this.token}`, ...args);
    if (code !== 0) throw new Error(`${agent.name}: ${command}: ${stderr}`);
    return stdout;
  }

  /** @returns its secret */
  async createToken(agent: ClusterServer, grant: string): Promise<string> {
    return secretOf(await this.run(agent, 'acl token create', '-format=json', `-description=${grant}`, grant));
  }

  /** Gives an agent the tokens for its node and for DNS. */
  async setAgentTokens(agent: ClusterServer): Promise<void> {
    await this.run(agent, 'acl set-agent-token', 'agent', await this.createToken(agent, `-node-identity=${agent.name}:dc1`));
    await this.run(agent, 'acl set-agent-token', 'dns', await this.createToken(agent, '-templated-policy=builtin/dns'));
  }
}

function secretOf(json: string): string {
  return (JSON.parse(json) as { SecretID: string }).SecretID;
}
